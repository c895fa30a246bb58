import { difference } from '../../../protocols/problems/node-lists.ts'
import { getFirstRequestNumber } from '../../../protocols/problems/request-ids.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { Context, NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import { selectRules } from './bugs.ts'
import type { DriverOrder, RangeReport, RangesMessage } from './messages.ts'
import { findRoute, forgetRoute, learnRoute, type Route } from './routes.ts'

/** A scripted driver action. It applies to the ranges that hold the given keys at that time. */
export type Step = { readonly at: Micros } & (
  | { readonly type: 'split'; readonly key: string }
  /** Merges the range of `key` into the adjacent range of `into`. */
  | { readonly type: 'merge'; readonly key: string; readonly into: string }
  | { readonly type: 'move'; readonly key: string; readonly members: readonly NodeId[] }
  /** Transfers the range's leadership. */
  | { readonly type: 'lead'; readonly key: string; readonly to: NodeId }
)

/** Options of `placementDriver`. */
export interface PlacementDriverOptions {
  /** The stores among which ranges are balanced. */
  readonly stores: readonly NodeId[]
  /**
   * How often it evaluates the leaders' reports, in µs.
   * @defaultValue 200 ms
   */
  readonly every?: Micros
  /**
   * Split a range that gets at least this many requests between two reports.
   * @defaultValue never
   */
  readonly splitFrom?: number
  /**
   * Merge two neighbours that together get at most this many requests between two reports.
   * @defaultValue never
   */
  readonly mergeUpTo?: number
  /**
   * Balance replicas and leaders across the stores.
   * @defaultValue false
   */
  readonly balances?: boolean
  /**
   * Number of random splits, merges, moves and leader transfers to order, one per `every`.
   * @defaultValue 0
   */
  readonly draws?: number
  /** Scripted actions, timed by the driver's clock. */
  readonly steps?: readonly Step[]
  /**
   * Whether to number moves. A range then logs each move that it begins, so that an earlier
   * order that arrives late cannot undo it.
   * @defaultValue false
   */
  readonly numbered?: boolean
  /** A deliberate bug to enable, by its name in `rangeBugs`. */
  readonly bug?: string
}

/**
 * State of a placement driver. Its routes come solely from reports, so losing them or being out of
 * date is harmless.
 */
export interface PlacementDriver {
  routes: Route[]
  /** By range, the last report of its leader. */
  reports: Record<string, ReceivedReport>
  /** The number of the latest move, if moves are numbered. Persistent. */
  lastMove: number | undefined
}

interface ReceivedReport extends Pick<RangeReport, 'keys' | 'requests' | 'silent'> {
  /** When this report and the previous one arrived, on the monotonic clock, if any order needs it. */
  readonly at?: Micros
  readonly previousAt?: Micros
  /** The number of later reports that had a lower configuration number than the route. */
  outdated?: number
}

/** A range is unavailable if it has missed another range's reporting interval by this much. */
const reportDelayMax = ms(500)

/**
 * A configuration number is a log index, which can decrease when the leader changes: the entry may
 * be overwritten, or the old leader may have counted from its snapshot. After this many outdated
 * reports in a row, the driver believes them instead of its route.
 */
const outdatedReportsMax = 10

/**
 * The timers: `look` evaluates the load reports, `draw` issues a random order, and `step` a
 * scripted one.
 */
type Ctx = Context<RangesMessage, PlacementDriverOptions, 'look' | 'draw' | 'step'>

const definition = defineNode<
  PlacementDriver,
  RangesMessage,
  PlacementDriverOptions,
  'look' | 'draw' | 'step'
