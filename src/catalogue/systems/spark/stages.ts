// The DAG scheduler: a job is split into stages at its shuffles, and a stage runs only if its
// output is needed and missing.

import { addOnce } from '../../../protocols/problems/node-lists.ts'
import { ms } from '../../../simulator/kernel/time.ts'
import { closeSet, openSet, setHeld } from '../../protocols/scheduling/task-sets.ts'
import { endAction, uncache } from './actions.ts'
import { selectRules } from './bugs.ts'
import type { Lineage } from './lineage.ts'
import { type Application, type Ctx, getSession, type SparkDriver, type Stage } from './state.ts'
import { planTask } from './task-plan.ts'

export function addStage(
  { stages }: Application,
  name: string,
  rdd: Lineage,
  shuffle: number | null,
): Stage {
  stages[name] = {
    name,
    rdd: rdd.id,
    shuffle,
    status: 'waiting',
    children: [],
    failedAttempts: 0,
    failures: {},
  }
  return stages[name]
}

export function formatStageName(
  { job }: Application,
  { name, id }: Pick<Lineage, 'name' | 'id'>,
  ctx: Ctx,
): string {
  return `${ctx.options.jobs[job]!.name} ${name} ${id}`
}

/** Starts stages, or first those ancestors whose output is missing. */
export function submitStages(
  state: SparkDriver,
  application: Application,
  names: readonly string[],
  ctx: Ctx,
): void {
  const { stages, mapOutputs, partitions } = application
  const queue = [...names]
  for (const name of queue) {
    if (!(name in stages)) continue
    for (const shuffle of tryStartStage(state, application, stages[name]!, ctx)) {
      const parent = formatStageName(application, shuffle, ctx)
      if (!(parent in stages)) {
        if (shuffle.id in mapOutputs) {
          ctx.note('a stage runs again')
          const rolledBack = rollBack(state, application, shuffle, ctx)
          if (rolledBack === null) return
          queue.push(...rolledBack)
        }
        addStage(application, parent, shuffle.parents[0]!, shuffle.id)
        mapOutputs[shuffle.id] ??= new Array(partitions[shuffle.parents[0]!.id]).fill(null)
        queue.push(parent)
      }
      const { children } = stages[parent]!
      addOnce(children, name)
    }
  }
}

/** Starts a stage if its inputs exist. Returns the shuffles that it still waits for. */
function tryStartStage(
  { scheduler }: SparkDriver,
  application: Application,
  stage: Stage,
  ctx: Ctx,
): Set<Lineage> {
  const { job, mapOutputs, results } = application
  const rdd = getSession(application, ctx).graph.rdds[stage.rdd]!
  const outputs = stage.shuffle === null ? results : mapOutputs[stage.shuffle]!
  const plans = outputs.map((output, partition) =>
    output === null ? planTask(application, rdd, partition) : null,
  )
  const missing = new Set(plans.flatMap((plan) => plan?.missing ?? []))
  stage.status = missing.size > 0 ? 'waiting' : 'running'
  // The stage's tasks in the scheduler. They are held back while input is missing.
  const set = scheduler.sets[stage.name]
  if (set !== undefined) setHeld(scheduler, set, missing.size > 0)
  else if (missing.size === 0)
    openSet(
      scheduler,
      {
        name: stage.name,
        job,
        submission: ctx.options.jobs[job]!,
        // Each task's preferred workers; `null` if its output already exists.
        near: plans.map((plan) => plan?.near ?? null),
      },
      ctx,
    )
  return missing
}

/**
 * Marks a stage with missing input as failed. Resubmission is delayed, because one loss makes many
 * tasks fail.
 */
export function failStage(
  { scheduler }: SparkDriver,
  { job }: Application,
  stage: Stage,
  ctx: Ctx,
): void {
  if (stage.status !== 'running') return
  stage.status = 'failed'
  setHeld(scheduler, scheduler.sets[stage.name]!, true)
  ctx.after(ms(200), 'resubmitFailedStages', String(job))
}

/**
 * Before an indeterminate stage re-runs, drops its output and everything derived from it. Returns
 * the stages to restart, or `null` if the job fails because it has already delivered derived
 * results.
 */
function rollBack(
  state: SparkDriver,
  application: Application,
  shuffle: Lineage,
  ctx: Ctx,
): string[] | null {
  const rules = selectRules(ctx.options.bug)
  if (shuffle.type !== 'shuffle' || !shuffle.isIndeterminate || !rules.rollsBack()) return []
  ctx.note('an indeterminate stage is rolled back')
  const { job, mapOutputs, results } = application
  const tainted = new Set<number>()
  for (const { id, parents, isCached } of getSession(application, ctx).graph.rdds.slice(
    shuffle.id,
  )) {
    if (id !== shuffle.id && !parents.some((parent) => tainted.has(parent.id))) continue
    tainted.add(id)
    mapOutputs[id]?.fill(null)
    if (isCached) uncache(state, application, id, ctx)
  }
  const hasDelivered = (state.outputs[job]?.committers ?? results).some((result) => result !== null)
  if (hasDelivered && rules.abortsPartialResults()) {
    const error = `${shuffle.name} has lost output and would deal differently, but a part of the result is delivered; checkpoint after it, or run the action again`
    endAction(state, application, { error }, ctx)
    return null
  }
  const stages = Object.values(application.stages).filter(({ rdd }) => tainted.has(rdd))
  for (const { name } of stages) closeSet(state.scheduler, name, ctx)
  return stages.map(({ name }) => name)
}
