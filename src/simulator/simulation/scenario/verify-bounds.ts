import type { States } from '../../faults/fault.ts'
import type { Micros } from '../../kernel/time.ts'
import type { AnyMessage } from '../../node/context.ts'
import * as is from '../../options/checks.ts'
import { invalid, invalidValue, locate } from '../../options/messages.ts'

/**
 * The network model for model checking.
 * - `unordered`: each message is delivered once, in any order.
 * - `ordered`: each message is delivered once, in FIFO order per link.
 * - `set`: sent messages are never removed, and may be delivered any number of times (as in TLA+).
 *   For a liveness property, none is ever lost.
 * - `duplicating`: like `set`, but messages can be dropped.
 */
export type VerifyNetwork = 'unordered' | 'ordered' | 'set' | 'duplicating'

/** Discrete time for model checking; see `VerifyBounds.clock`. */
export interface VerifyClock {
  /** The time step in µs. */
  readonly tick: Micros
  /** The time at which the clock stops, in µs. */
  readonly until: Micros
}

/**
 * Bounds for model checking with `verify`. Most define the model, such as the number of faults for
 * which a verdict holds. `depth`, `states` and `memory` limit the search; if one is reached, there
 * is no verdict.
 */
export interface VerifyBounds<Id extends string = string, S = States> {
  /**
   * Values for some of the scenario's parameters, with which it is rebuilt to be model-checked:
   * `{ servers: 2 }`. They must not depend on the parameters.
   * @defaultValue the parameters' own defaults
   */
  readonly parameters?: Readonly<Record<string, number | string | boolean>>
  /**
   * The initial states, each as overrides of the nodes' `initial` states:
   * `[{}, { n1: { vote: 'no' } }]`. A restarting node uses `initial` plus its persistent fields.
   * An object that occurs twice is copied twice.
   * @defaultValue `[{}]`
   */
  readonly initial?: readonly {
    readonly [Node in Id]?: Partial<Node extends keyof S ? S[Node] : unknown>
  }[]
  /** @defaultValue `'unordered'` */
  readonly network?: VerifyNetwork
  /**
   * Total number of crashes. A crashed node may restart at any time. If the scenario's `faults`
   * crash nodes, a pass is undecided until this is set, if only to 0.
   * @defaultValue 0
   */
  readonly crashes?: number
  /**
   * Total number of restarts.
   * @defaultValue `crashes`
   */
  readonly restarts?: number
  /**
   * The nodes that may crash.
   * @defaultValue all except clients
   */
  readonly mayCrash?: readonly Id[]
  /**
   * Total number of dropped messages.
   * @defaultValue 0
   */
  readonly drops?: number
  /**
   * Total number of duplicated messages.
   * @defaultValue 0
   */
  readonly duplicates?: number
  /**
   * Total number of connection failures, apart from those caused by crashes. One end disconnects,
   * its undelivered messages are lost, and the other end may notice at any time. Must be set, if
   * only to 0, for nodes to use connections.
   */
  readonly breaks?: number
  /**
   * Maximum number of timer firings per node, for all nodes or by id; a node that the record omits
   * gets none. If a liveness property needs a further firing, or one would undo the goal of
   * `eventuallyAlways`, there is no verdict.
   * @defaultValue unlimited
   */
  readonly timeouts?: number | { readonly [Node in Id]?: number }
  /**
   * The names of the timers that may fire, with `part.timer` for nested protocols. The others count
   * as having no `timeouts` left. Excluding heartbeats and retries greatly reduces the state space.
   * @defaultValue all
   */
  readonly mayFire?: readonly string[]
  /**
   * The names of the timers that are strongly fair, as in `mayFire`. If such a timer is set again
   * and again, it eventually fires, however often it is cancelled or postponed. This holds for each
   * node and key separately. Runs do not guarantee it, so a verdict that needs it says so.
   * @defaultValue none
   */
  readonly stronglyFair?: readonly string[]
  /**
   * Assume a synchronous system: no timer fires while a message is in flight, or while a timer with
   * a shorter delay is set on any node. Otherwise any timer may fire at any time. If a liveness
   * property needs a timer that is blocked forever, there is no verdict.
   * @defaultValue false
   */
  readonly synchronous?: boolean
  /**
   * Enables discrete time, which handlers need in order to read `ctx.now`. Without it, any timer
   * may fire at any time.
   *
   * All clocks agree, and may advance by one tick whenever no timer is due, up to `until`. A timer
   * fires at some tick within its requested range, and a message takes zero or more ticks. A
   * verdict covers all such runs, with any order of events within a tick. A due timer with no
   * `timeouts` left stops the clock.
   */
  readonly clock?: VerifyClock
  /**
   * Guarded receives, by node id: a message stays in flight until the predicate accepts it, and in
   * an `ordered` network blocks those behind it. Other nodes accept all messages, and so does a
   * node without a handler for the message. Simulation ignores these guards, so the verdict covers
   * only runs in which no message arrives too early.
   */
  readonly receives?: {
    readonly [Node in Id]?: (
      state: Node extends keyof S ? S[Node] : unknown,
      message: AnyMessage,
    ) => boolean
  }
  /**
   * A state constraint, like TLC's CONSTRAINT: successors of states that fail it are not explored.
   */
  readonly within?: (states: S) => boolean
  /**
   * The states in which an execution may end; any other is a deadlock. It can end if no step within
   * the bounds, other than a fault, changes a node or the network.
   * @defaultValue all
   */
  readonly mayEnd?: (states: S) => boolean
  /** @internal What a suite's bounds cannot show, for the report of a pass. */
  readonly caveat?: string
  /**
   * Groups of interchangeable nodes, for symmetry reduction. Handlers that distinguish them are
   * rejected. If a property or a bound does, the search is repeated without symmetry.
   */
  readonly symmetry?: readonly (readonly Id[])[]

