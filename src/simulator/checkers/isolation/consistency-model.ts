/**
 * The hierarchy of consistency models, and the anomalies that each forbids.
 *
 * This follows Elle's `consistency_model` namespace (Kingsbury & Alvaro, VLDB 2020), which is based
 * on Adya ("Weak Consistency", 1999: PL-1 … PL-3, PL-SS, G0 … G2), Bailis et al. (HAT, 2014),
 * Cerone, Bernardi & Gotsman (2015) and Daudjee & Salem (session variants, 2004 and 2006).
 */
import { UsageError } from '../../kernel/errors.ts'

type Variant<Name extends string> = Name | `${Name}-process` | `${Name}-realtime`

/**
 * Cycles of the dependency graph. Every anti-dependency inferred here is on one item, so `G-single`
 * and `G-nonadjacent` are what Elle calls `G-single-item` and `G-nonadjacent-item`. The variants
 * `-process` and `-realtime` need the order of a session, or the real-time order, to close the
 * cycle.
 */
export type CycleAnomaly = Variant<'G0' | 'G1c' | 'G-single' | 'G-nonadjacent' | 'G2-item'>

/** Violations of the read atomic, causal and prefix axioms, which include the session order. */
export type VisibilityAnomaly = 'fractured-read' | 'causality-violation' | 'prefix-violation'

/** The anomalies that the isolation checkers detect. */
export type AnomalyName =
  | CycleAnomaly
  | VisibilityAnomaly
  | 'G1a'
  | 'G1b'
  | 'internal'
  | 'future-read'
  | 'lost-update'
  | 'dirty-update'
  | 'duplicate-elements'
  | 'incompatible-order'
  | 'cyclic-versions'
  | 'garbage-read'

/** Maps each model that some anomaly can rule out to the models directly weaker than it. */
const DIRECTLY_WEAKER_MODELS = {
  'read-uncommitted': [],
  'read-committed': ['read-uncommitted'],
  'monotonic-atomic-view': ['read-committed'],
  'monotonic-view': ['read-committed'],
  'monotonic-snapshot-read': ['read-committed'],
  'cursor-stability': ['read-committed'],
  'read-atomic': ['monotonic-atomic-view'],
  'update-atomic': ['read-atomic'],
  causal: ['read-atomic'],
  prefix: ['causal'],
  'parallel-snapshot-isolation': ['causal', 'update-atomic'],
  'consistent-view': ['cursor-stability', 'monotonic-view'],
  'forward-consistent-view': ['consistent-view'],
  'update-serializable': ['forward-consistent-view'],
  'repeatable-read': ['cursor-stability', 'monotonic-atomic-view'],
  'snapshot-isolation': [
    'forward-consistent-view',
    'monotonic-atomic-view',
    'monotonic-snapshot-read',
    'parallel-snapshot-isolation',
    'prefix',
  ],
  serializable: ['repeatable-read', 'update-serializable', 'snapshot-isolation'],
  'strong-session-read-uncommitted': ['read-uncommitted'],
  'strong-session-read-committed': ['read-committed', 'strong-session-read-uncommitted'],
  'strong-session-snapshot-isolation': ['snapshot-isolation', 'strong-session-read-committed'],
  'strong-session-serializable': ['serializable', 'strong-session-snapshot-isolation'],
  'strong-read-uncommitted': ['strong-session-read-uncommitted'],
  'strong-read-committed': ['strong-session-read-committed', 'strong-read-uncommitted'],
  'strong-snapshot-isolation': ['strong-session-snapshot-isolation', 'strong-read-committed'],
  'strict-serializable': ['strong-session-serializable', 'strong-snapshot-isolation'],
} as const satisfies Record<string, readonly string[]>

/** A transactional consistency model, from `read-uncommitted` to `strict-serializable`. */
export type ConsistencyModel = keyof typeof DIRECTLY_WEAKER_MODELS

/** Every known model, weaker before stronger. */
export const CONSISTENCY_MODELS = /* @__PURE__ */ Object.keys(
  DIRECTLY_WEAKER_MODELS,
) as readonly ConsistencyModel[]

