import { type Micros, seconds } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Context, NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import * as is from '../../options/checks.ts'
import { type HeartbeatBug, heartbeatBugs, selectHeartbeatRules } from './heartbeat-bugs.ts'
import { addInterval, distributionOf, firstIntervals, type Intervals } from './intervals.ts'
import type { Standing } from './news.ts'
import { phi } from './phi.ts'
import type { Verdict } from './state.ts'

/** How a member that sends heartbeats is set up, and when it gives others up; all of it optional. */
export interface HeartbeatOptions {
  /** How often a member sends a heartbeat to all others, µs; 1 s unless told. */
  readonly period?: Micros
  /** How often it looks who is silent, µs; every period unless told. */
  readonly lookEvery?: Micros
  /** After how long a silence it takes a member for faulty, µs; 5 periods unless told. */
  readonly timeout?: Micros
  /** The level of phi from which on it does so, in the place of `timeout`; 8 is usual. */
  readonly threshold?: number
  /** How many intervals phi looks at; 100 unless told. */
  readonly window?: number
  /** What the intervals are taken to deviate at least, µs; a tenth of a period unless told. */
  readonly deviationMin?: Micros
  /** A node that is to hear of whom this one takes for faulty, such as a `detectorTrial`. */
  readonly reportTo?: NodeId
  /** A planted bug, by its name in `heartbeatBugs`. */
  readonly bug?: HeartbeatBug
}

/** A member that hears the heartbeats of all others. */
export interface Heartbeats {
  /** Whoever is missing is alive. */
  opinions: Record<NodeId, { readonly standing: Standing }>
  heard: Record<NodeId, { last: Micros; intervals: Intervals }>
  /** When it is to look next, and since when it has never been late to: before, it may have slept through heartbeats. */
  looksAt: Micros
  awakeSince: Micros
}

type Ctx = Context<{ readonly type: 'heartbeat' } | Verdict, HeartbeatOptions, 'beat' | 'look'>

const definition = defineNode<
  Heartbeats,
  { readonly type: 'heartbeat' } | Verdict,
  HeartbeatOptions,
  'beat' | 'look'
>('heartbeats', {
  initial: () => ({ opinions: {}, heard: {}, looksAt: 0, awakeSince: 0 }),
  boot(state, ctx) {
    const { period = seconds(1) } = ctx.options
    state.awakeSince = ctx.steadyNow
    for (const peer of ctx.peers)
      state.heard[peer] = { last: ctx.steadyNow, intervals: firstIntervals(period) }
    ctx.after([0, period], 'beat')
    lookLater(state, ctx)
  },
  on: {
    heartbeat(state, _message, ctx) {
      const { period = seconds(1), window = 100 } = ctx.options
      const known = state.heard[ctx.from]
      if (known === undefined) {
        state.heard[ctx.from] = { last: ctx.steadyNow, intervals: firstIntervals(period) }
        return
      }
      // The silence of who was away is no interval between heartbeats.
      if (state.opinions[ctx.from] === undefined)
        addInterval(known.intervals, ctx.steadyNow - known.last - period, window)
      else delete state.opinions[ctx.from]
      known.last = ctx.steadyNow
    },
    verdict() {},
  },
  timeout: {
    beat(_state, ctx) {
      ctx.after(ctx.options.period ?? seconds(1), 'beat')
      ctx.broadcast({ type: 'heartbeat' })
    },
    look(state, ctx) {
      const late = ctx.steadyNow - state.looksAt
      if (selectHeartbeatRules(ctx.options.bug).hasSlept(late, lookEvery(ctx)))
        state.awakeSince = ctx.steadyNow
      lookLater(state, ctx)
      for (const member of Object.keys(state.heard))
        if (state.opinions[member] === undefined && isSilent(member, state, ctx)) {
          state.opinions[member] = { standing: 'faulty' }
          ctx.note('a member is silent')
          if (ctx.options.reportTo !== undefined)
            ctx.send(ctx.options.reportTo, { type: 'verdict', member, standing: 'faulty' })
        }
    },
  },
  steady: ['beat', 'look'],
})

const checkOptions = is.options<HeartbeatOptions>({
  period: is.time(),
  lookEvery: is.time(),
  timeout: is.time(),
  threshold: is.satisfying<number>(
    'a level of phi above 0, such as 8',
    (given) => typeof given === 'number' && given > 0,
  ),
  window: is.integer(undefined, 2),
  deviationMin: is.time(),
  reportTo: is.name(),
  bug: is.oneOf(Object.keys(heartbeatBugs)),
})

/**
 * A member of a group in which everybody sends heartbeats to everybody. It detects failures by a
 * timeout, or by comparing a silence with earlier intervals: phi accrual (Hayashibara et al. 2004).
 */
export const heartbeats = configured(definition, (options: HeartbeatOptions) => {
  const { threshold, timeout } = checkOptions(options, 'heartbeats()')
  is.ensure(
    threshold === undefined || timeout === undefined,
    `Expected heartbeats({ threshold }) without a timeout, got ${threshold} and ${timeout}. Leave one out.`,
  )
  return options
})

/** How sure a member is at a moment of its steady clock that another one is faulty, for whoever sets a threshold of its own. */
export function phiOf(
  state: Heartbeats,
  member: NodeId,
  steadyNow: Micros,
  options?: HeartbeatOptions,
): number {
  return computePhi(state, member, steadyNow, checkOptions(options, 'phiOf()'))
}

function computePhi(
  { heard, awakeSince }: Heartbeats,
  member: NodeId,
  steadyNow: Micros,
  { period = seconds(1), deviationMin = Math.ceil(period / 10) }: HeartbeatOptions,
): number {
  const known = heard[member]
  if (known === undefined) return 0
  const { mean, deviation } = distributionOf(known.intervals, period)
  return phi(steadyNow - Math.max(known.last, awakeSince), mean, Math.max(deviation, deviationMin))
}

function isSilent(member: NodeId, state: Heartbeats, ctx: Ctx): boolean {
  const { period = seconds(1), timeout = 5 * period, threshold } = ctx.options
  if (threshold !== undefined) return computePhi(state, member, ctx.steadyNow, ctx.options) >= threshold
  return ctx.steadyNow - Math.max(state.heard[member]!.last, state.awakeSince) >= timeout
}

function lookLater(state: Heartbeats, ctx: Ctx): void {
  state.looksAt = ctx.steadyNow + lookEvery(ctx)
  ctx.after(lookEvery(ctx), 'look')
}

function lookEvery({ options }: Ctx): Micros {
  return options.lookEvery ?? options.period ?? seconds(1)
}
