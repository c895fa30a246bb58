import { withBug } from '../../../protocols/problems/planted-bug.ts'
import { readUptime } from '../../../protocols/problems/uptime.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Context, Delay, NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import { type SchedulingBug, schedulingBugs } from './bugs.ts'
import { createMaster } from './master.ts'
import {
  checkFactor,
  checkName,
  getSubmitTime,
  resolveSchedulerSettings,
  type SchedulerOptions,
  type SchedulerSettings,
  type Submission,
  schedulerOptionChecks,
  submissionOptionChecks,
  validateSubmissions,
} from './options.ts'
import { rules } from './rules.ts'
import {
  createScheduler,
  type Scheduler,
  type SchedulerTimeout,
  type SchedulingMessage,
  schedulerTimeouts,
} from './state.ts'
import { closeSet, completeAttempt, openSet } from './task-sets.ts'

/** A synthetic job whose tasks compute nothing, and only occupy a worker for a given duration. */
export interface TimedJob extends Submission {
  /** The number of tasks. */
  readonly tasks: number
  /** How long a node-local task takes, in µs. A range is sampled for each attempt. */
  readonly duration: Delay
  /** Returns the nodes that hold a task's data. By default tasks have no locality preference. */
  readonly near?: (task: number) => readonly NodeId[]
}

/** Options for `resourceManager`. */
export interface ResourceManagerOptions extends SchedulerOptions {
  readonly jobs: readonly TimedJob[]
  /**
   * The slowdown factor of a task on a machine without its data.
   * @defaultValue 2
   */
  readonly remoteSlowdown?: number
  /** A planted bug, by its name in `schedulingBugs`. */
  readonly bug?: SchedulingBug
}

/** The state of a resource manager. */
export interface ResourceManager {
  readonly scheduler: Scheduler
  /** The duration of each finished job, in µs. */
  readonly took: Record<string, Micros>
  jobsLeft: number
  /** The wall clock's initial offset, if any. Submission times ignore its later steps. Persistent. */
  offset: Micros | undefined
}

type Settings = SchedulerSettings & {
  readonly jobs: readonly TimedJob[]
  readonly remoteSlowdown: number
}
type Timeout = SchedulerTimeout | 'submit'

/** The time since a job's submission, in µs; negative before it. */
function getJobAge(
  { offset = 0 }: ResourceManager,
  job: number,
  ctx: Context<SchedulingMessage, Settings, Timeout>,
): Micros {
  return readUptime(ctx) + offset - getSubmitTime(ctx.options.jobs[job]!)
}

const master = createMaster<ResourceManager, Context<SchedulingMessage, Settings, Timeout>, null>({
  // Returns the task description for the worker: here only the duration of this attempt.
  describe({ scheduler }, { job, set, index, worker }, ctx) {
    const { duration } = ctx.options.jobs[job]!
    const { near } = scheduler.sets[set]!.tasks[index]!
    const isRemote =
      near.length > 0 && near.every(({ machine }) => machine !== scheduler.workers[worker]!.machine)
    const baseDuration = typeof duration === 'number' ? duration : ctx.random.int(...duration)
    return { duration: Math.round(baseDuration * (isRemote ? ctx.options.remoteSlowdown : 1)) }
  },
  // Called when an attempt ends. Each job is a single task set, which is named after it.
  reported(state, attempt, _report, ctx) {
    if (!completeAttempt(state.scheduler, attempt, ctx)) return
    closeSet(state.scheduler, attempt.set, ctx)
    const jobDuration = getJobAge(state, attempt.job, ctx)
    state.took[attempt.set] = jobDuration
    state.jobsLeft--
    if (ctx.options.measured) ctx.measure('job time', jobDuration, 'µs')
  },
})

const node = defineNode<ResourceManager, SchedulingMessage, Settings, Timeout>('resource-manager', {
  initial: ({ jobs }) => ({
    scheduler: createScheduler(),
    took: {},
    jobsLeft: jobs.length,
    offset: undefined,
  }),
  persistent: ['took', 'jobsLeft', 'offset'],
  // The timers that follow the monotonic clock.
  steady: [...schedulerTimeouts, 'submit'],
  boot(state, ctx) {
    if (readUptime(ctx) === 0) state.offset = ctx.now || undefined
    for (const [index, job] of ctx.options.jobs.entries())
      if (!(job.name in state.took))
        ctx.after(Math.max(0, -getJobAge(state, index, ctx)), 'submit', String(index))
  },
  on: master.on,
  timeout: {
    ...master.timeout,
    submit(state, ctx, key) {
      const submission = ctx.options.jobs[Number(key)]!
      const near = Array.from(
        { length: submission.tasks },
        (_, task) => submission.near?.(task) ?? [],
      )
      openSet(state.scheduler, { name: submission.name, job: Number(key), submission, near }, ctx)
      // Offer no workers until the scheduler's next periodic tick, so that jobs submitted together
      // share the cluster from the start.
      state.scheduler.toOffer = []
      master.schedule(state, ctx)
    },
  },
})

const isPositiveTime = (value: unknown) => Number.isSafeInteger(value) && Number(value) > 0

const checkDuration = is.satisfying(
  'a time, or a range such as [seconds(1), seconds(2)]',
  (value) =>
    Array.isArray(value)
      ? value.length === 2 && value.every(isPositiveTime) && value[0] <= value[1]
      : isPositiveTime(value),
)

function resolveOptions(options: ResourceManagerOptions) {
  is.options(
    {
      ...schedulerOptionChecks,
      jobs: is.list(is.anything),
      remoteSlowdown: checkFactor,
      bug: checkName,
    },
    ['jobs'],
  )(options, 'resourceManager()')
  const { jobs, remoteSlowdown = 2, bug } = options
  const jobOptionChecks = {
    ...submissionOptionChecks,
    tasks: is.size(),
    duration: checkDuration,
    near: is.callback(),
  }
  for (const [index, job] of jobs.entries())
    is.options(jobOptionChecks, ['name', 'tasks', 'duration'])(job, `jobs[${index}]`)
  const settings = resolveSchedulerSettings(options)
  validateSubmissions(jobs, options)
  return { ...settings, rules: withBug(rules, schedulingBugs, bug), jobs, remoteSlowdown }
}

/**
 * The scheduler of MapReduce and Spark as a standalone node that runs synthetic jobs. After a crash
 * it restarts unfinished jobs.
 * @throws UsageError for invalid options.
 */
export const resourceManager = withParsedOptions(node, resolveOptions)
