import { sortBy } from '../../data/collections.ts'
import * as is from '../../options/checks.ts'
import type { History } from '../history.ts'
import {
  CONSISTENCY_MODELS,
  type ConsistencyModel,
  isAtLeast,
  listRelevantOrders,
  parseConsistencyModel,
  SESSION_MODELS,
} from './consistency-model.ts'
import { describeCycle, type EdgeExplainer } from './explanations.ts'
import { Findings, type IsolationResult } from './findings.ts'
import { findCycles } from './graph/cycle-detection.ts'
import type { CycleClass, Order, SearchBudget } from './graph/cycle-search.ts'
import { type DependencyGraphBuilder, PROCESS, REALTIME } from './graph/dependency-graph.ts'
import { addRealTimeOrder, addSessionOrder, createPrecedenceTest } from './graph/session-order.ts'
import type { Transactions } from './transaction.ts'

/**
 * What an isolation level requires of the dependency graph: `base` is the least severe class of
 * forbidden cycles, and `order` the transaction order added to the graph (0 for none). More severe
 * classes, and the same classes under weaker orders, are forbidden too.
 */
export interface Requirement {
  readonly base: CycleClass
  readonly order: Order
  /** With `G-nonadjacent`: two writers of a key may overlap, which gives prefix consistency. */
  readonly allowsConcurrentWriters?: boolean
}

/**
 * Weakest first. Real-time order contains session order, because a process runs one transaction at
 * a time.
 */
export const ORDERS = [0, PROCESS, REALTIME] as const satisfies readonly Order[]

/** The models defined purely by forbidden cycles, weaker before stronger (Adya 1999, §3 and §4). */
const CYCLE_BASED_MODELS = {
  'read-uncommitted': { base: 'G0', order: 0 },
  'read-committed': { base: 'G1c', order: 0 },
  'consistent-view': { base: 'G-single', order: 0 },
  'snapshot-isolation': { base: 'G-nonadjacent', order: 0 },
  'repeatable-read': { base: 'G2-item', order: 0 },
  serializable: { base: 'G2-item', order: 0 },
  'strong-session-read-uncommitted': { base: 'G0', order: PROCESS },
  'strong-session-read-committed': { base: 'G1c', order: PROCESS },
  'strong-session-snapshot-isolation': { base: 'G-nonadjacent', order: PROCESS },
  'strong-session-serializable': { base: 'G2-item', order: PROCESS },
  'strong-read-uncommitted': { base: 'G0', order: REALTIME },
  'strong-read-committed': { base: 'G1c', order: REALTIME },
  'strong-snapshot-isolation': { base: 'G-nonadjacent', order: REALTIME },
  'strict-serializable': { base: 'G2-item', order: REALTIME },
} as const satisfies Partial<Record<ConsistencyModel, Requirement>>

/**
 * Returns a requirement that guarantees `level`: that of the level itself or, if it is not defined
 * by cycles, of the next stronger `model` that is.
 */
export function findSufficientRequirement(
  level: ConsistencyModel,
): Requirement & { readonly model: ConsistencyModel } {
  const models = Object.keys(CYCLE_BASED_MODELS) as (keyof typeof CYCLE_BASED_MODELS)[]
  const model =
    models.find((candidate) => candidate === level) ??
    (SESSION_MODELS.includes(level)
      ? 'strong-session-snapshot-isolation'
      : models.find((candidate) => isAtLeast(candidate, level))!)
  return { ...CYCLE_BASED_MODELS[model], model }
}

/** The isolation level to check, and limits on the search. */
export interface IsolationOptions {
  /**
   * The consistency model that the history must satisfy, by its common name or Adya's
   * (`serializable`, `PL-3`). Session and real-time anomalies are checked only if this model
   * forbids them.
   * @defaultValue `'strict-serializable'`
   */
  readonly level?: string
  /**
   * The value of every key before the first write, or a record of values by key, in which other
   * keys are `null` (an empty list).
   * @defaultValue `null`; but if a value that no transaction wrote could be the initial one, the
   *   verdict is unknown, and `serializable` throws a `UsageError`
   */
  readonly initial?: unknown
  /**
   * How many anomalies of each name to explain. All are counted.
   * @defaultValue 10
   */
  readonly examples?: number
  /**
   * The search budget, in edges visited; the default takes about a second. A smaller budget may
   * give longer example cycles, or leave the search for a version order of registers undecided.
   * @defaultValue 50,000,000
   */
  readonly effort?: number
}

