import { type Micros, ms } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Context, NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import * as is from '../../options/checks.ts'
import { selectRules } from './bugs.ts'
import type { Order, RangeReport, RangesMessage, RouteRequest } from './messages.ts'
import { learnRoute, type Route, routeOf } from './routes.ts'

/** An order of the driver that is planned; the ranges are those that have some keys then. */
export type Step = { readonly at: Micros } & (
  | { readonly type: 'split'; readonly key: string }
  /** Merges the range of a key into that of another, next to it. */
  | { readonly type: 'merge'; readonly key: string; readonly into: string }
  | { readonly type: 'move'; readonly key: string; readonly members: readonly NodeId[] }
  | { readonly type: 'lead'; readonly key: string; readonly to: NodeId }
)

/** When a placement driver splits, merges and moves ranges. */
export interface PlacementDriverOptions {
  /** The stores among which ranges are balanced. */
  readonly stores: readonly NodeId[]
  /** How often it looks at what leaders have reported, µs; 200 ms unless told. */
  readonly every?: Micros
  /** From how many requests between two reports a range is split; never unless told. */
  readonly splitFrom?: number
  /** Up to how many requests two neighbours have between two reports if they are merged; never unless told. */
  readonly mergeUpTo?: number
  /** Whether it moves replicas and leaders from stores that have more to those that have less; false unless told. */
  readonly balances?: boolean
  /** How many orders to draw over the first half of the run; none unless told. */
  readonly draws?: number
  /** What it orders when, by its clock. */
  readonly steps?: readonly Step[]
  /** A planted bug, by its name in `rangeBugs`. */
  readonly bug?: string
}

/** What the driver knows of ranges: by hearsay alone, so that it may forget all and be wrong without harm. */
export interface PlacementDriver {
  routes: Route[]
  /** By range, the last report of its leader. */
  reports: Record<string, Pick<RangeReport, 'keys' | 'requests'>>
}

type Ctx = Context<RangesMessage, PlacementDriverOptions, 'look' | 'draw' | 'step'>

const definition = defineNode<
  PlacementDriver,
  RangesMessage,
  PlacementDriverOptions,
  'look' | 'draw' | 'step'
>('placement-driver', {
  initial: () => ({ routes: [], reports: {} }),
  boot(_state, ctx) {
    const { steps = [], draws = 0 } = ctx.options
    for (const [place, { at }] of steps.entries())
      if (at >= ctx.now) ctx.after(at - ctx.now, 'step', String(place))
    if (draws > 0) ctx.after(everyOf(ctx), 'draw', String(draws))
    ctx.after(everyOf(ctx), 'look')
  },
  on: {
    report(state, { route, keys, requests }, ctx) {
      if (!learnRoute(state.routes, route, selectRules(ctx.options.bug))) return
      state.reports[route.id] = { keys, requests }
    },
    locate(state, { key }: RouteRequest, ctx) {
      ctx.reply({ type: 'located', route: routeOf(state.routes, key) ?? null })
    },
  },
  timeout: {
    look(state, ctx) {
      ctx.after(everyOf(ctx), 'look')
      for (const order of ordersByLoad(state, ctx.options)) give(state, order, ctx)
    },
    draw(state, ctx, left) {
      if (left !== '1') ctx.after(everyOf(ctx), 'draw', String(Number(left) - 1))
      const order = drawn(state, ctx)
      if (order !== null) give(state, order, ctx)
    },
    step(state, ctx, place) {
      const order = orderFor(state, ctx.options.steps![Number(place)]!)
      if (order !== null) give(state, order, ctx)
    },
  },
})

const stepShape = { type: is.anything, at: is.time(undefined, 0), key: is.string() }

const checkStep = is.variants<Step, 'type'>('type', {
  split: is.settings(stepShape),
  merge: is.settings({ ...stepShape, into: is.string() }),
  move: is.settings({ ...stepShape, members: is.names() }),
  lead: is.settings({ ...stepShape, to: is.name() }),
})

const checkOptions = is.options<PlacementDriverOptions>(
  {
    stores: is.list(is.name(), { min: 1 }),
    every: is.time(),
    splitFrom: is.limit(is.integer(undefined, 0)),
    mergeUpTo: is.limit(is.signedInteger()),
    balances: is.boolean(),
    draws: is.integer(undefined, 0),
    steps: is.list(checkStep),
    bug: (bug) => selectRules(bug as string),
  },
  ['stores'],
)

