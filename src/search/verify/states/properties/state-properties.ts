import {
  type CheckResult,
  type GroupPredicate,
  type Property,
  requireAnswer,
  toViolationMessage,
  type WatchedNodes,
} from '../../../../simulator/properties/property.ts'
import type { VerifyBounds } from '../../../../simulator/simulation/scenario/verify-bounds.ts'
import type { Call, CallLog } from '../../audit/calls.ts'
import { FingerprintSet } from '../../order/fingerprints.ts'
import { GrowingInts } from '../../order/growing-ints.ts'
import type { Configurations } from '../configurations.ts'
import {
  type SuccessorBatch,
  successorNodeOffset,
  successorStride,
  successorVectorOffset,
} from '../successor-batch.ts'
import type { TransitionSystem } from '../transition-system.ts'
import { callPredicate } from '../user-callback.ts'
import { StateViews } from './state-views.ts'

const recentCount = 1 << 11

/**
 * A predicate over the states of some nodes. Combinations of local states that satisfy it are
 * cached.
 */
export class StateProperty implements CallLog {
  readonly name: string
  private readonly evaluate: () => CheckResult
  /** Resolves a node's entry in a vector (an encoded global state) to that node's state. */
  private readonly configurations: Configurations
  private readonly views: StateViews
  private readonly readsNode: readonly boolean[]
  private readonly nodes: Int32Array
  /** Scratch space for the cache key: the sum of the 64-bit hashes of the states of `nodes`. */
  private readonly sum = { high: 0, low: 0 }
  private readonly satisfyingSet = new FingerprintSet()
  /**
   * Recently found members of `satisfyingSet`, as a direct-mapped table of low and high halves that
   * is small enough for the processor's cache.
   */
  private readonly recent = new Int32Array(2 * recentCount)
  private readonly violatingSet = new FingerprintSet()
  /** The local states of `nodes`, for each combination on which the predicate was evaluated. */
  private readonly log = new GrowingInts()

  /** @param kinds the node kinds that it reads; `null` for all */
  constructor(
    name: string,
    kinds: readonly string[] | null,
    configurations: Configurations,
    createEvaluator: (views: StateViews) => () => CheckResult,
  ) {
    this.name = name
    // Zeroed memory would match the key 0. This low half belongs in another entry.
    this.recent[0] = 1
    this.configurations = configurations
    this.views = new StateViews(configurations)
    this.evaluate = createEvaluator(this.views)
    const { local } = configurations
    this.readsNode = local.ids.map((_, node) => kinds?.includes(local.getSpec(node).kind) ?? true)
    this.nodes = Int32Array.from(
      local.ids.flatMap((_, node) => (this.readsNode[node] ? [node] : [])),
    )
  }

  /**
   * Returns the offset of the first successor at or after `from` that is not cached as satisfying
   * the predicate, or the end of the batch.
   */
  findUncached({ items, end }: SuccessorBatch, from: number, vectors: Int32Array): number {
    const { configurations, readsNode, nodes, sum, satisfyingSet, recent } = this
    for (let offset = from; offset < end; offset += successorStride) {
      if (!readsNode[items[offset + successorNodeOffset]!]) continue
      configurations.sumLocalHashes(vectors, items[offset + successorVectorOffset]!, nodes, sum)
      const { high, low } = sum
      const entry = 2 * (low & (recentCount - 1))
      if (recent[entry] === low && recent[entry + 1] === high) continue
      if (satisfyingSet.find(high, low) < 0) return offset
      recent[entry] = low
      recent[entry + 1] = high
    }
    return end
  }

  /** Memory use of the caches, in bytes. */
  get bytes(): number {
    return this.satisfyingSet.bytes + this.violatingSet.bytes + this.log.bytes
  }

