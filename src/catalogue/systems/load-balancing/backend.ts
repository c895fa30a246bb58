import { startRequestIdRange } from '../../../protocols/problems/request-ids.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { Caller, Context, NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import type { NodeFactory } from '../../../simulator/node/definition.ts'
import { checkDuration, type Duration } from '../../../simulator/node/duration.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { Refusal, ServingMessage } from './state.ts'

/** Options of `backend`. */
export interface BackendOptions {
  /**
   * Service time of a request.
   * @defaultValue exponential with a mean of 10 ms
   */
  readonly work?: Duration
  /**
   * Number of concurrent requests.
   * @defaultValue 1
   */
  readonly slots?: number
  /**
   * Queue limit; further requests are shed.
   * @defaultValue unlimited
   */
  readonly queue?: number
  /**
   * Whether to drop requests whose deadline passes in the queue.
   * @defaultValue true
   */
  readonly dropsExpired?: boolean
  /**
   * The share of requests that fail immediately, in parts per million. Health checks still pass.
   * @defaultValue 0
   */
  readonly errors?: number
  /**
   * How long its caches are cold after each start, in µs.
   * @defaultValue 0
   */
  readonly coldFor?: Micros
  /**
   * Service time while cold.
   * @defaultValue 50 ms
   */
  readonly coldWork?: Duration
  /**
   * Downstream nodes to call in sequence after its own work, without holding a slot.
   * @defaultValue none
   */
  readonly calls?: readonly NodeId[]
  /**
   * The name of its service.
   * @defaultValue 'service'
   */
  readonly service?: string
}

/** A request that a backend has accepted. */
export interface Job {
  readonly caller: Caller
  readonly id: number
  readonly key: string
  readonly deadline: Micros
  /** Number of downstream calls made so far. */
  called: number
}

/** A server with its queue. */
export interface Backend {
  readonly service: string
  /** Number of times the server has started; keeps request ids unique across restarts. */
  boots: number
  lastId: number
  /** When its caches become warm, on the monotonic clock. */
  warmAt: Micros
  /**
   * Queued and running jobs, numbered by arrival. The last `waiting` ones, up to `lastJob`, are
   * queued.
   */
  jobs: Record<number, Job>
  lastJob: number
  waiting: number
  running: number
  /** Jobs awaiting a downstream call, by the call's request id. */
  calling: Record<string, Job>
  received: number
  /** Busy slot time between `since` and `until`, and the autoscaler's last polling round. */
  usage: { round: number; since: Micros; until: Micros; busy: Micros }
}

const parseOptions = is.settings({
  work: checkDuration({ type: 'exponential', min: 0, mean: ms(10) }),
  slots: is.integer({ default: 1 }),
  queue: is.integer({ default: Number.MAX_SAFE_INTEGER, min: 0 }),
  dropsExpired: is.boolean(true),
  errors: is.perMillion({ default: 0 }),
  coldFor: is.time({ default: 0, min: 0 }),
  coldWork: checkDuration(ms(50)),
  calls: is.names([]),
  service: is.name('service'),
})

type Settings = ReturnType<typeof parseOptions>
type Ctx = Context<ServingMessage, Settings, 'deadline'>

