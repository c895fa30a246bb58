import type { Micros } from '../../kernel/time.ts'
import type { Context, Delay, NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import * as is from '../../options/checks.ts'
import { withBug } from '../../problems/planted-bug.ts'
import { type SchedulingBug, schedulingBugs } from './bugs.ts'
import { masterOf } from './master.ts'
import type { SchedulingMessage } from './messages.ts'
import {
  checkFactor,
  checkName,
  type SchedulerOptions,
  type SchedulerSettings,
  type Submission,
  schedulerExpectations,
  schedulerSettings,
  submissionExpectations,
  submittedAt,
  validateSubmissions,
} from './options.ts'
import { rules } from './rules.ts'
import { newScheduler, type Scheduler, type SchedulerTimeout, schedulerTimeouts } from './state.ts'
import { closeSet, complete, openSet } from './task-sets.ts'

/** A job whose tasks take time and compute nothing. */
export interface TimedJob extends Submission {
  readonly tasks: number
  /** How long a task takes beside its data, µs; of a range, a time drawn for each attempt. */
  readonly duration: Delay
  /** The nodes that have the data of a task; it runs anywhere as well unless told. */
  readonly near?: (task: number) => readonly NodeId[]
}

/** What a resource manager is to run, and how. */
export interface ResourceManagerOptions extends SchedulerOptions {
  readonly jobs: readonly TimedJob[]
  /** How many times as long a task takes on a machine without its data; 2 unless told. */
  readonly remoteSlowdown?: number
  /** A planted bug, by its name in `schedulingBugs`. */
  readonly bug?: SchedulingBug
}

/** The state of a resource manager. */
export interface ResourceManager {
  readonly scheduler: Scheduler
  /** How long each job took that has ended, µs. */
  readonly took: Record<string, Micros>
  jobsLeft: number
}

type Settings = SchedulerSettings & { readonly jobs: readonly TimedJob[]; readonly remoteSlowdown: number }
type Timeout = SchedulerTimeout | 'submit'

const master = masterOf<ResourceManager, Context<SchedulingMessage, Settings, Timeout>, null>({
  describe({ scheduler }, { job, set, index, worker }, ctx) {
    const { duration } = ctx.options.jobs[job]!
    const { near } = scheduler.sets[set]!.tasks[index]!
    const isRemote =
      near.length > 0 && near.every(({ machine }) => machine !== scheduler.workers[worker]!.machine)
    const drawn = typeof duration === 'number' ? duration : ctx.random.int(...duration)
    return { duration: Math.round(drawn * (isRemote ? ctx.options.remoteSlowdown : 1)) }
  },
  reported(state, attempt, _report, ctx) {
    if (!complete(state.scheduler, attempt, ctx)) return
    closeSet(state.scheduler, attempt.set, ctx)
    const took = ctx.now - submittedAt(ctx.options.jobs[attempt.job]!)
    state.took[attempt.set] = took
    state.jobsLeft--
    if (ctx.options.measured) ctx.measure('job time', took, 'µs')
  },
})

const node = defineNode<ResourceManager, SchedulingMessage, Settings, Timeout>('resource-manager', {
  initial: ({ jobs }) => ({ scheduler: newScheduler(), took: {}, jobsLeft: jobs.length }),
  persistent: ['took', 'jobsLeft'],
  steady: schedulerTimeouts,
  boot(state, ctx) {
    for (const [index, job] of ctx.options.jobs.entries())
      if (!(job.name in state.took))
        ctx.after(Math.max(0, submittedAt(job) - ctx.now), 'submit', String(index))
  },
  on: master.on,
  timeout: {
    ...master.timeout,
    submit(state, ctx, key) {
      const submission = ctx.options.jobs[Number(key)]!
      const near = Array.from({ length: submission.tasks }, (_, task) => submission.near?.(task) ?? [])
      openSet(state.scheduler, { name: submission.name, job: Number(key), submission, near }, ctx)
      // Jobs of the same moment share the cluster from the start: the next tick makes the offers.
      state.scheduler.toOffer = []
      master.schedule(state, ctx)
    },
  },
})

const isSpan = (value: unknown) => Number.isSafeInteger(value) && Number(value) > 0

const aDuration = is.satisfying('a time, or a range such as [seconds(1), seconds(2)]', (value) =>
  Array.isArray(value) ? value.length === 2 && value.every(isSpan) && value[0] <= value[1] : isSpan(value),
)

function configured(options: ResourceManagerOptions) {
  is.options(
    { ...schedulerExpectations, jobs: is.list(is.anything), remoteSlowdown: checkFactor, bug: checkName },
    ['jobs'],
  )(options, 'resourceManager()')
  const { jobs, remoteSlowdown = 2, bug } = options
  const ofJobs = { ...submissionExpectations, tasks: is.integer(), duration: aDuration, near: is.callback() }
  for (const [index, job] of jobs.entries())
    is.options(ofJobs, ['name', 'tasks', 'duration'])(job, `jobs[${index}]`)
  const settings = schedulerSettings(options)
  validateSubmissions(jobs, options)
  return node({ ...settings, rules: withBug(rules, schedulingBugs, bug), jobs, remoteSlowdown })
}

/**
 * The scheduler of MapReduce and Spark by itself, with tasks that only take time. After a crash it begins unfinished jobs anew.
 * @throws UsageError for options that make no sense.
 */
export const resourceManager: NodeFactory<ResourceManager, ResourceManagerOptions> = Object.assign(
  configured,
  { kind: node.kind },
)
