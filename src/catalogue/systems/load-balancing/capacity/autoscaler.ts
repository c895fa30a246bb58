import { withBug } from '../../../../protocols/problems/planted-bug.ts'
import { startRequestIdRange } from '../../../../protocols/problems/request-ids.ts'
import { sum } from '../../../../simulator/data/collections.ts'
import { UsageError } from '../../../../simulator/kernel/errors.ts'
import { type Micros, minutes, seconds } from '../../../../simulator/kernel/time.ts'
import type { Context, NodeId } from '../../../../simulator/node/context.ts'
import { defineNode } from '../../../../simulator/node/define-node.ts'
import type { NodeFactory } from '../../../../simulator/node/definition.ts'
import { withParsedOptions } from '../../../../simulator/node/parsed-options.ts'
import * as is from '../../../../simulator/options/checks.ts'
import type { ServingMessage } from '../state.ts'
import { type AutoscalerBug, autoscalerBugs } from './bugs.ts'
import { recommendSize } from './recommendation.ts'
import { rules } from './rules.ts'

/** Options of `autoscaler`. Times are in µs and shares in parts per million. */
export interface AutoscalerOptions {
  /** The initial backends. */
  readonly servers: readonly NodeId[]
  /**
   * Backends that it may add. Declare them with `later()`, so that they are absent at the start.
   */
  readonly spare: readonly NodeId[]
  /** The balancers to notify of changes. */
  readonly balancers: readonly NodeId[]
  /**
   * Minimum number of servers.
   * @defaultValue 1
   */
  readonly min?: number
  /**
   * Target utilisation.
   * @defaultValue 60%
   */
  readonly target?: number
  /**
   * Allowed deviation, as a share of the target.
   * @defaultValue 10%
   */
  readonly tolerance?: number
  /**
   * Polling interval.
   * @defaultValue 15 s
   */
  readonly every?: Micros
  /**
   * How long fewer servers must have sufficed before it scales down.
   * @defaultValue 5 min
   */
  readonly stabilisation?: Micros
  /**
   * Start-up time of a server.
   * @defaultValue 30 s
   */
  readonly startUp?: Micros
  /** A planted bug, by its name in `autoscalerBugs`. */
  readonly bug?: AutoscalerBug
}

/** State of an autoscaler. */
export interface Autoscaler {
  readonly balancers: readonly NodeId[]
  /** Number of times the autoscaler has started; keeps round numbers unique across restarts. */
  boots: number
  /** The current polling round. */
  lastId: number
  fleet: Record<NodeId, 'spare' | 'starting' | 'serving' | 'draining'>
  /** How many are starting or serving. */
  size: number
  /** Incremented whenever the set of serving backends changes. */
  version: number
  removals: number
  /** Utilisations reported in this round, from 0 to 1. */
  utilisations: Record<NodeId, number>
  /**
   * Per balancer that has acknowledged the current version: the removed servers with requests still
   * in flight.
   */
  awaited: Record<NodeId, readonly NodeId[]>
  /**
   * The recommendations in the stabilisation window as a decreasing sequence, so the first is the
   * maximum.
   */
  recommendations: { at: Micros; size: number }[]
}

const parseOptions = is.settings({
  servers: is.names(),
  spare: is.names([]),
  balancers: is.names(),
  min: is.integer({ default: 1 }),
  target: is.perMillion({ default: 600_000, min: 10_000 }),
  tolerance: is.perMillion({ default: 100_000 }),
  every: is.time({ default: seconds(15), min: 10 }),
  stabilisation: is.time({ default: minutes(5), min: 0 }),
  startUp: is.time({ default: seconds(30), min: 0 }),
  bug: is.nullable(is.name()),
})

function resolveAutoscalerOptions(options: AutoscalerOptions) {
  const { bug, ...settings } = parseOptions(options, 'autoscaler')
  const { servers, spare, min, target, tolerance } = settings
  const all = is.names()([...servers, ...spare], 'autoscaler.servers with autoscaler.spare')
  if (min > all.length)
    throw new UsageError(
      `Expected autoscaler.min to be at most its ${all.length} servers, spare ones included, got ${min}.`,
    )
  if (target * (1 + tolerance / 1_000_000) >= 1_000_000)
    throw new UsageError(
      `Expected autoscaler.target with its tolerance to stay below 100 %, or it would never grow, got ${target / 10_000} % and ${tolerance / 10_000} %.`,
    )
  return { ...settings, rules: withBug(rules, autoscalerBugs, bug ?? undefined, 'autoscaler.bug') }
}

type Settings = ReturnType<typeof resolveAutoscalerOptions>
/** `ask` polls the servers' utilisation, and `decide` then resizes the fleet. */
type Timeout = 'ask' | 'decide'
type Ctx = Context<ServingMessage, Settings, Timeout>

/**
 * Adds and removes backends to keep their utilisation near a target. Each round it records the
 * metrics `servers` and `busy`.
 * @throws UsageError if the options are invalid.
 */