/** A FIFO server. It sheds requests when its queue is full, and propagates deadlines. */
export const backend: NodeFactory<Backend, BackendOptions> = withParsedOptions(
  defineNode<Backend, ServingMessage, Settings, 'deadline'>('backend', {
    initial: ({ service }) => ({
      service,
      boots: 0,
      lastId: 0,
      warmAt: 0,
      jobs: {},
      lastJob: 0,
      waiting: 0,
      running: 0,
      calling: {},
      received: 0,
      usage: { round: 0, since: 0, until: 0, busy: 0 },
    }),
    persistent: ['boots'],
    // Timers that follow the monotonic clock.
    steady: ['deadline'],
    pool: ({ slots }) => ({ slots }),
    boot(state, ctx) {
      // Increments `boots`, and moves `lastId` past all ids of earlier incarnations.
      startRequestIdRange(state)
      state.warmAt = ctx.steadyNow + ctx.options.coldFor
      state.usage.since = ctx.steadyNow
    },
    on: {
      request(state, { id, key, timeLeft }, ctx) {
        const { errors, slots, queue } = ctx.options
        const job = { caller: ctx.caller, id, key, deadline: ctx.steadyNow + timeLeft, called: 0 }
        state.received++
        if (errors > 0 && ctx.random.chance(errors)) refuse(job, 'error', ctx)
        else if (state.running === slots && state.waiting >= queue) {
          ctx.note('a request is shed')
          refuse(job, 'overloaded', ctx)
        } else {
          state.jobs[++state.lastJob] = job
          state.waiting++
          serve(state, ctx)
        }
      },
      // A self-message: the job's service time has elapsed.
      served(state, { job }, ctx) {
        updateUsage(state, ctx)
        state.running--
        continueJob(state, state.jobs[job]!, ctx)
        delete state.jobs[job]
        serve(state, ctx)
      },
      response(state, { id }, ctx) {
        const job = endCall(state, `${id}`, ctx)
        if (job) continueJob(state, job, ctx)
      },
      reject(state, rejection, ctx) {
        const job = endCall(state, `${rejection.id}`, ctx)
        if (job) ctx.replyTo(job.caller, { ...rejection, id: job.id })
      },
      healthCheck: ({ running, waiting }, { round }, ctx) =>
        ctx.reply({ type: 'healthy', round, load: running + waiting }),
      getUsage(state, { round }, ctx) {
        updateUsage(state, ctx)
        const { since, until, busy } = state.usage
        if (round <= state.usage.round || until === since) return
        ctx.reply({ type: 'usage', round, utilisation: busy / ctx.options.slots / (until - since) })
        state.usage = { round, since: until, until, busy: 0 }
      },
    },
    timeout: { deadline: (state, ctx, id) => refuse(endCall(state, id, ctx)!, 'timed out', ctx) },
  }),
  (options) => parseOptions(options, 'backend'),
)

/**
 * Uses its own queue rather than the worker pool's, to check each deadline when the request is
 * dequeued.
 */
function serve(state: Backend, ctx: Ctx): void {
  const { slots, dropsExpired, work, coldWork } = ctx.options
  updateUsage(state, ctx)
  while (state.waiting > 0 && state.running < slots) {
    const job = state.lastJob - --state.waiting
    if (dropsExpired && state.jobs[job]!.deadline <= ctx.steadyNow) {
      ctx.note('an expired request is dropped')
      delete state.jobs[job]
      continue
    }
    state.running++
    ctx.work(ctx.steadyNow < state.warmAt ? coldWork : work, { type: 'served', job })
  }
}

function continueJob(state: Backend, job: Job, ctx: Ctx): void {
  const next = ctx.options.calls[job.called++]
  const timeLeft = job.deadline - ctx.steadyNow
  if (next === undefined) ctx.replyTo(job.caller, { type: 'response', id: job.id })
  else if (timeLeft <= 0) refuse(job, 'timed out', ctx)
  else {
    const id = ++state.lastId
    state.calling[id] = job
    ctx.send(next, { type: 'request', id, key: job.key, timeLeft, attempt: 1 })
    ctx.after(timeLeft, 'deadline', `${id}`)
  }
}

function endCall(state: Backend, id: string, ctx: Ctx): Job | undefined {
  const job = state.calling[id]
  delete state.calling[id]
  ctx.cancel('deadline', id)
  return job
}

function refuse({ caller, id }: Job, reason: Refusal, ctx: Ctx): void {
  // `isFinal` would forbid the caller to retry.
  ctx.replyTo(caller, { type: 'reject', id, reason, isFinal: false })
}

function updateUsage({ usage, running }: Backend, { steadyNow }: Ctx): void {
  usage.busy += running * (steadyNow - usage.until)
  usage.until = steadyNow
}
