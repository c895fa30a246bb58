import { type Micros, seconds } from '../../kernel/time.ts'
import type { Arrivals } from '../../node/arrivals.ts'
import { checkArrivals } from '../../node/arrivals.ts'
import { configured } from '../../node/configured.ts'
import type { Context, NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import * as is from '../../options/checks.ts'
import { beginLife } from '../../problems/request-ids.ts'
import { type KeyOptions, keyChooser } from '../../workloads/keys.ts'
import type { ServingMessage } from './messages.ts'

/** Who asks, how often, and how patiently. */
export interface TrafficOptions extends KeyOptions {
  /** Balancers or backends; each request goes to one of them at random. */
  readonly to: readonly NodeId[]
  /** When requests come: `poisson(100)`. */
  readonly arrivals: Arrivals
  /** How many keys there are; 100 unless told. */
  readonly keys?: number
  /** After how long an answer is of no use, µs; 3 s unless told. */
  readonly deadline?: Micros
}

/** What became of the requests of a crowd of users. */
export interface Traffic {
  boots: number
  lastId: number
  /** When the open requests were sent, by id; none is below `oldest`. */
  open: Record<number, Micros>
  oldest: number
  sent: number
  answered: number
  failed: number
  answeredInARow: number
  answeredThisSecond: number
}

const checked = is.settings({
  to: is.names(),
  arrivals: checkArrivals(),
  deadline: is.time(seconds(3)),
  keys: is.integer(100),
  skew: is.oneOf([0, 1, 2], 0),
})

function resolveTrafficOptions(options: TrafficOptions) {
  const settings = checked(options, 'traffic')
  return { ...settings, drawKey: keyChooser(settings) }
}

type Settings = ReturnType<typeof resolveTrafficOptions>
type Timeout = 'arrival' | 'second'
type Ctx = Context<ServingMessage, Settings, Timeout>

/**
 * Users who send requests whatever became of earlier ones. It measures `latency` of the answers that come in time,
 * `success` (100 or 0 for each request) and `goodput` (answers in time, each second).
 */
export const traffic: NodeFactory<Traffic, TrafficOptions> = configured(
  defineNode<Traffic, ServingMessage, Settings, Timeout>('traffic', {
    client: true,
    initial: () => ({
      boots: 0,
      lastId: 0,
      open: {},
      oldest: 0,
      sent: 0,
      answered: 0,
      failed: 0,
      answeredInARow: 0,
      answeredThisSecond: 0,
    }),
    persistent: ['boots'],
    steady: ['second'],
    boot(state, ctx) {
      beginLife(state)
      state.oldest = state.lastId
      ctx.after(ctx.options.arrivals, 'arrival')
      ctx.after(seconds(1), 'second')
    },
    on: {
      response(state, { id }, ctx) {
        expire(state, ctx)
        const since = state.open[id]
        if (since === undefined) return
        delete state.open[id]
        state.answered++
        state.answeredInARow++
        state.answeredThisSecond++
        ctx.measure('latency', ctx.steadyNow - since, 'µs')
        ctx.measure('success', 100, '%')
      },
      reject: (state, { id }, ctx) => giveUp(state, id, ctx),
    },
    timeout: {
      arrival(state, ctx) {
        const { to, deadline, drawKey } = ctx.options
        const id = ++state.lastId
        state.open[id] = ctx.steadyNow
        state.sent++
        ctx.send(ctx.random.pick(to), {
          type: 'request',
          id,
          key: drawKey(ctx.random),
          timeLeft: deadline,
          attempt: 1,
        })
        ctx.after(ctx.options.arrivals, 'arrival')
      },
      second(state, ctx) {
        expire(state, ctx)
        ctx.measure('goodput', state.answeredThisSecond, '/s')
        state.answeredThisSecond = 0
        ctx.after(seconds(1), 'second')
      },
    },
  }),
  resolveTrafficOptions,
)

/** Deadlines pass in the order of ids, so no request needs a timer. */
function expire(state: Traffic, ctx: Ctx): void {
  for (; state.oldest <= state.lastId; state.oldest++) {
    const since = state.open[state.oldest]
    if (since !== undefined && ctx.steadyNow - since <= ctx.options.deadline) return
    giveUp(state, state.oldest, ctx)
  }
}

function giveUp(state: Traffic, id: number, ctx: Ctx): void {
  if (state.open[id] === undefined) return
  delete state.open[id]
  state.failed++
  state.answeredInARow = 0
  ctx.measure('success', 0, '%')
}
