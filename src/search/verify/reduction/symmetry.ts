import { mapValues } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { formatValue } from '../../../simulator/data/format.ts'
import { classify, isObject } from '../../../simulator/data/kind.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { VerifyBounds } from '../../../simulator/simulation/scenario/verify-bounds.ts'
import { type Call, identityRenaming } from '../audit/calls.ts'
import { isFingerprintLess } from '../order/fingerprints.ts'
import type { LocalState } from '../states/nodes/local-state.ts'
import type { LocalStates } from '../states/nodes/local-states.ts'
import type { TransitionSystem } from '../states/transition-system.ts'
import { renameLocal, requireEquivariance } from './equivariance.ts'
import { RenamedHashes } from './renamed-hashes.ts'
import { listPermutations, Renaming } from './renaming.ts'

/** The maximum number of permutations (7!). Each is tried for every state. */
const permutationLimit = 5_040

/** The integers in the cache of deltas. */
const deltasLength = 1 << 16

/**
 * Symmetry reduction (Ip & Dill 1996): of the states that differ only by a permutation of symmetric
 * nodes, one is explored. They share a canonical fingerprint, the least over all permutations.
 */
export class Symmetry {
  /** The high and low half of the 64-bit result of the last `fingerprint` call. */
  high = 0
  low = 0
  /** What distinguishes the nodes, such as a bound or a step property; `null` if nothing does. */
  asymmetry: string | null
  /** By renaming and local state, the renamed state. */
  private readonly renamedStates: LocalState[][]
  private readonly hashes: RenamedHashes
  /**
   * A direct-mapped cache from a step's change of a fingerprint to its changes under all renamings.
   * Fingerprints are sums, so steps with the same change replace the same parts of a state. Each
   * entry has its key at the end. The entry at 0 is never written, and stands for no change.
   */
  private readonly deltas = new Int32Array(deltasLength)
  private readonly renamings: readonly Renaming[]
  /** The interned per-node states, messages and transitions. */
  private readonly local: LocalStates

  /**
   * @throws UsageError if a group's nodes are configured differently, or there are too many
   *   permutations.
   */
  constructor(
    groups: readonly (readonly string[])[],
    bounds: VerifyBounds,
    system: TransitionSystem,
  ) {
    const { local } = system
    const mappings = listPermutations(groups, local.ids)
    if (mappings.length >= permutationLimit)
      throw new UsageError(
        `Expected a symmetry with at most ${permutationLimit} permutations, got ${mappings.length + 1}; leave some nodes out.`,
      )
    const renamings = mappings.map((to) => new Renaming(to, local.ids))
    this.local = local
    this.renamings = renamings
    for (const renaming of renamings) requireSameSetup(renaming, local)
    this.hashes = new RenamedHashes(renamings, system)
    local.onTransition = (transition, before, input) => {
      for (const renaming of renamings) {
        // Equivariance: renaming the state and the input renames the result in the same way.
        const differences = requireEquivariance(renaming, local, transition, before, input).map(
          (renamed) => findAsymmetricViolation(local, transition, renamed),
        )
        if (!differences.includes(null)) this.asymmetry ??= differences[0] ?? 'the order of keys'
      }
    }
    this.renamedStates = renamings.map(() => [])
    this.asymmetry = findAsymmetricBound(groups, bounds)
  }

  /**
   * Whether a property's result is the same, up to renaming, under every permutation. `locals` are
   * the ids of the node states that it read, and `repeat` evaluates it again on others.
   */
  isInvariant({ locals, repeat }: Call): boolean {
    const { values } = this.local.locals
    const result = repeat(
      locals.map((id) => values[id]!),
      identityRenaming,
    )
    return this.renamings.every((renaming, index) => {
      const renamed = this.renamedStates[index]!
      for (const id of locals) renamed[id] ??= renameLocal(renaming, values[id]!)
      const states = locals.map((id) => renamed[id]!)
      return equal(
        repeat(states, (value) => renaming.apply(value)),
        renaming.apply(result),
      )
    })
  }

  /** Memory use of the renamed hashes, in bytes. */
  get bytes(): number {
    return this.hashes.bytes
  }

  /**
   * Sets `high` and `low` to a state's canonical fingerprint. A vector is a global state encoded as
   * integers.
   */
  fingerprint(vector: Int32Array, high: number, low: number): void {
    this.enter(vector, 0)
    this.selectLeast(high, low, 0)
  }