const ALIASES: Readonly<Record<string, ConsistencyModel>> = {
  'PL-1': 'read-uncommitted',
  'PL-2': 'read-committed',
  'PL-2L': 'monotonic-view',
  'PL-MSR': 'monotonic-snapshot-read',
  'PL-CS': 'cursor-stability',
  'PL-2+': 'consistent-view',
  'PL-FCV': 'forward-consistent-view',
  'PL-2.99': 'repeatable-read',
  'PL-SI': 'snapshot-isolation',
  'PL-3U': 'update-serializable',
  'PL-3': 'serializable',
  'PL-SS': 'strict-serializable',
  'causal-cerone': 'causal',
  'conflict-serializable': 'serializable',
  'strong-serializable': 'strict-serializable',
}

/** The anomalies that a model forbids in addition to those forbidden by weaker models. */
const FORBIDS: Readonly<Partial<Record<ConsistencyModel, readonly AnomalyName[]>>> = {
  // Garbage reads and cyclic version orders have no valid history in Adya's formalism.
  'read-uncommitted': ['G0', 'duplicate-elements', 'cyclic-versions', 'garbage-read'],
  'read-committed': ['G1a', 'G1b', 'G1c'],
  'cursor-stability': ['lost-update'],
  'read-atomic': ['internal', 'future-read'],
  'update-atomic': ['lost-update'],
  'consistent-view': ['G-single'],
  'repeatable-read': ['G2-item', 'lost-update'],
  'snapshot-isolation': ['G-nonadjacent'],
  serializable: ['G2-item'],
  'strong-session-read-uncommitted': ['G0-process'],
  'strong-session-read-committed': ['G1c-process'],
  'strong-session-snapshot-isolation': ['G-nonadjacent-process'],
  'strong-session-serializable': ['G2-item-process'],
  'strong-read-uncommitted': ['G0-realtime'],
  'strong-read-committed': ['G1c-realtime'],
  'strong-snapshot-isolation': ['G-nonadjacent-realtime'],
  'strict-serializable': ['G2-item-realtime'],
}

/** The weakest model that each visibility anomaly rules out. */
const MODEL_BY_VISIBILITY_ANOMALY: Readonly<Partial<Record<AnomalyName, ConsistencyModel>>> = {
  'fractured-read': 'read-atomic',
  'causality-violation': 'causal',
  'prefix-violation': 'prefix',
} satisfies Record<VisibilityAnomaly, ConsistencyModel>

/** The models whose definitions include the session order, although their names do not say so. */
export const SESSION_MODELS: readonly ConsistencyModel[] = [
  'read-atomic',
  'update-atomic',
  'causal',
  'prefix',
  'parallel-snapshot-isolation',
]

/** The anomalies that each anomaly implies by definition. */
const IMPLIES: Readonly<Partial<Record<AnomalyName, readonly AnomalyName[]>>> = {
  G0: ['G1c', 'G0-process'],
  'G0-process': ['G1c-process', 'G0-realtime'],
  'G0-realtime': ['G1c-realtime'],
  G1c: ['G1c-process'],
  'G1c-process': ['G1c-realtime'],
  'G-single': ['G-nonadjacent', 'G-single-process'],
  'G-single-process': ['G-nonadjacent-process', 'G-single-realtime'],
  'G-single-realtime': ['G-nonadjacent-realtime'],
  'G-nonadjacent': ['G2-item', 'G-nonadjacent-process'],
  'G-nonadjacent-process': ['G2-item-process', 'G-nonadjacent-realtime'],
  'G-nonadjacent-realtime': ['G2-item-realtime'],
  'G2-item': ['G2-item-process'],
  'G2-item-process': ['G2-item-realtime'],
  'lost-update': ['G2-item'],
  'incompatible-order': ['G1a'],
  'dirty-update': ['G1a'],
  'future-read': ['G1c'],
}