>('placement-driver', {
  initial: () => ({ routes: [], reports: {}, lastMove: undefined }),
  persistent: ['lastMove'],
  boot(state, ctx) {
    const { steps = [], draws = 0, numbered } = ctx.options
    // If the disk was wiped, skip the numbers of earlier moves, which ranges would take for retries.
    if (numbered) state.lastMove ??= getFirstRequestNumber(ctx)
    for (const [index, { at }] of steps.entries())
      if (at >= ctx.now) ctx.after(at - ctx.now, 'step', String(index))
    if (draws > 0) ctx.after(getInterval(ctx), 'draw', String(draws))
    ctx.after(getInterval(ctx), 'look')
  },
  on: {
    report(state, { route, keys, requests, silent }, ctx) {
      const rules = selectRules(ctx.options.bug)
      if (!learnRoute(state.routes, route, rules)) {
        if (!state.routes.some(({ id, version }) => id === route.id && version === route.version))
          return
        const last = state.reports[route.id]!
        last.outdated = (last.outdated ?? 0) + 1
        if (last.outdated < outdatedReportsMax) return
        forgetRoute(state.routes, route.id)
        learnRoute(state.routes, route, rules)
      }
      const arrival = { at: ctx.steadyNow, previousAt: state.reports[route.id]?.at ?? 0 }
      state.reports[route.id] = {
        keys,
        requests,
        ...(silent && { silent }),
        ...(mayMergeOrBalance(ctx.options) && arrival),
      }
    },
    locate(state, { key }, ctx) {
      ctx.reply({ type: 'located', route: findRoute(state.routes, key) ?? null })
    },
  },
  timeout: {
    look(state, ctx) {
      ctx.after(getInterval(ctx), 'look')
      for (const order of generateLoadOrders(state, ctx.options)) sendOrder(state, order, ctx)
    },
    draw(state, ctx, remaining) {
      if (remaining !== '1') ctx.after(getInterval(ctx), 'draw', String(Number(remaining) - 1))
      sendOrder(state, createRandomOrder(state, ctx), ctx)
    },
    step(state, ctx, index) {
      sendOrder(state, stepToOrder(state, ctx.options.steps![Number(index)]!), ctx)
    },
  },
  steady: ['look', 'draw'],
})

const stepShape = { type: is.anything, at: is.time({ min: 0 }), key: is.string() }

const checkStep = is.variants<Step, 'type'>('type', {
  split: is.settings(stepShape),
  merge: is.settings({ ...stepShape, into: is.string() }),
  move: is.settings({ ...stepShape, members: is.names() }),
  lead: is.settings({ ...stepShape, to: is.name() }),
})

/**
 * A placement driver. It collects reports from range leaders, serves routes to clients, and orders
 * splits, merges and moves.
 */
export const placementDriver = withOptionChecks(
  definition,
  'placementDriver()',
  {
    stores: is.nameList(),
    every: is.time(),
    // `is.limit` also accepts `Infinity`.
    splitFrom: is.limit(is.integer({ min: 0 })),
    mergeUpTo: is.limit(is.signedInteger()),
    balances: is.boolean(),
    draws: is.size({ min: 0 }),
    steps: is.list(checkStep),
    numbered: is.boolean(),
    bug: (bug) => selectRules(bug as string),
  },
  ['stores'],
)

const getInterval = ({ options }: Ctx): Micros => options.every ?? ms(200)

function mayMergeOrBalance({
  mergeUpTo,
  balances,
  draws,
  steps = [],
}: PlacementDriverOptions): boolean {
  return (
    mergeUpTo !== undefined || !!balances || !!draws || steps.some(({ type }) => type === 'merge')
  )
}

/** The routes of the ranges whose leaders still report. */
function listAvailableRoutes({ routes, reports }: PlacementDriver): Route[] {
  const latest = Math.max(...routes.map(({ id }) => reports[id]!.previousAt ?? 0))
  return routes.filter(({ id }) => (reports[id]!.at ?? 0) >= latest - reportDelayMax)
}

function sendOrder(state: PlacementDriver, order: DriverOrder | null, ctx: Ctx): void {
  if (order === null) return
  const leader = state.routes.find(({ id }) => id === order.range)?.leader
  if (!leader) return
  // A merge freezes its source until the target responds.
  if (order.type === 'merge' && !listAvailableRoutes(state).some(({ id }) => id === order.into))
    return
  if (order.type === 'move' && ctx.options.numbered) {
    state.lastMove = (state.lastMove ?? 0) + 1
    ctx.send(leader, { ...order, sequence: state.lastMove })
  } else ctx.send(leader, order)
}