export const autoscaler: NodeFactory<Autoscaler, AutoscalerOptions> = withParsedOptions(
  defineNode<Autoscaler, ServingMessage, Settings, Timeout>('autoscaler', {
    initial: ({ servers, spare, balancers }) => ({
      balancers: [...balancers],
      boots: 0,
      lastId: 0,
      fleet: Object.fromEntries([
        ...servers.map((server) => [server, 'serving']),
        ...spare.map((server) => [server, 'spare']),
      ]),
      size: servers.length,
      version: 1,
      removals: 0,
      utilisations: {},
      awaited: {},
      recommendations: [],
    }),
    persistent: ['boots', 'fleet', 'size', 'version', 'removals'],
    // Timers that follow the monotonic clock.
    steady: ['ask', 'decide'],
    boot(state, ctx) {
      // Increments `boots`, and moves `lastId` past all ids of earlier incarnations.
      startRequestIdRange(state)
      // Unlike a message, `addNode` does not wait for the disk. After a crash, a server may thus be
      // running or about to start although the saved fleet still lists it as spare.
      if (state.boots > 1)
        for (const server of listServers(state, 'spare')) removeServer(server, ctx)
      // Recent recommendations were lost in the crash, so keep the current size for a full window.
      recordRecommendation(state, state.size, ctx)
      ctx.after(ctx.options.every, 'ask')
    },
    on: {
      usage(state, { round, utilisation }, ctx) {
        if (round === state.lastId) state.utilisations[ctx.from] = utilisation
      },
      scaled(state, { version, awaited }, ctx) {
        if (version !== state.version) return
        state.awaited[ctx.from] = awaited
        if (state.balancers.every((balancer) => balancer in state.awaited))
          removeDrained(state, ctx)
      },
    },
    timeout: {
      ask(state, ctx) {
        state.utilisations = {}
        ctx.broadcast({ type: 'getUsage', round: ++state.lastId }, [
          ...listServers(state, 'serving'),
          ...listServers(state, 'starting'),
          // Without spare servers, growth needs those that a dead balancer keeps from being removed.
          ...(listServers(state, 'spare').length === 0 ? listServers(state, 'draining') : []),
        ])
        ctx.after(Math.ceil(ctx.options.every / 10), 'decide')
        ctx.after(ctx.options.every, 'ask')
      },
      decide,
    },
  }),
  resolveAutoscalerOptions,
)

function decide(state: Autoscaler, ctx: Ctx): void {
  const { options } = ctx
  const serving = listServers(state, 'serving')
  const starting = listServers(state, 'starting')
  const reported = serving.flatMap((server) => state.utilisations[server] ?? [])
  const unknown = { silent: serving.length - reported.length, starting: starting.length }
  const recommended = Math.max(options.min, recommendSize(reported, unknown, options))
  const retainedCount = options.rules.sizeToKeep(
    recordRecommendation(state, recommended, ctx),
    recommended,
  )
  for (const server of starting)
    if (server in state.utilisations) setPhase(state, server, 'serving')
  for (const server of listServers(state, 'draining'))
    if (state.size < recommended && server in state.utilisations) {
      setPhase(state, server, 'serving')
      state.size++
      ctx.note('a draining server returns to service')
    }
  for (const server of listServers(state, 'spare').slice(
    0,
    Math.max(0, recommended - state.size),
  )) {
    state.fleet[server] = 'starting'
    state.size++
    ctx.note('a server is added')
  }
  // Repeated in every round, because `addNode` ignores a server whose removal is still pending, as
  // when both are decided at the end of a pause. A server that is already starting is unaffected.
  for (const server of listServers(state, 'starting')) ctx.addNode(server, options.startUp)
  // Drain unresponsive servers first.
  const isUnresponsive = (server: NodeId) => Number(!(server in state.utilisations))
  for (const server of serving
    .sort((a, b) => isUnresponsive(a) - isUnresponsive(b))
    .slice(retainedCount)) {
    setPhase(state, server, 'draining')
    state.size--
  }
  state.awaited = {}
  ctx.broadcast(
    { type: 'scaleTo', version: state.version, servers: listServers(state, 'serving') },
    options.balancers,
  )
  ctx.measure('servers', state.size)
  if (reported.length > 0) ctx.measure('busy', (100 * sum(reported)) / reported.length, '%')
}

/** Adds a recommendation to the window and returns the window's maximum. */
function recordRecommendation(
  state: Autoscaler,
  size: number,
  { steadyNow, options }: Ctx,
): number {
  const higher = state.recommendations.filter(
    (earlier) => earlier.size > size && steadyNow - earlier.at < options.stabilisation,
  )
  state.recommendations = [...higher, { at: steadyNow, size }]
  return state.recommendations[0]!.size
}

function removeDrained(state: Autoscaler, ctx: Ctx): void {
  const awaited = new Set(Object.values(state.awaited).flat())
  for (const server of listServers(state, 'draining')) {
    if (!ctx.options.rules.mayRemove(!awaited.has(server))) continue
    state.fleet[server] = 'spare'
    state.removals++
    removeServer(server, ctx)
    ctx.note('a server is removed')
  }
}

/** Stops a server or cancels its start. Has no effect on an absent one. */
function removeServer(server: NodeId, ctx: Ctx): void {
  // Keep the disk: the boot count keeps the next incarnation's request ids distinct.
  ctx.removeNode(server, { keepsDisk: true })
}

function setPhase(state: Autoscaler, server: NodeId, phase: 'serving' | 'draining'): void {
  state.fleet[server] = phase
  state.version++
}

function listServers({ fleet }: Autoscaler, phase: Autoscaler['fleet'][NodeId]): NodeId[] {
  return Object.keys(fleet).filter((server) => fleet[server] === phase)
}