/** A placement driver: it hears of ranges from their leaders, tells clients where they are, and has them split, merge and move. */
export const placementDriver = configured(definition, (options: PlacementDriverOptions) =>
  checkOptions(options, 'placementDriver()'),
)

const everyOf = ({ options }: Ctx): Micros => options.every ?? ms(200)

function give({ routes }: PlacementDriver, order: Order, ctx: Ctx): void {
  const leader = routes.find(({ id }) => id === order.range)?.leader
  if (leader) ctx.send(leader, order)
}

function mergeInto(route: Route, target: Route): Order {
  const { id: range, version } = route
  return { type: 'merge', range, version, into: target.id, intoVersion: target.version }
}

function orderFor({ routes }: PlacementDriver, step: Step): Order | null {
  const route = routeOf(routes, step.key)
  if (route === undefined) return null
  const known = { range: route.id, version: route.version }
  if (step.type === 'split') return { type: 'split', ...known }
  if (step.type === 'move') return { type: 'move', ...known, members: step.members }
  if (step.type === 'lead') return { type: 'lead', ...known, to: step.to }
  const target = routeOf(routes, step.into)
  return target === undefined || target === route ? null : mergeInto(route, target)
}

function drawn({ routes }: PlacementDriver, { random, options }: Ctx): Order | null {
  if (routes.length === 0) return null
  const place = random.int(0, routes.length - 1)
  const route = routes[place]!
  const known = { range: route.id, version: route.version }
  const kind = random.int(1, 4)
  if (kind === 1) return { type: 'split', ...known }
  if (kind === 2) return { type: 'lead', ...known, to: random.pick(route.members) }
  if (kind === 3)
    return { type: 'move', ...known, members: random.sample(options.stores, route.members.length) }
  const neighbour = routes[place + 1] ?? routes[place - 1]
  return neighbour === undefined ? null : mergeInto(route, neighbour)
}

function* ordersByLoad(driver: PlacementDriver, options: PlacementDriverOptions): Generator<Order> {
  const { splitFrom = Number.POSITIVE_INFINITY, mergeUpTo = -1, balances = false } = options
  const { routes, reports } = driver
  const requestsOf = ({ id }: Route) => reports[id]?.requests ?? 0
  for (const route of routes)
    if (requestsOf(route) >= splitFrom && (reports[route.id]?.keys ?? 0) > 1)
      yield { type: 'split', range: route.id, version: route.version }
  const quiet = routes.findIndex((route, place) => {
    const next = routes[place + 1]
    return next !== undefined && requestsOf(route) + requestsOf(next) <= mergeUpTo
  })
  if (quiet >= 0) yield mergeInto(routes[quiet + 1]!, routes[quiet]!)
  const move = balances ? balancing(routes, options.stores) : null
  if (move !== null) yield move
}

/** One step towards stores that have as many replicas each, and then as many leaders. */
function balancing(routes: readonly Route[], stores: readonly NodeId[]): Order | null {
  const count = (isThere: (route: Route, store: NodeId) => boolean) => {
    const counts = stores.map((store) => routes.filter((route) => isThere(route, store)).length)
    const [most, least] = [Math.max(...counts), Math.min(...counts)]
    return most - least < 2 ? null : [stores[counts.indexOf(most)]!, stores[counts.indexOf(least)]!]
  }
  const replicas = count(({ members }, store) => members.includes(store))
  if (replicas !== null) {
    const [from, to] = replicas as [NodeId, NodeId]
    const route = routes.find(({ members }) => members.includes(from) && !members.includes(to))!
    const members = route.members.map((member) => (member === from ? to : member))
    return { type: 'move', range: route.id, version: route.version, members }
  }
  const leaders = count(({ leader }, store) => leader === store)
  if (leaders === null) return null
  const [from, to] = leaders as [NodeId, NodeId]
  const route = routes.find(({ leader, members }) => leader === from && members.includes(to))
  return route === undefined ? null : { type: 'lead', range: route.id, version: route.version, to }
}
