// The client of a range-sharded store. It is a generator: `yield*` suspends it until a response or
// a timer arrives.

import { getFirstRequestNumber } from '../../../protocols/problems/request-ids.ts'
import { pickNextServer, type ServerRotation } from '../../../protocols/problems/server-rotation.ts'
import {
  type ClientProgress,
  createOperationsReturnProperty,
} from '../../../protocols/problems/workloads/client-progress.ts'
import { keyValueWorkload } from '../../../protocols/problems/workloads/mixes.ts'
import {
  type PaceOptions,
  type PlannedOperation,
  paceShape,
  planOperations,
  readThinkTime,
} from '../../../protocols/problems/workloads/pace.ts'
import { checkWorkload, type Workload } from '../../../protocols/problems/workloads/workload.ts'
import type { KeyValueInput } from '../../../simulator/checkers/models/key-value.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { NodeId, ProgramContext, Wait } from '../../../simulator/node/context.ts'
import { defineProgram } from '../../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { EventuallyOptions } from '../../../simulator/properties/eventually.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { selectRules } from './bugs.ts'
import type { DataInput } from './data.ts'
import type { RangeResponse, RangesMessage } from './messages.ts'
import { findRoute, forgetRoute, learnRoute, type Route } from './routes.ts'

/** How a client finds the ranges of its keys. */
export interface RoutingOptions {
  /** The placement driver, which knows where keys are. */
  readonly driver: NodeId
  /**
   * Response timeout in µs.
   * @defaultValue 300 ms
   */
  readonly timeout?: Micros
  /** A deliberate bug to enable, by its name in `rangeBugs`. */
  readonly bug?: string
}

/** The options of {@link rangeClient}. */
export interface RangeClientOptions extends RoutingOptions, PaceOptions {
  /**
   * Generates the operations.
   * @defaultValue `keyValueWorkload()`
   */
  readonly workload?: Workload<KeyValueInput>
  /**
   * Number of operations.
   * @defaultValue 10
   */
  readonly operations?: number
}

/**
 * A client's route cache. The placement driver is consulted only on a miss. From `ClientProgress`:
 * `favourite` is the node last contacted, `over` the number of finished operations, and `planned`
 * their total.
 */
export interface Router extends ClientProgress {
  routes: Route[]
  /** Sequence number of the latest request. Retries reuse it. */
  sequence: number
}

export const createRouter = ({ driver }: RoutingOptions): Router => ({
  favourite: driver,
  over: 0,
  planned: 0,
  routes: [],
  sequence: 0,
})

/**
 * Skips the sequence numbers that the client may have used before a crash. Ranges would take a
 * request with such a number for a retry, and acknowledge it without applying it.
 */
export function startRouter(
  state: Pick<Router, 'sequence'>,
  ctx: Pick<RoutingCtx, 'now' | 'steadyNow'>,
): void {
  state.sequence = getFirstRequestNumber(ctx)
}

export type RoutingCtx<Options extends RoutingOptions = RoutingOptions> = ProgramContext<
  RangesMessage,
  Options
>

/** Runs an operation on the range that currently holds its key, retrying until it succeeds. */
export function* perform(state: Router, ctx: RoutingCtx, input: DataInput): Wait<unknown> {
  const { driver, timeout = ms(300) } = ctx.options
  const sequence = ++state.sequence
  const rotation = {}
  for (;;) {
    const route = findRoute(state.routes, input.key)
    if (route === undefined) {
      state.favourite = driver
      const response = yield* ctx.call(driver, { type: 'locate', key: input.key }, timeout)
      const found = response?.type === 'located' ? response.route : null
      if (found === null || !learnRoute(state.routes, found, selectRules(ctx.options.bug)))
        yield* ctx.sleep(ms(20))
      continue
    }
    state.favourite = route.leader ?? route.members[0]!
    const { id: range, version } = route
    const request = { type: 'client', range, version, sequence, input } as const
    const response = (yield* ctx.call(state.favourite, request, timeout)) as RangeResponse | null
    if (response?.type === 'done') return response.output
    const backoff = updateRoute(state, rotation, route, response, ctx)
    if (backoff > 0) yield* ctx.sleep(backoff)
  }
}

/**
 * Updates the route cache after a timeout or an error response from the store `favourite`. Returns
 * how long to wait before the next attempt, in µs.
 */
export function updateRoute(
  state: Pick<Router, 'routes' | 'favourite'>,
  rotation: ServerRotation,
  route: Route,
  response: RangeResponse | null,
  ctx: Pick<RoutingCtx, 'note' | 'options' | 'steadyNow'>,
): Micros {
  if (response?.type === 'epochNotMatch') {
    ctx.note('a client learns that its route is old')
    forgetRoute(state.routes, route.id)
    const { current } = response
    // If the range was merged or no longer holds the key, the next attempt asks the driver.
    if (current.version > route.version)
      learnRoute(state.routes, { ...route, ...current }, selectRules(ctx.options.bug))
    return ms(5)
  }
  const hint = response?.type === 'notLeader' ? response.leader : null
  const next = hint ?? pickNextServer(rotation, [...route.members, null], state.favourite, ctx)
  forgetRoute(state.routes, route.id)
  // After trying all members, leave the route dropped: the range may have moved.
  if (next !== null && next !== state.favourite) state.routes.push({ ...route, leader: next })
  return hint === null ? ms(10) : 0
}

const definition = defineProgram<
  Router,
  RangesMessage,
  RangeClientOptions,
  PlannedOperation<KeyValueInput>
>('range-client', {
  client: true,
  steady: true,
  initial: createRouter,
  operations: (options, random, { self }) =>
    planOperations(options, options.workload ?? keyValueWorkload(), random, self),
  run: (state, ctx) => runOperations(state, ctx, perform),
})

export const clientShape = {
  driver: is.name(),
  operations: is.size({ min: 0 }),
  timeout: is.time(),
  ...paceShape,
  bug: (bug: unknown) => selectRules(bug as string),
}

/**
 * A client that reads and writes keys, locating their ranges through a route cache that may be
 * stale.
 */
export const rangeClient = withOptionChecks(
  definition,
  'rangeClient()',
  { workload: checkWorkload, ...clientShape },
  ['driver'],
)

/**
 * Liveness: once the stores have healed, every client operation returns. `within` is the time
 * allowed for that, in µs.
 */
export const everyRangeOperationReturns = (options: EventuallyOptions = {}): Property =>
  createOperationsReturnProperty(rangeClient, options)

/** Executes a client's planned operations one after the other, and records them in the history. */
export function* runOperations<Ctx extends RoutingCtx, Input>(
  state: Router,
  ctx: Ctx,
  execute: (state: Router, ctx: Ctx, input: Input) => Wait<unknown>,
): Wait<void> {
  const operations = ctx.operations as readonly PlannedOperation<Input>[]
  startRouter(state, ctx)
  state.planned = operations.length
  for (const planned of operations) {
    yield* ctx.sleep(readThinkTime(planned, ctx.self))
    const { input } = planned
    const operation = ctx.invoke(input)
    ctx.complete(operation, yield* execute(state, ctx, input))
    state.over++
  }
}
