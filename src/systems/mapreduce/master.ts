import type { NodeKind } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import { masterOf } from '../../protocols/scheduling/master.ts'
import { type Attempt, schedulerTimeouts } from '../../protocols/scheduling/state.ts'
import { closeSet, complete, hold, openSet, shun } from '../../protocols/scheduling/task-sets.ts'
import {
  arbitrate,
  beginOutput,
  commitOutput,
  endOutput,
  findSplits,
  masterDfs,
  partOf,
} from '../batch/job-files.ts'
import { bootMaster, newBatchMaster, recordOutcome } from '../batch/master-state.ts'
import type { BatchMessage, Messages, Report } from '../batch/messages.ts'
import { selectRules } from './bugs.ts'
import { inputsOf, reducersOf } from './job.ts'
import {
  fetchFailed,
  makeRoom,
  mapCompleted,
  mayReduce,
  outputId,
  regionsFor,
  workerLost,
} from './map-outputs.ts'
import { type Counters, sumOf } from './operators.ts'
import type { Ctx, MapReduceMaster, MapReduceSettings, MapReduceTask, Phase, Timeout } from './state.ts'

function taskOf({ running }: MapReduceMaster, { job, set, index }: Attempt, ctx: Ctx) {
  const run = running[job]!
  const phase: Phase = set === run.sets.map ? 'map' : 'reduce'
  const name = `${phase} ${index}`
  run.tasks[name] ??= { wasCounted: false, failures: 0, suspected: [], skipped: [] }
  const writesOutput = phase === 'reduce' || reducersOf(ctx.options.jobs[job]!) === 0
  return { run, phase, name, history: run.tasks[name], writesOutput }
}

function describe(state: MapReduceMaster, attempt: Attempt, ctx: Ctx): MapReduceTask | null {
  const { id, job, index } = attempt
  const { run, phase, name, history, writesOutput } = taskOf(state, attempt, ctx)
  const part = partOf(state.outputs[job]!, attempt)
  const output = writesOutput
    ? { ...part, temporary: selectRules(ctx.options.bug).writesTo(part.temporary, part.path) }
    : ({ to: 'disk', id: outputId(attempt) } as const)
  const task = { name, job, attempt: id, phase, skipped: history.skipped, output }
  if (phase === 'map') {
    const { path, blocks } = run.splits[index]!
    return { ...task, slots: blocks.length, inputs: blocks.map((block, slot) => ({ slot, path, block })) }
  }
  if (!mayReduce(state.scheduler, run, ctx)) return null
  run.shuffling[id] = []
  return { ...task, slots: run.splits.length, inputs: regionsFor(run, index, run.splits.keys()) }
}

function reported(state: MapReduceMaster, attempt: Attempt, report: Report<Counters>, ctx: Ctx): void {
  const { scheduler } = state
  if (report.type !== 'succeeded') {
    shun(scheduler, scheduler.sets[attempt.set]!, attempt.worker, report.error)
    if (report.type === 'failed') failed(state, attempt, report, ctx)
    return
  }
  const { run, history, writesOutput } = taskOf(state, attempt, ctx)
  if (selectRules(ctx.options.bug).counts(history.wasCounted))
    run.counters = sumOf([run.counters, report.facts])
  history.wasCounted = true
  const isLast = complete(scheduler, attempt, ctx)
  if (!writesOutput) mapCompleted(state, run, attempt, ctx)
  else if (isLast) {
    closeSets(state, run.job, ctx)
    commitOutput(state, run.job, ctx)
  }
}

/** A record at which two attempts have thrown may be skipped (§4.6); any other failure counts against the task. */
function failed(
  state: MapReduceMaster,
  attempt: Attempt,
  { error, record }: { error: string; record?: number },
  ctx: Ctx,
): void {
  const { name, history } = taskOf(state, attempt, ctx)
  if (record !== undefined && ctx.options.jobs[attempt.job]!.skipBadRecords) {
    const list = history.suspected.includes(record) ? 'skipped' : 'suspected'
    history[list] = [...history[list], record]
    if (list === 'skipped') ctx.note('a bad record is skipped')
  } else if (++history.failures >= ctx.options.maxAttempts)
    end(state, attempt.job, `${name} has failed ${history.failures} times: ${error}`, ctx)
}