/** Validators for `IsolationOptions`. `resolveSettings` validates the name of the level. */
export const isolationChecks = {
  level: is.name(),
  initial: is.anything,
  examples: is.integer({ min: 0 }),
  effort: is.satisfying<number>(
    'a number, 0 or more',
    (value) => typeof value === 'number' && value >= 0,
  ),
}

/** The options with defaults applied, and the mutable state of one check. */
export interface Settings {
  readonly level: ConsistencyModel
  /** The transaction orders to add to the data dependencies: none (0), session, real-time. */
  readonly orders: readonly Order[]
  readonly budget: SearchBudget
  readonly findings: Findings
}

/** @throws UsageError if the level is unknown. */
export function resolveSettings({ level, examples, effort }: IsolationOptions): Settings {
  const model = parseConsistencyModel(level ?? 'strict-serializable')
  return {
    level: model,
    orders: ORDERS.filter((order) => order <= findSufficientRequirement(model).order),
    budget: { left: effort ?? 50_000_000 },
    findings: new Findings(examples ?? 10),
  }
}

/** The `reason` of the unknown verdict of a history without anomalies or dependencies. */
export const noDependenciesReason =
  'No transaction read or overwrote what another wrote, so this history could not have shown an anomaly.'

/**
 * Adds the dependency cycles to the findings and computes the verdict.
 * @param search called if the known dependencies violate nothing; returns why the result is
 *   undecided, or `null`.
 * @param checkAxioms checks an axiomatically defined level, and returns whether that decided it.
 */
export function checkCycles(
  transactions: Transactions,
  graph: DependencyGraphBuilder,
  explainEdge: EdgeExplainer,
  settings: Settings,
  search: () => string | null = () => null,
  checkAxioms: () => boolean = () => false,
): IsolationResult {
  const { level, orders, budget, findings } = settings
  const history = transactions.operations
  const vacuousReason = graph.size > 0 ? null : noDependenciesReason
  if (orders.includes(PROCESS)) addSessionOrder(graph, history)
  if (orders.includes(REALTIME)) addRealTimeOrder(graph, history)
  const { cycles, complete } = findCycles(
    graph.build(),
    orders,
    createPrecedenceTest(history),
    budget,
  )
  for (const { name, cycle } of sortBy(cycles, ({ cycle }) => cycle.length)) {
    findings.add(name, () => describeCycle(transactions, name, cycle, explainEdge))
  }
  const { model } = findSufficientRequirement(level)
  const isDecided =
    vacuousReason !== null ||
    (SESSION_MODELS.includes(level) && (findings.violates(level) || checkAxioms()))
  let undecidedReason = !isDecided && !findings.violates(model) ? search() : null
  if (!isDecided && findings.violates(model) && !findings.violates(level))
    undecidedReason = `The history satisfies ${findProvenLevel(settings)}, and does not satisfy ${model}; ${level} lies between them, and no cycle decides whether it is satisfied.`
  return findings.toResult(history, {
    level,
    checkedModels: listCheckedModels(orders),
    complete: complete && undecidedReason === null,
    judged: true,
    unknown: vacuousReason ?? undecidedReason,
  })
}

/**
 * The variant of read committed, per transaction order, that holds for any version order consistent
 * with the reads.
 */
const READ_COMMITTED = {
  0: 'read-committed',
  [PROCESS]: 'strong-session-read-committed',
  [REALTIME]: 'strong-read-committed',
} as const satisfies Record<Order, ConsistencyModel>

/** Returns the strongest variant of read committed that no finding violates. */
export function findProvenLevel({ orders, findings }: Settings): ConsistencyModel {
  const variants = orders.map((order) => READ_COMMITTED[order])
  return variants.findLast((variant) => !findings.violates(variant)) ?? 'read-committed'
}

/** Returns the `unknown` result for a history that cannot be checked. */
export function createUncheckableResult(
  history: History,
  { level, orders, findings }: Settings,
  reason: string,
): IsolationResult {
  return findings.toResult(history, {
    level,
    checkedModels: listCheckedModels(orders),
    complete: true,
    judged: false,
    unknown: reason,
  })
}

function listCheckedModels(orders: readonly Order[]): readonly ConsistencyModel[] {
  return CONSISTENCY_MODELS.filter((model) =>
    listRelevantOrders(model).every((order) =>
      orders.includes(order === 'process' ? PROCESS : REALTIME),
    ),
  )
}
