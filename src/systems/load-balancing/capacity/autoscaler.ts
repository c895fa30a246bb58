import { UsageError } from '../../../kernel/errors.ts'
import { type Micros, minutes, seconds } from '../../../kernel/time.ts'
import { configured } from '../../../node/configured.ts'
import type { Context, NodeId } from '../../../node/context.ts'
import { defineNode } from '../../../node/define-node.ts'
import type { NodeFactory } from '../../../node/definition.ts'
import * as is from '../../../options/checks.ts'
import { withBug } from '../../../problems/planted-bug.ts'
import { beginLife } from '../../../problems/request-ids.ts'
import type { ServingMessage } from '../messages.ts'
import { type AutoscalerBug, autoscalerBugs } from './bugs.ts'
import { recommend } from './recommendation.ts'
import { rules } from './rules.ts'

/** How an autoscaler is set up. Times are µs, shares millionths. */
export interface AutoscalerOptions {
  /** The backends that are there at first. */
  readonly servers: readonly NodeId[]
  /** Those that it may add, declared with `later`. */
  readonly spare: readonly NodeId[]
  /** Who is told which servers there are. */
  readonly balancers: readonly NodeId[]
  /** The fewest servers; 1 unless told. */
  readonly min?: number
  /** How busy servers are to be; 60 % unless told. */
  readonly target?: number
  /** By which share of the target they may miss it; 10 % unless told. */
  readonly tolerance?: number
  /** How often it looks; 15 s unless told. */
  readonly every?: Micros
  /** For how long fewer servers must have been enough before it shrinks; 5 min unless told. */
  readonly stabilisation?: Micros
  /** How long a server takes to start; 30 s unless told. */
  readonly startUp?: Micros
  /** A planted bug, by its name in `autoscalerBugs`. */
  readonly bug?: AutoscalerBug
}

/** An autoscaler with its fleet. */
export interface Autoscaler {
  readonly balancers: readonly NodeId[]
  boots: number
  /** The current round of questions. */
  lastId: number
  fleet: Record<NodeId, 'spare' | 'starting' | 'serving' | 'draining'>
  /** How many are starting or serving. */
  size: number
  /** Counts the changes of who serves. */
  version: number
  removals: number
  /** What servers have said in this round, from 0 to 1. */
  utilisations: Record<NodeId, number>
  /** Of the balancers that go by the current version: which former servers they wait for. */
  awaited: Record<NodeId, readonly NodeId[]>
  /** Those of the stabilisation window that no later one has reached: the first is the highest. */
  recommendations: { at: Micros; size: number }[]
}

const checked = is.settings({
  servers: is.names(),
  spare: is.names([]),
  balancers: is.names(),
  min: is.integer(1),
  target: is.perMillion(600_000, 10_000),
  tolerance: is.perMillion(100_000),
  every: is.time(seconds(15), 10),
  stabilisation: is.time(minutes(5), 0),
  startUp: is.time(seconds(30), 0),
  bug: is.nullable(is.name()),
})

function resolveAutoscalerOptions(options: AutoscalerOptions) {
  const { bug, ...settings } = checked(options, 'autoscaler')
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
type Timeout = 'ask' | 'decide'
type Ctx = Context<ServingMessage, Settings, Timeout>

/**
 * Adds and removes backends to keep their utilisation near a target. Each round it measures `servers` and how `busy` they are.
 * @throws UsageError for options that make no sense.
 */
export const autoscaler: NodeFactory<Autoscaler, AutoscalerOptions> = configured(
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
    steady: ['ask', 'decide'],
    boot(state, ctx) {
      beginLife(state)
      // It has forgotten what was needed lately, and so keeps what it has for a whole window.
      remember(state, state.size, ctx)
      ctx.after(ctx.options.every, 'ask')
    },
    on: {
      usage(state, { round, utilisation }, ctx) {
        if (round === state.lastId) state.utilisations[ctx.from] = utilisation
      },
      scaled(state, { version, awaited }, ctx) {
        if (version !== state.version) return
        state.awaited[ctx.from] = awaited
        if (state.balancers.every((balancer) => balancer in state.awaited)) removeDrained(state, ctx)
      },
    },
    timeout: {
      ask(state, ctx) {
        state.utilisations = {}
        ctx.broadcast({ type: 'getUsage', round: ++state.lastId }, [
          ...those(state, 'serving'),
          ...those(state, 'starting'),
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
  const [serving, starting] = [those(state, 'serving'), those(state, 'starting')]
  const known = serving.flatMap((server) => state.utilisations[server] ?? [])
  const unknown = { silent: serving.length - known.length, starting: starting.length }
  const wanted = Math.max(options.min, recommend(known, unknown, options))
  const kept = options.rules.sizeToKeep(remember(state, wanted, ctx), wanted)
  for (const server of starting) if (server in state.utilisations) move(state, server, 'serving')
  for (const server of those(state, 'spare').slice(0, Math.max(0, wanted - state.size))) {
    state.fleet[server] = 'starting'
    state.size++
    ctx.addNode(server, options.startUp)
    ctx.note('a server is added')
  }
  // Silent servers are the first to go.
  const isSilent = (server: NodeId) => Number(!(server in state.utilisations))
  for (const server of serving.sort((a, b) => isSilent(a) - isSilent(b)).slice(kept)) {
    move(state, server, 'draining')
    state.size--
  }
  state.awaited = {}
  ctx.broadcast(
    { type: 'scaleTo', version: state.version, servers: those(state, 'serving') },
    options.balancers,
  )
  ctx.measure('servers', state.size)
  if (known.length > 0) ctx.measure('busy', (100 * known.reduce((sum, one) => sum + one)) / known.length, '%')
}

/** Adds a recommendation to the window; the highest in it. */
function remember(state: Autoscaler, size: number, { steadyNow, options }: Ctx): number {
  const higher = state.recommendations.filter(
    (earlier) => earlier.size > size && steadyNow - earlier.at < options.stabilisation,
  )
  state.recommendations = [...higher, { at: steadyNow, size }]
  return state.recommendations[0]!.size
}

function removeDrained(state: Autoscaler, ctx: Ctx): void {
  const awaited = new Set(Object.values(state.awaited).flat())
  for (const server of those(state, 'draining')) {
    if (!ctx.options.rules.mayRemove(!awaited.has(server))) continue
    state.fleet[server] = 'spare'
    state.removals++
    // Its count of boots keeps the ids of its next life apart from those of this one.
    ctx.removeNode(server, { keepsDisk: true })
    ctx.note('a server is removed')
  }
}

function move(state: Autoscaler, server: NodeId, phase: 'serving' | 'draining'): void {
  state.fleet[server] = phase
  state.version++
}

function those({ fleet }: Autoscaler, phase: Autoscaler['fleet'][NodeId]): NodeId[] {
  return Object.keys(fleet).filter((server) => fleet[server] === phase)
}