function transitiveClosure<T extends string>(
  roots: Iterable<T>,
  next: (name: T) => readonly T[],
): Set<T> {
  const reached = new Set(roots)
  // Set iteration also visits members that are added during the loop.
  for (const name of reached) for (const successor of next(name)) reached.add(successor)
  return reached
}

const listDirectlyStronger = (model: ConsistencyModel) =>
  CONSISTENCY_MODELS.filter((other) =>
    (DIRECTLY_WEAKER_MODELS[other] as readonly ConsistencyModel[]).includes(model),
  )

const listStrongerOrEqual = (model: ConsistencyModel) =>
  transitiveClosure([model], listDirectlyStronger)
const listWeakerOrEqual = (model: ConsistencyModel) =>
  transitiveClosure<ConsistencyModel>(
    [model],
    (m) => DIRECTLY_WEAKER_MODELS[m] as readonly ConsistencyModel[],
  )

/** Whether `model` is at least as strong as `other`. */
export function isAtLeast(model: ConsistencyModel, other: ConsistencyModel): boolean {
  return listWeakerOrEqual(model).has(other)
}

/** Returns the given anomalies and all that they imply. */
export function impliedAnomalies(names: Iterable<AnomalyName>): ReadonlySet<AnomalyName> {
  return transitiveClosure(names, (name) => IMPLIES[name] ?? [])
}

/** Every model that a history with these anomalies cannot satisfy, weaker before stronger. */
export function modelsRuledOutBy(names: Iterable<AnomalyName>): readonly ConsistencyModel[] {
  const implied = impliedAnomalies(names)
  const violated = CONSISTENCY_MODELS.filter((model) =>
    FORBIDS[model]?.some((name) => implied.has(name)),
  )
  const ruledOut = transitiveClosure(violated, listDirectlyStronger)
  // Visibility anomalies may depend on the session order, which plain snapshot isolation and
  // serializability ignore.
  for (const axiom of [...implied].flatMap((name) => MODEL_BY_VISIBILITY_ANOMALY[name] ?? []))
    for (const model of listStrongerOrEqual(axiom))
      if (SESSION_MODELS.includes(model) || isAtLeast(model, 'strong-session-snapshot-isolation'))
        ruledOut.add(model)
  return CONSISTENCY_MODELS.filter((model) => ruledOut.has(model))
}

/** Whether a history that shows the anomaly cannot satisfy the model. */
export function forbids(model: ConsistencyModel, anomaly: AnomalyName): boolean {
  return modelsRuledOutBy([anomaly]).includes(model)
}

/** Returns the orders that a model constrains in addition to data dependencies. */
export function listRelevantOrders(model: ConsistencyModel): readonly ('process' | 'realtime')[] {
  const forbidden = [...listWeakerOrEqual(model)].flatMap((weaker) => FORBIDS[weaker] ?? [])
  return (['process', 'realtime'] as const).filter((order) =>
    forbidden.some((name) => name.endsWith(order)),
  )
}

/** Returns the minimal elements of `models`. */
export function findWeakest(models: readonly ConsistencyModel[]): readonly ConsistencyModel[] {
  return models.filter((model) =>
    models.every((other) => other === model || !listStrongerOrEqual(other).has(model)),
  )
}

/** Returns the maximal elements of `models`. */
export function findStrongest(models: readonly ConsistencyModel[]): readonly ConsistencyModel[] {
  return models.filter((model) =>
    models.every((other) => other === model || !listWeakerOrEqual(other).has(model)),
  )
}

/**
 * Looks up a model by its common name or Adya's (`PL-2`, `PL-SI`, …).
 * @throws UsageError, listing the known models, if the name is unknown.
 */
export function parseConsistencyModel(name: string): ConsistencyModel {
  if (Object.hasOwn(DIRECTLY_WEAKER_MODELS, name)) return name as ConsistencyModel
  const alias = Object.hasOwn(ALIASES, name) ? ALIASES[name] : undefined
  if (alias !== undefined) return alias
  throw new UsageError(
    `Expected a consistency model, got "${name}"; write one of ${CONSISTENCY_MODELS.join(', ')}.`,
  )
}