  /**
   * Returns the violation message for the state encoded in `vector` at `start`, or `null` if the
   * predicate holds. `changedNode` is the only node that changed since it last held, or -1 if that
   * is unknown.
   */
  check(vector: Int32Array, changedNode: number, start = 0): string | null {
    if (changedNode >= 0 && !this.readsNode[changedNode]) return null
    const { configurations, nodes, sum } = this
    configurations.sumLocalHashes(vector, start, nodes, sum)
    const { high, low } = sum
    if (this.satisfyingSet.find(high, low) >= 0) return null
    this.views.load(start === 0 ? vector : vector.subarray(start))
    const { guard, nodes: views } = this.views
    const message = toViolationMessage(
      guard.run(views, () => callPredicate(this.name, this.evaluate)),
    )
    if ((message === null ? this.satisfyingSet : this.violatingSet).add(high, low))
      for (const node of nodes) this.log.push(configurations.getLocal(vector[start + node]!))
    return message
  }

  /**
   * Yields each evaluation so far, so that it can be repeated to check that its result depends
   * neither on node names nor on the order of the keys in the states' objects.
   */
  *calls(): Iterable<Call> {
    const { log, nodes, views } = this
    const repeat: Call['repeat'] = (states) => {
      views.loadStates(states)
      return toViolationMessage(callPredicate(this.name, this.evaluate)) === null
    }
    for (let offset = 0; offset < log.length; offset += nodes.length)
      yield { locals: [...log.items.subarray(offset, offset + nodes.length)], repeat }
  }
}

/** A liveness property. */
export interface Goal {
  readonly property: StateProperty
  /** Returns why it does not hold in an encoded state, or `null`. */
  readonly check: (vector: Int32Array) => string | null
  /**
   * - `reach`: `eventually`.
   * - `stay`: `eventuallyAlways`.
   * - `progress`: it must hold infinitely often, even if crashed nodes never restart.
   */
  readonly type: 'reach' | 'stay' | 'progress'
  /** Set if it reads nested protocols, each of whose groups must meet it separately. */
  readonly beginGroups?: ((nodes: WatchedNodes) => GroupPredicate) | undefined
}

/** Compiles the liveness properties among `properties`. */
export function compileGoals(
  properties: readonly Property[],
  { configurations, memories, firstMemorySlot }: TransitionSystem,
): Goal[] {
  return properties.flatMap(({ name, type, kinds, rule }): Goal[] => {
    if (rule?.type !== 'progress' && !(rule?.type === 'state' && type === 'eventually')) return []
    // A `progress` rule checks that no node is stuck waiting. A node may wait for nodes of any
    // kind, so the rule reads them all (`null`).
    const readKinds = rule.type === 'progress' ? null : kinds
    const property = new StateProperty(name, readKinds, configurations, ({ nodes }) =>
      rule.begin(nodes),
    )
    const { guard } = rule
    const index = memories.findIndex((memory) => memory.name === name)
    // -1 tells `check` that any node may have changed.
    const check = (vector: Int32Array) =>
      property.check(vector, -1) ??
      (guard && guard.isPending!(memories[index]!.values.values[vector[firstMemorySlot + index]!]!)
        ? 'a process deleted its yes vote, and its steps never show a decision'
        : null)
    if (rule.type === 'progress') return [{ property, check, type: 'progress' }]
    return [
      { property, check, type: rule.mustStay ? 'stay' : 'reach', beginGroups: rule.beginGroups },
    ]
  })
}

/** Compiles the non-liveness properties that are predicates on one state. */
export function compileStateProperties(
  properties: readonly Property[],
  configurations: Configurations,
): StateProperty[] {
  return properties.flatMap(({ name, type, kinds, rule }) =>
    rule?.type === 'state' && type !== 'eventually'
      ? [new StateProperty(name, kinds, configurations, ({ nodes }) => rule.begin(nodes))]
      : [],
  )
}

/** Compiles the bound `within` or `mayEnd`, if it is set. */
export function compileCondition(
  name: string,
  holds: VerifyBounds['within'],
  configurations: Configurations,
): StateProperty | null {
  if (holds === undefined) return null
  return new StateProperty(
    name,
    null,
    configurations,
    ({ states }) =>
      () =>
        requireAnswer(holds(states as never) || false, name),
  )
}