  /** Maximum search depth in steps. */
  readonly depth?: number
  /** Maximum number of states. Once it is reached, the frontier is not expanded. */
  readonly states?: number
  /**
   * Memory limit for the search in megabytes. Node states, messages, histories and cached
   * transitions are estimated by their serialized length. Node.js's own overhead, about 50 MB per
   * thread, is not counted.
   * @defaultValue 1000
   */
  readonly memory?: number
}

/** Whether a message stays in the network when it is delivered. */
export function redelivers({ network }: Pick<VerifyBounds, 'network'>): boolean {
  return network === 'set' || network === 'duplicating'
}

/** @throws UsageError for bounds that are unknown, out of range or in conflict. */
export function validateVerifyBounds(
  bounds: VerifyBounds,
  nodes: readonly string[],
  where: string,
): void {
  const count = is.integer({ min: 0 })
  const node = is.node(nodes)
  const fields = is.satisfying("fields of the node's state, such as { vote: 'no' }", is.isObject)
  is.options<VerifyBounds>({
    parameters: is.record(is.anything),
    initial: is.list(is.record(fields, node), { min: 1 }),
    network: is.oneOf(['unordered', 'ordered', 'set', 'duplicating']),
    crashes: count,
    restarts: count,
    mayCrash: is.list(node),
    drops: count,
    duplicates: count,
    breaks: count,
    timeouts: is.either(is.isObject, is.record(count, node), count),
    mayFire: is.list(is.string()),
    stronglyFair: is.list(is.string()),
    synchronous: is.boolean(),
    clock: is.options<VerifyClock>({ tick: is.time(), until: is.time() }, ['tick', 'until']),
    receives: is.record(is.callback(), node),
    within: is.callback(),
    mayEnd: is.callback(),
    caveat: is.string(),
    symmetry: is.list(is.list(node)),
    depth: count,
    states: count,
    memory: count,
  })(bounds, where)
  const conflicts = [...listConflicts(bounds, (key) => locate(where, key))]
  if (conflicts.length > 0) throw invalid(formatObjections(conflicts))
}

/** Joins the reasons why a scenario cannot be model-checked into one message. */
export function formatObjections(objections: readonly string[]): string {
  if (objections.length === 1) return objections[0]!
  return [`verify has ${objections.length} objections:`, ...objections].join('\n- ')
}

function* listConflicts(
  bounds: VerifyBounds,
  formatPath: (key: keyof VerifyBounds) => string,
): Generator<string> {
  const {
    network = 'unordered',
    drops = 0,
    duplicates = 0,
    synchronous,
    clock,
    symmetry = [],
  } = bounds
  if (synchronous && redelivers(bounds))
    yield `Expected no ${formatPath('synchronous')} in a network '${network}', where messages stay in flight for ever and no timer would fire; write network: 'unordered' or 'ordered', with duplicates.`
  if (clock && clock.until < clock.tick)
    yield invalidValue(
      formatPath('clock'),
      'at least one tick long, such as { tick: ms(50), until: ms(500) }',
      clock,
    ).message
  if (clock && synchronous)
    yield `Expected no ${formatPath('synchronous')} with a clock, by which timers fire when they are due; leave one of them out.`
  if (network === 'set' && drops > 0)
    yield `Expected no ${formatPath('drops')} in a network that is a set, which loses nothing; write network: 'duplicating', or if a generator receives messages, network: 'unordered' with duplicates.`
  if (redelivers(bounds) && duplicates > 0)
    yield `Expected no ${formatPath('duplicates')} in a network '${network}', where everything may be delivered again anyway; leave duplicates out, or if a generator receives messages, write network: 'unordered'.`
  const symmetric = symmetry.flat()
  if (new Set(symmetric).size < symmetric.length)
    yield invalidValue(formatPath('symmetry'), 'groups of nodes, each named once', symmetry).message
}