/** One of the things that a job waits for has come. */
function advance(state: MapReduceMaster, job: number, ctx: Ctx): void {
  if (state.awaited[job] !== null && --state.awaited[job]! === 0)
    findSplits(state, job, inputsOf(ctx.options.jobs[job]!), ctx)
}

function begin(state: MapReduceMaster, { job, splits: found }: Messages['splitsFound'], ctx: Ctx): void {
  const { scheduler } = state
  const submission = ctx.options.jobs[job]!
  const [splits, reducers] = [found.flat(), reducersOf(submission)]
  const sets = { map: `${submission.name} maps`, reduce: `${submission.name} reducers` }
  state.running[job] = {
    job,
    sets,
    splits,
    mapOutputs: splits.map(() => null),
    shuffling: {},
    tasks: {},
    counters: {},
    isWatched: false,
  }
  beginOutput(state, job, submission.output, reducers || splits.length)
  openSet(scheduler, { name: sets.map, job, submission, near: splits.map(({ near }) => near) }, ctx)
  if (reducers > 0)
    hold(
      scheduler,
      openSet(scheduler, { name: sets.reduce, job, submission, near: new Array(reducers).fill([]) }, ctx),
      true,
    )
  master.schedule(state, ctx)
}

function closeSets({ scheduler, running }: MapReduceMaster, job: number, ctx: Ctx): void {
  for (const name of Object.values(running[job]?.sets ?? {})) closeSet(scheduler, name, ctx)
}

function end(state: MapReduceMaster, job: number, error: string | null, ctx: Ctx): void {
  closeSets(state, job, ctx)
  endOutput(state, job, ctx)
  recordOutcome(state, job, { error, result: error === null ? state.running[job]!.counters : null }, ctx)
  delete state.running[job]
  for (const reader of ctx.options.readers[job]!)
    if (error === null) advance(state, reader, ctx)
    else if (state.awaited[reader] !== null) {
      state.awaited[reader] = null
      end(state, reader, `it reads the output of ${ctx.options.jobs[job]!.name}, which has failed`, ctx)
    }
}

const master = masterOf<MapReduceMaster, Ctx, Report<Counters>>({ describe, reported, lost: workerLost })

export const masterNode = defineNode<MapReduceMaster, BatchMessage, MapReduceSettings, Timeout>(
  'mapreduce-master',
  {
    initial(settings) {
      const awaited = settings.jobs.map(() => 1)
      for (const reader of settings.readers.flat()) awaited[reader]!++
      return { ...newBatchMaster(settings), running: {}, awaited }
    },
    // MapReduce does not survive its master, so generators of faults spare it.
    client: true,
    persistent: ['outcomes', 'hasRun'],
    logs: ['outcomes'],
    parts: [masterDfs],
    boot: bootMaster,
    on: {
      ...master.on,
      splitsFound: begin,
      fetchFailed: master.ofAttempt(fetchFailed),
      shuffled: master.ofAttempt(({ running }, { job, id }) => delete running[job]!.shuffling[id]),
      commitPending: master.ofAttempt((state, attempt, _message, ctx) =>
        arbitrate(state, attempt, selectRules(ctx.options.bug).mayCommit, ctx),
      ),
      outputCommitted: (state, { job }, ctx) => end(state, job, null, ctx),
      filesRefused: (state, { job, error }, ctx) => end(state, job, error, ctx),
    },
    timeout: { ...master.timeout, makeRoom, submit: (state, ctx, job) => advance(state, Number(job), ctx) },
    steady: [...schedulerTimeouts, 'submit', 'makeRoom'],
  },
)

/** The kind of the master, for properties. */
export const mapReduceMaster: NodeKind<MapReduceMaster> = masterNode