function createMergeOrder(route: Route, target: Route): DriverOrder {
  const { id: range, version } = route
  return { type: 'merge', range, version, into: target.id, intoVersion: target.version }
}

function stepToOrder({ routes }: PlacementDriver, step: Step): DriverOrder | null {
  const route = findRoute(routes, step.key)
  if (route === undefined) return null
  const rangeRef = { range: route.id, version: route.version }
  if (step.type === 'split') return { type: 'split', ...rangeRef }
  if (step.type === 'move') return { type: 'move', ...rangeRef, members: step.members }
  if (step.type === 'lead') return { type: 'lead', ...rangeRef, to: step.to }
  const target = findRoute(routes, step.into)
  return target === undefined || target === route ? null : createMergeOrder(route, target)
}

function createRandomOrder(
  { routes }: PlacementDriver,
  { random, options }: Ctx,
): DriverOrder | null {
  if (routes.length === 0) return null
  const index = random.int(0, routes.length - 1)
  const route = routes[index]!
  const rangeRef = { range: route.id, version: route.version }
  const kind = random.int(1, 4)
  if (kind === 1) return { type: 'split', ...rangeRef }
  if (kind === 2) return { type: 'lead', ...rangeRef, to: random.pick(route.members) }
  if (kind === 3)
    return {
      type: 'move',
      ...rangeRef,
      members: random.sample(options.stores, route.members.length),
    }
  const neighbour = routes[index + 1] ?? routes[index - 1]
  return neighbour === undefined ? null : createMergeOrder(route, neighbour)
}

function* generateLoadOrders(
  driver: PlacementDriver,
  options: PlacementDriverOptions,
): Generator<DriverOrder> {
  const { splitFrom = Infinity, mergeUpTo = -1, balances = false } = options
  const { routes, reports } = driver
  const requestCount = ({ id }: Route) => reports[id]?.requests ?? 0
  for (const route of routes)
    if (requestCount(route) >= splitFrom && (reports[route.id]?.keys ?? 0) > 1)
      yield { type: 'split', range: route.id, version: route.version }
  const available = listAvailableRoutes(driver)
  const mergeableIndex = routes.findIndex((route, index) => {
    const next = routes[index + 1]!
    const areAvailable = available.includes(route) && available.includes(next)
    return areAvailable && requestCount(route) + requestCount(next) <= mergeUpTo
  })
  if (mergeableIndex >= 0)
    yield createMergeOrder(routes[mergeableIndex + 1]!, routes[mergeableIndex]!)
  if (!balances) return
  // A dead store leads no range, so it would otherwise attract every transfer.
  const silent = available.flatMap(({ id }) => reports[id]!.silent ?? [])
  const move = findBalancingOrder(available, difference(options.stores, silent))
  if (move !== null) yield move
}

/** One step towards equal replica counts per store, and after that towards equal leader counts. */
function findBalancingOrder(
  routes: readonly Route[],
  stores: readonly NodeId[],
): DriverOrder | null {
  const findImbalance = (isOnStore: (route: Route, store: NodeId) => boolean) => {
    const counts = stores.map((store) => routes.filter((route) => isOnStore(route, store)).length)
    const [most, least] = [Math.max(...counts), Math.min(...counts)]
    return most - least < 2
      ? null
      : { from: stores[counts.indexOf(most)]!, to: stores[counts.indexOf(least)]! }
  }
  const replicas = findImbalance(({ members }, store) => members.includes(store))
  if (replicas !== null) {
    const { from, to } = replicas
    const route = routes.find(({ members }) => members.includes(from) && !members.includes(to))!
    const members = route.members.map((member) => (member === from ? to : member))
    return { type: 'move', range: route.id, version: route.version, members }
  }
  const leaders = findImbalance(({ leader }, store) => leader === store)
  if (leaders === null) return null
  const { from, to } = leaders
  const route = routes.find(({ leader, members }) => leader === from && members.includes(to))
  return route === undefined ? null : { type: 'lead', range: route.id, version: route.version, to }
}
