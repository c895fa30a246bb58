import { type Micros, ms } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Caller, Context, NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import { type Duration, duration } from '../../node/duration.ts'
import * as is from '../../options/checks.ts'
import { beginLife } from '../../problems/request-ids.ts'
import type { Refusal, ServingMessage } from './messages.ts'

/** What a server does for a request; all of it optional. */
export interface BackendOptions {
  /** How long a request takes; exponential with a mean of 10 ms unless told. */
  readonly work?: Duration
  /** How many requests it works on at once; 1 unless told. */
  readonly slots?: number
  /** How many may wait, so that the rest is shed; any number unless told. */
  readonly queue?: number
  /** Whether it drops a request whose deadline has passed in the queue; it does unless told. */
  readonly dropsExpired?: boolean
  /** The share of requests that fail at once, in millionths; none unless told. Health checks pass all the same. */
  readonly errors?: number
  /** For how long after each start its caches are cold, µs; not at all unless told. */
  readonly coldFor?: Micros
  /** How long a request takes while they are; 50 ms unless told. */
  readonly coldWork?: Duration
  /** Whom it asks after its own work, one after the other, without holding a slot; nobody unless told. */
  readonly calls?: readonly NodeId[]
  /** The service of which it is an instance; 'service' unless told. */
  readonly service?: string
}

/** A request that a backend has taken on. */
export interface Job {
  readonly caller: Caller
  readonly id: number
  readonly key: string
  readonly deadline: Micros
  /** How many of `calls` have been asked. */
  called: number
}

/** A server with its queue. */
export interface Backend {
  readonly service: string
  boots: number
  lastId: number
  warmAt: Micros
  /** What waits or runs, numbered in the order of arrival; the last `waiting` up to `lastJob` wait. */
  jobs: Record<number, Job>
  lastJob: number
  waiting: number
  running: number
  /** What waits for another service, by the id of that request. */
  calling: Record<string, Job>
  received: number
  /** For how long slots were busy between `since` and `until`, and the round in which an autoscaler last asked. */
  usage: { round: number; since: Micros; until: Micros; busy: Micros }
}

const checked = is.settings({
  work: duration({ type: 'exponential', min: 0, mean: ms(10) }),
  slots: is.integer(1),
  queue: is.integer(Number.MAX_SAFE_INTEGER, 0),
  dropsExpired: is.boolean(true),
  errors: is.perMillion(0),
  coldFor: is.time(0, 0),
  coldWork: duration(ms(50)),
  calls: is.names([]),
  service: is.name('service'),
})

type Settings = ReturnType<typeof checked>
type Ctx = Context<ServingMessage, Settings, 'deadline'>

/** A server: first come, first served. It sheds what does not fit its queue, and passes deadlines on. */
export const backend: NodeFactory<Backend, BackendOptions> = configured(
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
    steady: ['deadline'],
    pool: ({ slots }) => ({ slots }),
    boot(state, ctx) {
      beginLife(state)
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
      served(state, { job }, ctx) {
        countUsage(state, ctx)
        state.running--
        goOn(state, state.jobs[job]!, ctx)
        delete state.jobs[job]
        serve(state, ctx)
      },
      response(state, { id }, ctx) {
        const job = endCall(state, `${id}`, ctx)
        if (job) goOn(state, job, ctx)
      },
      reject(state, rejection, ctx) {
        const job = endCall(state, `${rejection.id}`, ctx)
        if (job) ctx.replyTo(job.caller, { ...rejection, id: job.id })
      },
      healthCheck: ({ running, waiting }, { round }, ctx) =>
        ctx.reply({ type: 'healthy', round, load: running + waiting }),
      getUsage(state, { round }, ctx) {
        countUsage(state, ctx)
        const { since, until, busy } = state.usage
        if (round <= state.usage.round || until === since) return
        ctx.reply({ type: 'usage', round, utilisation: busy / ctx.options.slots / (until - since) })
        state.usage = { round, since: until, until, busy: 0 }
      },
    },
    timeout: { deadline: (state, ctx, id) => refuse(endCall(state, id, ctx)!, 'timed out', ctx) },
  }),
  (options: BackendOptions) => checked(options, 'backend'),
)

/** The queue is the node's own and not the pool's, as a deadline is looked at when its request's turn comes. */
function serve(state: Backend, ctx: Ctx): void {
  const { slots, dropsExpired, work, coldWork } = ctx.options
  countUsage(state, ctx)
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

function goOn(state: Backend, job: Job, ctx: Ctx): void {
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
  ctx.replyTo(caller, { type: 'reject', id, reason, isFinal: false })
}

function countUsage({ usage, running }: Backend, { steadyNow }: Ctx): void {
  usage.busy += running * (steadyNow - usage.until)
  usage.until = steadyNow
}
