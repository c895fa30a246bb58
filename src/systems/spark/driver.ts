import { kilobytes } from '../../kernel/bytes.ts'
import type { NodeKind } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import { masterOf } from '../../protocols/scheduling/master.ts'
import { type Attempt, schedulerTimeouts } from '../../protocols/scheduling/state.ts'
import { closeSet, complete, shun } from '../../protocols/scheduling/task-sets.ts'
import { arbitrate, beginOutput, masterDfs, partOf } from '../batch/job-files.ts'
import { bootMaster, newBatchMaster } from '../batch/master-state.ts'
import type { BatchMessage, Messages, Report } from '../batch/messages.ts'
import { beginApplication, deliver, endAction, newRdds } from './actions.ts'
import { selectRules } from './bugs.ts'
import { added } from './lineage.ts'
import { evicted, executorLost, fetchFailed, mapOutputId } from './losses.ts'
import { addStage, failStage, stageName, submitStages } from './stages.ts'
import {
  type Application,
  type Ctx,
  type SparkDriver,
  type SparkSettings,
  type SparkTask,
  sessionOf,
  type TaskFacts,
  type Timeout,
} from './state.ts'
import { partitionsOf, planOf } from './task-plan.ts'

function submitJob(state: SparkDriver, { job, splits }: Messages['splitsFound'], ctx: Ctx): void {
  const application = state.applications[job]!
  const request = sessionOf(application, ctx).request!
  const { name, rdd } = request
  if (request.type === 'checkpoint' && rdd.id in application.checkpoints) {
    endAction(state, application, {}, ctx)
    return
  }
  let files = 0
  for (const fresh of newRdds(application, ctx)) {
    if (fresh.type === 'file') application.splits[fresh.id] = splits[files++]!
    application.partitions[fresh.id] = partitionsOf(application, fresh)
  }
  application.results = new Array(application.partitions[rdd.id]).fill(null)
  if (request.type !== 'result') beginOutput(state, job, request.path, application.results.length)
  const stage = addStage(application, stageName(application, { name, id: rdd.id }, ctx), rdd, null)
  submitStages(state, application, [stage.name], ctx)
  master.schedule(state, ctx)
}

function describe(state: SparkDriver, attempt: Attempt, ctx: Ctx): SparkTask | null {
  const { job, index } = attempt
  const application = state.applications[job]!
  const stage = application.stages[attempt.set]!
  const { steps, inputs, missing } = planOf(
    application,
    sessionOf(application, ctx).graph.rdds[stage.rdd]!,
    index,
  )
  if (missing.length > 0) {
    failStage(state, application, stage, ctx)
    return null
  }
  const { connection } = state.scheduler.workers[attempt.worker]!
  const resumed = application.resumptions.length
  const resumptions = application.resumptions.slice(application.told[connection] ?? 0)
  application.told[connection] = resumed
  const { shuffle } = stage
  return {
    name: `${stage.name}.${index}`,
    job,
    attempt: attempt.id,
    slots: inputs.length,
    inputs,
    steps,
    shuffle,
    output: outputOf(state, attempt, shuffle),
    resumed,
    resumptions,
  }
}

function outputOf({ outputs }: SparkDriver, attempt: Attempt, shuffle: number | null): SparkTask['output'] {
  if (shuffle !== null) return { to: 'disk', id: mapOutputId(attempt, shuffle) }
  return attempt.job in outputs ? partOf(outputs[attempt.job]!, attempt) : { to: 'master' }
}

function reported(state: SparkDriver, attempt: Attempt, report: Report<TaskFacts>, ctx: Ctx): void {
  const { scheduler } = state
  const { index, worker } = attempt
  const application = state.applications[attempt.job]!
  const { name, shuffle, failures, children } = application.stages[attempt.set]!
  if (report.type !== 'succeeded') {
    shun(scheduler, scheduler.sets[name]!, worker, report.error)
    if (report.type === 'hindered') return
    failures[index] = (failures[index] ?? 0) + 1
    if (failures[index] >= ctx.options.maxAttempts)
      endAction(
        state,
        application,
        { error: `the task ${name}.${index} has failed ${failures[index]} times: ${report.error}` },
        ctx,
      )
    return
  }
  takeIn(application, attempt, report.facts, ctx)
  if (shuffle === null) application.results[index] = { worker, records: report.result?.records ?? [] }
  else application.mapOutputs[shuffle]![index] = { worker, id: mapOutputId(attempt, shuffle) }
  if (!complete(scheduler, attempt, ctx)) return
  application.stagesRun++
  closeSet(scheduler, name, ctx)
  delete application.stages[name]
  if (shuffle === null) deliver(state, application, ctx)
  else submitStages(state, application, children, ctx)
}

function takeIn(
  application: Application,
  { id, worker }: Attempt,
  { cached, updates }: TaskFacts,
  ctx: Ctx,
): void {
  application.tasksRun++
  for (const name of cached) application.cached[name] = { worker, id: `${name}/${id}` }
  for (const [name, update] of Object.entries(updates)) {
    if (selectRules(ctx.options.bug).replacesUpdates())
      application.sums = added(application.sums, application.updates[name] ?? [], -1)
    application.sums = added(application.sums, update)
    application.updates[name] = update
  }
}

const master = masterOf<SparkDriver, Ctx, Report<TaskFacts>>({ describe, reported, lost: executorLost })

export const driverNode = defineNode<SparkDriver, BatchMessage, SparkSettings, Timeout>('spark-driver', {
  initial: (settings) => ({ ...newBatchMaster(settings), applications: {}, actions: [] }),
  // An application does not survive its driver, so generators of faults spare it.
  client: true,
  persistent: ['outcomes', 'hasRun'],
  logs: ['outcomes'],
  parts: [masterDfs],
  sizes: { launch: kilobytes(10) },
  boot: bootMaster,
  on: {
    ...master.on,
    splitsFound: submitJob,
    fetchFailed: master.ofAttempt(fetchFailed),
    evicted,
    commitPending: master.ofAttempt((state, attempt, _message, ctx) =>
      arbitrate(state, attempt, selectRules(ctx.options.bug).mayCommit, ctx),
    ),
    outputCommitted(state, { job, files }, ctx) {
      const application = state.applications[job]!
      const { type, rdd } = sessionOf(application, ctx).request!
      if (type === 'checkpoint')
        application.checkpoints[rdd.id] = files.map((path, at) => ({
          path,
          writer: application.results[at]!.worker,
        }))
      endAction(state, application, {}, ctx)
    },
    filesRefused: (state, { job, error }, ctx) => endAction(state, state.applications[job]!, { error }, ctx),
  },
  timeout: {
    ...master.timeout,
    submit: (state, ctx, job) => beginApplication(state, Number(job), ctx),
    resubmitFailedStages(state, ctx, job) {
      const application = state.applications[Number(job)]!
      const failed = Object.values(application.stages).filter(({ status }) => status === 'failed')
      submitStages(
        state,
        application,
        failed.map(({ name }) => name),
        ctx,
      )
      master.schedule(state, ctx)
    },
  },
  steady: [...schedulerTimeouts, 'submit', 'resubmitFailedStages'],
})

/** The kind of the driver, for properties. */
export const sparkDriver: NodeKind<SparkDriver> = driverNode
