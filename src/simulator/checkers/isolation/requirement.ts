import { type ConsistencyModel, isAtLeast, SESSION_MODELS } from './consistency-model.ts'
import type { CycleClass, Order } from './graph/cycle-search.ts'
import { PROCESS, REALTIME } from './graph/dependency-graph.ts'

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