  /** Sets the parent state for `predict`. Its vector is in `vectors` at `start`. */
  enter(vectors: Int32Array, start: number): void {
    this.hashes.compute(vectors, start)
  }

  /**
   * Like `fingerprint`, for a successor of the parent state, given its fingerprint and the change
   * from the parent's. Returns false if that change is not cached.
   */
  predict(high: number, low: number, changeHigh: number, changeLow: number): boolean {
    const entry = this.locate(changeLow)
    const key = entry + this.hashes.sums.length
    if (this.deltas[key] !== changeHigh || this.deltas[key + 1] !== changeLow) return false
    this.selectLeast(high, low, entry)
    return true
  }

  /** Caches the change that leads to a successor, which becomes the parent state. */
  learn(vector: Int32Array, changeHigh: number, changeLow: number): void {
    const before = this.hashes.sums.slice()
    const deltas = this.hashes.compute(vector, 0).map((sum, index) => sum - before[index]!)
    this.deltas.set([...deltas, changeHigh, changeLow], this.locate(changeLow))
  }

  /** Returns the offset of a change's entry in `deltas`. */
  private locate(changeLow: number): number {
    const stride = this.hashes.sums.length + 2
    return stride * (1 + (((changeLow & 0x7fff) * ((deltasLength / stride - 1) | 0)) >> 15))
  }

  /** Sets `high` and `low` to the least of a fingerprint and its renamings. */
  private selectLeast(high: number, low: number, entry: number): void {
    const { deltas } = this
    const { sums } = this.hashes
    for (let index = 0; index < sums.length; index += 2) {
      const otherHigh = (sums[index]! + deltas[entry + index]!) | 0
      const otherLow = (sums[index + 1]! + deltas[entry + index + 1]!) | 0
      if (!isFingerprintLess(otherHigh, otherLow, high, low)) continue
      high = otherHigh
      low = otherLow
    }
    this.high = high
    this.low = low
  }
}

function findAsymmetricBound(
  groups: readonly (readonly string[])[],
  { mayCrash, timeouts, crashes = 0 }: VerifyBounds,
): string | null {
  const differsWithinGroup = (bound: (id: string) => unknown) =>
    groups.some((group) => new Set(group.map(bound)).size > 1)
  if (crashes > 0 && differsWithinGroup((id) => mayCrash?.includes(id))) return "'mayCrash'"
  return typeof timeouts === 'object' && differsWithinGroup((id) => timeouts[id])
    ? "'timeouts'"
    : null
}

/** A property that only one of two transitions violates, or a target that only one notes. */
function findAsymmetricViolation(
  local: LocalStates,
  transition: number,
  other: number,
): string | null {
  const names = [transition, other].flatMap((item) => {
    const { violations, notes } = local.transitionEffects[item]!
    return [...violations.map(({ property }) => property), ...new Set(notes)]
  })
  const name = names.find((item) => names.indexOf(item) === names.lastIndexOf(item))
  return name === undefined ? null : `'${name}'`
}

/**
 * @throws UsageError unless symmetric nodes have the same kind, and the same options up to
 *   renaming.
 */
function requireSameSetup(renaming: Renaming, local: LocalStates): void {
  for (const [node, target] of renaming.to.entries()) {
    const spec = local.getSpec(node)
    const other = local.getSpec(target)
    // Ignore the order of name lists. If it matters, `requireEquivariance` will detect that.
    const haveSameOptions = equal(
      normalizeOptions(renaming.apply(spec.options)),
      normalizeOptions(other.options),
    )
    if (spec.kind === other.kind && haveSameOptions) continue
    throw new UsageError(
      `Expected symmetry among identically configured nodes, but ${local.ids[node]} is ${spec.kind} with ${formatValue(spec.options)} and ${local.ids[target]} is ${other.kind} with ${formatValue(other.options)}; leave one of them out.`,
    )
  }
}

/** Options with their lists of strings sorted, and without functions, which cannot be compared. */
function normalizeOptions(value: unknown): unknown {
  if (typeof value === 'function') return undefined
  if (Array.isArray(value))
    return value.every((part) => typeof part === 'string')
      ? [...value].sort()
      : value.map(normalizeOptions)
  if (!isObject(value) || classify(value) !== 'record') return value
  return mapValues(value as Record<string, unknown>, normalizeOptions)
}
