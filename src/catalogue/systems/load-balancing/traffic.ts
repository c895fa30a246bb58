import { startRequestIdRange } from '../../../protocols/problems/request-ids.ts'
import { createKeyChooser, type KeyOptions } from '../../../protocols/problems/workloads/keys.ts'
import { type Micros, seconds } from '../../../simulator/kernel/time.ts'
import { type Arrivals, checkArrivals } from '../../../simulator/node/arrivals.ts'
import type { Context, NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import type { NodeFactory } from '../../../simulator/node/definition.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { ServingMessage } from './state.ts'

/** Options of `traffic`. */
export interface TrafficOptions extends KeyOptions {
  /** Balancers or backends; each request goes to one of them at random. */
  readonly to: readonly NodeId[]
  /** The arrival process, such as `poisson(100)`. */
  readonly arrivals: Arrivals
  /**
   * Number of keys: at most 2³², or 100 million with a `skew`.
   * @defaultValue 100
   */
  readonly keys?: number
  /**
   * A request fails if it is not answered within this time, in µs.
   * @defaultValue 3 s
   */
  readonly deadline?: Micros
}

/** State of a traffic source. */
export interface Traffic {
  /** Number of times the node has started; keeps request ids unique across restarts. */
  boots: number
  lastId: number
  /** Send times of pending requests, by id. No id is below `oldest`. */
  open: Record<number, Micros>
  oldest: number
  sent: number
  answered: number
  failed: number
  answeredInARow: number
  answeredThisSecond: number
}

const parseOptions = is.settings({
  to: is.names(),
  arrivals: checkArrivals(),
  deadline: is.time({ default: seconds(3) }),
  keys: is.integer({ default: 100 }),
  skew: is.oneOf([0, 1, 2], 0),
})

function resolveTrafficOptions(options: TrafficOptions) {
  const settings = parseOptions(options, 'traffic')
  return { ...settings, drawKey: createKeyChooser(settings) }
}

type Settings = ReturnType<typeof resolveTrafficOptions>
/** `arrival` sends a request; `second` expires requests and records the last second's goodput. */
type Timeout = 'arrival' | 'second'
type Ctx = Context<ServingMessage, Settings, Timeout>

/**
 * An open-loop traffic source. It records the metrics `latency` (of timely responses), `success`
 * (100 or 0 per request) and `goodput` (timely responses per second).
 */
export const traffic: NodeFactory<Traffic, TrafficOptions> = withParsedOptions(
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
    // Timers that follow the monotonic clock.
    steady: ['arrival', 'second'],
    boot(state, ctx) {
      // Increments `boots`, and moves `lastId` past all ids of earlier incarnations.
      startRequestIdRange(state)
      state.oldest = state.lastId
      ctx.after(ctx.options.arrivals, 'arrival')
      ctx.after(seconds(1), 'second')
    },
    on: {
      response(state, { id }, ctx) {
        expireRequests(state, ctx)
        const sentAt = state.open[id]
        if (sentAt === undefined) return
        delete state.open[id]
        state.answered++
        state.answeredInARow++
        state.answeredThisSecond++
        ctx.measure('latency', ctx.steadyNow - sentAt, 'µs')
        ctx.measure('success', 100, '%')
      },
      reject: (state, { id }, ctx) => failRequest(state, id, ctx),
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
        expireRequests(state, ctx)
        ctx.measure('goodput', state.answeredThisSecond, '/s')
        state.answeredThisSecond = 0
        ctx.after(seconds(1), 'second')
      },
    },
  }),
  resolveTrafficOptions,
)

/** Deadlines expire in id order, so requests need no individual timers. */
function expireRequests(state: Traffic, ctx: Ctx): void {
  for (; state.oldest <= state.lastId; state.oldest++) {
    const sentAt = state.open[state.oldest]
    if (sentAt !== undefined && ctx.steadyNow - sentAt <= ctx.options.deadline) return
    failRequest(state, state.oldest, ctx)
  }
}

function failRequest(state: Traffic, id: number, ctx: Ctx): void {
  if (state.open[id] === undefined) return
  delete state.open[id]
  state.failed++
  state.answeredInARow = 0
  ctx.measure('success', 0, '%')
}
