import { readUptime } from '../../../protocols/problems/uptime.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Context } from '../../../simulator/node/context.ts'
import { getSubmitTime } from '../../protocols/scheduling/options.ts'
import {
  type AttemptId,
  createScheduler,
  type Scheduler,
  type SchedulerTimeout,
} from '../../protocols/scheduling/state.ts'
import type { BatchSettings } from './cluster.ts'
import type { BatchMessage, Split } from './messages.ts'

/** The outcome of a MapReduce job or Spark application. */
export interface JobOutcome<Result = unknown> {
  readonly name: string
  /** Index into the cluster's list of jobs. */
  readonly job: number
  /** Time from submission to completion, in µs. */
  readonly took: Micros
  /** The reason for failure; `null` on success. */
  readonly error: string | null
  /**
   * The counters of a MapReduce job, or what a Spark program has returned; `null` after a failure.
   */
  readonly result: Result | null
}

/** An output directory that is still being written. */
export interface PendingOutput {
  readonly path: string
  readonly staging: string
  /**
   * For each task, the attempt that was allowed to commit; `being fenced` while the files of a lost
   * one are deleted.
   */
  readonly committers: (AttemptId | 'being fenced' | null)[]
}

/** State shared by the MapReduce master and the Spark driver. */
export interface BatchMaster<Result = unknown> {
  readonly scheduler: Scheduler
  /** In order of completion. */
  readonly outcomes: JobOutcome<Result>[]
  readonly jobCount: number
  /** Whether the master has booted before; distinguishes a restart from the first start. */
  hasRun: boolean
  /** The uptime from which submission times count, if the master was added late. Persistent. */
  startedAt: Micros | undefined
  /**
   * Pending searches for input splits, by job: the splits by input and file, and the number of
   * outstanding responses.
   */
  readonly searches: Record<
    number,
    { readonly id: number; readonly splits: Split[][][]; unanswered: number }
  >
  readonly outputs: Record<number, PendingOutput>
  /** A counter that distinguishes look-ups and outputs from earlier ones of the same job. */
  serial: number
}

export type MasterTimeout = SchedulerTimeout | 'submit'
export type MasterContext = Context<BatchMessage, BatchSettings, MasterTimeout>

export function createBatchMaster<Result>({ jobs }: BatchSettings): BatchMaster<Result> {
  return {
    scheduler: createScheduler(),
    outcomes: [],
    jobCount: jobs.length,
    hasRun: false,
    startedAt: undefined,
    searches: {},
    outputs: {},
    serial: 0,
  }
}

/** After a crash the master aborts all unfinished jobs, as in the MapReduce paper. */
export function bootMaster(state: BatchMaster, ctx: MasterContext): void {
  if (!state.hasRun) state.startedAt = readUptime(ctx) || undefined
  const ended = new Set(state.outcomes.map(({ job }) => job))
  for (const [job, submission] of ctx.options.jobs.entries())
    if (!state.hasRun) ctx.after(getSubmitTime(submission), 'submit', String(job))
    else if (!ended.has(job))
      recordOutcome(state, job, { error: `the ${ctx.self} has crashed`, result: null }, ctx)
  state.hasRun = true
}

export function recordOutcome<Result>(
  state: BatchMaster<Result>,
  job: number,
  outcome: Pick<JobOutcome<Result>, 'error' | 'result'>,
  ctx: MasterContext,
): void {
  const submission = ctx.options.jobs[job]!
  const took = Math.max(0, readUptime(ctx) - (state.startedAt ?? 0) - getSubmitTime(submission))
  state.outcomes.push({ name: submission.name, job, took, ...outcome })
  // The option `measured` turns metrics on.
  if (outcome.error === null && ctx.options.measured) ctx.measure('job time', took, 'µs')
  broadcastToWorkers(state, { type: 'discard', job }, ctx)
}

export function broadcastToWorkers(
  { scheduler }: BatchMaster,
  message: BatchMessage,
  ctx: MasterContext,
): void {
  ctx.broadcast(
    message,
    Object.values(scheduler.workers).map(({ connection }) => connection),
  )
}
