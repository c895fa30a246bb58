import type { Tolerance } from '../../../protocols/conformance/fault-profiles.ts'
import { type SuiteOptions, suiteShape } from '../../../protocols/conformance/suite.ts'
import type { SimNode } from '../../../real-code/inline/sim-interface.ts'
import { fromKeys } from '../../../simulator/data/collections.ts'
import type { NodeSpec } from '../../../simulator/node/definition.ts'
import * as is from '../../../simulator/options/checks.ts'
import { type SimulatedOptions, simulatedShape } from '../simulated-options.ts'

export const problemNames = ['sync', 'replicated-log', 'consensus'] as const

export type ProblemName = (typeof problemNames)[number]

/** What an adapter knows about a node's surroundings. */
export interface AdapterContext {
  /** All replicas: n1, n2, …. */
  readonly nodes: readonly string[]
  /** All replicas but this node. */
  readonly peers: readonly string[]
  /** Await it in the library's async hooks, such as storage or access checks. Seeds vary its length. */
  readonly delay: () => Promise<void>
}

/** Connects a library to `checkConformance`. Every function may be async. */
export interface Adapter<Value = string> {
  /** Starts a replica, also after a crash. The other functions get its result. */
  readonly start?: (node: SimNode, context: AdapterContext) => Value | PromiseLike<Value>
  /**
   * Instead of `start`: returns the `program()` that each replica runs. The other functions then
   * run on a client, and get the replica's host name.
   */
  readonly program?: (context: Pick<AdapterContext, 'nodes'>) => NodeSpec
  /** A further node, named `server`, through which the replicas communicate. */
  readonly server?: ((node: SimNode, context: AdapterContext) => unknown) | NodeSpec
  /**
   * Adds, appends or proposes a unique item. Returning acknowledges it; throwing or returning
   * `false` leaves its outcome open. Without faults, it must settle once its replica has the item.
   */
  readonly submit: (value: Value, item: string) => unknown
  /**
   * Returns the items that the replica holds or has applied; for consensus, its decision, if any.
   * The followers of a log may throw instead.
   */
  readonly read: (value: Value) => unknown
  /** For `sync`: removes an item that `read` has just returned. It is acknowledged like `submit`. */
  readonly remove?: (value: Value, item: string) => unknown
  /**
   * For `sync`: whether replicas must also agree on the order of the items.
   * @defaultValue false
   */
  readonly ordered?: boolean
}

const sharedNames = [
  'seeds',
  'seed',
  'replay',
  'fails',
  'network',
  'messageType',
  'deepHash',
  'addons',
  'corpus',
  'save',
  'full',
  'budget',
  'jobs',
  'diagnostics',
] as const

/**
 * The options of `checkConformance`. Unlike in other suites, `tolerates.crashes` defaults to false,
 * and so does `tolerates.clockDrift` for `'sync'` and for a store that is not linearizable.
 */
export interface ConformanceOptions
  extends SuiteOptions,
    Pick<SimulatedOptions, (typeof sharedNames)[number]> {
  /** Replaces the values from which seeds draw. */
  readonly swarm?: {
    /** Fault profiles, such as `'partitions'`, and for `'key-value'` also episodes. */
    readonly faults?: readonly string[]
    /** The longest outage, in timeouts. */
    readonly outage?: readonly number[]
    /** The longest `delay()`, in timeouts. */
    readonly delay?: readonly number[]
  }
}

export const checkOptions = is.options<ConformanceOptions>({
  ...suiteShape,
  ...fromKeys(sharedNames, (name) => simulatedShape[name]),
  swarm: is.options({
    faults: is.nameList(),
    outage: is.list(is.positive(), { min: 1 }),
    delay: is.list(is.number({ min: 0 }), { min: 1 }),
  }),
} as is.Shape<ConformanceOptions>)

/** Real code need not keep its data, unless it declares crashes or says which kind it survives. */
export function toleratesCrashes({ crashes, majorityCrashes, powerLoss }: Tolerance = {}): boolean {
  return crashes ?? (majorityCrashes ?? powerLoss) !== undefined
}

const checkFields = is.options<Adapter<unknown>>(
  {
    start: is.callback(),
    program: is.callback(),
    // `sim.node` checks it.
    server: is.anything,
    submit: is.callback(),
    read: is.callback(),
    remove: is.callback(),
    ordered: is.boolean(),
  },
  ['submit', 'read'],
  { add: 'submit', append: 'submit', propose: 'submit', applied: 'read', decided: 'read' },
)

/** @throws UsageError if the adapter is invalid, or has members that the problem would ignore. */
export function checkAdapter(problem: ProblemName, adapter: unknown): Adapter<unknown> {
  const where = 'the adapter of checkConformance()'
  const checked = checkFields(adapter, where)
  const { start, program, remove, ordered } = checked
  is.ensure(
    (start === undefined) !== (program === undefined),
    `Expected ${where} to have either start or program.`,
  )
  is.ensure(
    problem === 'sync' || (remove ?? ordered) === undefined,
    `Expected ${where} to have remove and ordered only for 'sync', not for '${problem}'.`,
  )
  return checked
}
