import type { KeyValueInput } from '../../checkers/models/key-value.ts'
import type { Property } from '../../checkers/property.ts'
import { type Micros, ms } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { NodeId, ProgramContext, Wait } from '../../node/context.ts'
import { defineProgram } from '../../node/define-node.ts'
import * as is from '../../options/checks.ts'
import { type ClientProgress, everyOperationOf } from '../../workloads/client-progress.ts'
import { keyValueWorkload } from '../../workloads/mixes.ts'
import { type PaceOptions, paceShape, pauseDrawer } from '../../workloads/pace.ts'
import type { Workload } from '../../workloads/workload.ts'
import { checkWorkload } from '../../workloads/workload.ts'
import { selectRules } from './bugs.ts'
import type { DataInput } from './data.ts'
import type { RangeResponse, RangesMessage } from './messages.ts'
import { forgetRoute, learnRoute, type Route, routeOf } from './routes.ts'

/** How a client finds the ranges of its keys. */
export interface RoutingOptions {
  /** Whom to ask where keys are. */
  readonly driver: NodeId
  /** How long to wait for an answer, µs; 300 ms unless told. */
  readonly timeout?: Micros
  /** A planted bug, by its name in `rangeBugs`. */
  readonly bug?: string
}

export interface RangeClientOptions extends RoutingOptions, PaceOptions {
  /** What to ask for; `keyValueWorkload()` unless told. */
  readonly workload?: Workload<KeyValueInput>
  /** How many operations; 10 unless told. */
  readonly operations?: number
}

/** What a client knows of ranges: it asks the driver only where that fails. */
export interface Router extends ClientProgress {
  routes: Route[]
  /** The number of its latest request, which a retry keeps. */
  sequence: number
}

export const newRouter = (driver: NodeId): Router => ({
  favourite: driver,
  over: 0,
  planned: 0,
  routes: [],
  sequence: 0,
})

export type RoutingCtx<Options extends RoutingOptions = RoutingOptions> = ProgramContext<
  RangesMessage,
  Options
>

/** Does something with a key, wherever that is by now. */
export function* perform(state: Router, ctx: RoutingCtx, input: DataInput): Wait<unknown> {
  const { driver, timeout = ms(300) } = ctx.options
  const rules = selectRules(ctx.options.bug)
  const sequence = ++state.sequence
  for (;;) {
    const route = routeOf(state.routes, input.key)
    if (route === undefined) {
      state.favourite = driver
      const answer = yield* ctx.call(driver, { type: 'locate', key: input.key }, timeout)
      const found = answer?.type === 'located' ? answer.route : null
      if (found === null || !learnRoute(state.routes, found, rules)) yield* ctx.sleep(ms(20))
      continue
    }
    state.favourite = route.leader ?? route.members[0]!
    const { id: range, version } = route
    const request = { type: 'client', range, version, sequence, input } as const
    const answer = (yield* ctx.call(state.favourite, request, timeout)) as RangeResponse | null
    if (answer?.type === 'done') return answer.output
    yield* rerouted(state, route, answer, ctx)
  }
}

/** Makes the best of an answer that is none. */
function* rerouted(state: Router, route: Route, answer: RangeResponse | null, ctx: RoutingCtx): Wait<void> {
  if (answer?.type === 'epochNotMatch') {
    ctx.note('a client learns that its route is old')
    forgetRoute(state.routes, route.id)
    const { current } = answer
    // Where it is merged, or not the key's any more, the driver has to tell.
    if (current.version > route.version)
      learnRoute(state.routes, { ...route, ...current }, selectRules(ctx.options.bug))
    yield* ctx.sleep(ms(5))
    return
  }
  const hint = answer?.type === 'notLeader' ? answer.leader : null
  const at = route.members.indexOf(state.favourite)
  const next = hint ?? route.members[at + 1]
  forgetRoute(state.routes, route.id)
  // Once all have been asked, it may have moved.
  if (next !== undefined && next !== state.favourite) state.routes.push({ ...route, leader: next })
  if (hint === null) yield* ctx.sleep(ms(10))
}

const definition = defineProgram<Router, RangesMessage, RangeClientOptions>('range-client', {
  client: true,
  initial: ({ driver }) => newRouter(driver),
  operations(options, random, { self }) {
    const { workload = keyValueWorkload(), operations = 10 } = options
    const pause = pauseDrawer(options)
    return Array.from({ length: operations }, (_, place) => ({
      after: pause(random),
      input: workload.next(random, self, place + 1),
    }))
  },
  *run(state, ctx) {
    const operations = ctx.operations as readonly { after: Micros; input: KeyValueInput & { key: string } }[]
    state.planned = operations.length
    for (const { after, input } of operations) {
      yield* ctx.sleep(after)
      const operation = ctx.invoke(input)
      ctx.complete(operation, yield* perform(state, ctx, input))
      state.over++
    }
  },
})

const checkOptions = is.options<RangeClientOptions>(
  {
    workload: checkWorkload,
    driver: is.name(),
    operations: is.integer(undefined, 0),
    timeout: is.time(),
    ...paceShape,
    bug: (bug) => selectRules(bug as string),
  },
  ['driver'],
)

/** Reads and writes keys that lie in ranges, and finds these by routes that may be out of date. */
export const rangeClient = configured(definition, (options: RangeClientOptions) =>
  checkOptions(options, 'rangeClient()'),
)

/** Once the stores are whole again, every operation of their clients returns. */
export const everyRangeOperationReturns = (options: { readonly within?: Micros } = {}): Property =>
  everyOperationOf(rangeClient, options)
