import { equal } from '../../simulator/data/equal.ts'
import { formatValue } from '../../simulator/data/format.ts'
import { classify, isObject } from '../../simulator/data/kind.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { VerifyBounds } from '../../simulator/simulation/scenario/verify-bounds.ts'
import type { Call } from '../audit/calls.ts'
import { GrowingInts } from '../order/growing-ints.ts'
import { type Action, actions } from '../states/action.ts'
import type { LocalState } from '../states/nodes/local-state.ts'
import type { LocalStates } from '../states/nodes/local-states.ts'
import { deriveLowHalf, type Hashes, hashCounter } from '../states/state-hash.ts'
import type { TransitionSystem } from '../states/transition-system.ts'
import { renameEnvelope, renameLocal, requireEquivariance } from './equivariance.ts'
import { listPermutations, Renaming } from './renaming.ts'
import { type Hash64, hashText64 } from './text-hash.ts'

/** The maximum number of permutations (7!). Each is tried for every state. */
const permutationLimit = 5_040

/**
 * Symmetry reduction (Ip & Dill 1996): of the states that differ only by a permutation of symmetric
 * nodes, one is explored. They share a canonical fingerprint, the least over all permutations.
 */
export class Symmetry {
  /** The high and low half of the 64-bit result of the last `fingerprint` call. */
  high = 0
  low = 0
  /** The index of the renaming that gave that fingerprint; -1 for the identity. */
  renaming = -1
  /** What distinguishes the nodes, such as a bound or a step property; `null` if nothing does. */
  asymmetry: string | null
  /** By renaming and local state, the renamed state. */
  private readonly renamedStates: LocalState[][]
  private readonly permutations: readonly RenamedHashes[]
  private readonly renamings: readonly Renaming[]
  private readonly inverses: readonly number[]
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
    const { local, histories } = system
    if (histories !== null)
      throw new UsageError(
        'Expected no symmetry with a history property or a property over outputs, because it distinguishes the nodes; leave symmetry out.',
      )
    const mappings = listPermutations(groups, local.ids)
    if (mappings.length >= permutationLimit)
      throw new UsageError(
        `Expected a symmetry with at most ${permutationLimit} permutations, got ${mappings.length + 1}; leave some nodes out.`,
      )
    const renamings = mappings.map((to) => new Renaming(to, local.ids))
    this.local = local
    this.renamings = renamings
    this.inverses = mappings.map((to) =>
      mappings.findIndex((inverse) => to.every((target, node) => inverse[target] === node)),
    )
    for (const renaming of renamings) requireSameSetup(renaming, local)
    this.permutations = renamings.map((renaming) => new RenamedHashes(renaming, system))
    local.onTransition = (transition, before, input) => {
      for (const renaming of renamings) {
        // Equivariance: renaming the state and the input renames the result in the same way.
        const renamedTransition = requireEquivariance(renaming, local, transition, before, input)
        this.asymmetry ??=
          renamedTransition === null
            ? 'the order of keys'
            : findAsymmetricViolation(local, transition, renamedTransition)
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
      (value) => value,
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
    // All permutations cache the same ids, so they have the same size.
    return this.permutations.length * (this.permutations[0]?.bytes ?? 0)
  }

  /**
   * Sets `high` and `low` to a state's canonical fingerprint. A vector is a global state encoded as
   * integers.
   */
  fingerprint(vector: Int32Array, high: number, low: number): void {
    this.high = high
    this.low = low
    this.renaming = -1
    for (let index = 0; index < this.permutations.length; index++) {
      const permutation = this.permutations[index]!
      permutation.hash(vector)
      if (permutation.high > this.high) continue
      if (permutation.high === this.high && permutation.low >= this.low) continue
      this.high = permutation.high
      this.low = permutation.low
      this.renaming = index
    }
  }

  getInverse(renaming: number): number {
    return renaming < 0 ? renaming : this.inverses[renaming]!
  }

  /** Applies a renaming to an action. */
  renameAction(renaming: number, { type, node, detail }: Action): Action {
    const { local } = this
    const mapping = this.renamings[renaming]!
    const to = mapping.to[node]!
    if (type === actions.crash || type === actions.restart) return { type, node: to, detail }
    const renamedDetail =
      type === actions.timeout
        ? local.timers.intern(mapping.apply(local.timers.values[detail]!))
        : local.envelopes.intern(renameEnvelope(mapping, local.envelopes.values[detail]!), false)
    return { type, node: to, detail: renamedDetail }
  }
}

/** Computes the hash that a state would have under one renaming. */
class RenamedHashes {
  high = 0
  low = 0
  private readonly to: readonly number[]
  private readonly system: TransitionSystem
  /** For node states, and for messages with their sender and receiver. */
  private readonly locals: RenamedHashTable
  private readonly envelopes: RenamedHashTable
  /** A configuration is a node's local state plus its pending messages. */
  private readonly configurations: RenamedHashTable
  /** One table for each property's history variable. */
  private readonly memories: readonly RenamedHashTable[]

  constructor(renaming: Renaming, system: TransitionSystem) {
    const { local, configurations, memories } = system
    this.to = renaming.to
    this.system = system
    const locals = new RenamedHashTable((id) =>
      hashText64(local.locals.toText(renameLocal(renaming, local.locals.values[id]!))),
    )
    const envelopes = new RenamedHashTable((id) =>
      hashText64(local.envelopes.toText(renameEnvelope(renaming, local.envelopes.values[id]!))),
    )
    this.locals = locals
    this.envelopes = envelopes
    this.configurations = new RenamedHashTable((id) => {
      locals.fillUpTo(configurations.getLocal(id))
      for (const envelope of configurations.getMessages(id)) envelopes.fillUpTo(envelope)
      return configurations.computeHash(id, locals, envelopes)
    })
    this.memories = memories.map(
      (memory) =>
        new RenamedHashTable((id) =>
          hashText64(memory.toKey(renaming.apply(memory.values.values[id]!))),
        ),
    )
  }

  get bytes(): number {
    const { locals, envelopes, configurations, memories } = this
    return [locals, envelopes, configurations, ...memories].reduce(
      (sum, { bytes }) => sum + bytes,
      0,
    )
  }

  /**
   * Sets `high` and `low`. `vector` holds each node's configuration id, then the fault and timeout
   * counters, then the history variables.
   */
  hash(vector: Int32Array): void {
    const { system, to, configurations, memories } = this
    const { firstMemorySlot } = system
    const { firstTimeoutSlot } = system.budgets
    const nodes = to.length
    this.high = 0
    this.low = 0
    for (let node = 0; node < nodes; node++) this.add(configurations, vector[node]!)
    for (let slot = nodes; slot < firstMemorySlot; slot++) {
      const isPerNode = firstTimeoutSlot >= 0 && slot >= firstTimeoutSlot
      const high = hashCounter(
        isPerNode ? firstTimeoutSlot + to[slot - firstTimeoutSlot]! : slot,
        vector[slot]!,
      )
      this.high = (this.high + high) | 0
      this.low = (this.low + deriveLowHalf(high)) | 0
    }
    for (let index = 0; index < memories.length; index++)
      this.add(memories[index]!, vector[firstMemorySlot + index]!)
  }

  private add(hashes: RenamedHashTable, id: number): void {
    hashes.fillUpTo(id)
    this.high = (this.high + hashes.high.items[id]!) | 0
    this.low = (this.low + hashes.low.items[id]!) | 0
  }
}

/** A lazily filled table of renamed hashes, by id. */
class RenamedHashTable implements Hashes {
  readonly high = new GrowingInts()
  readonly low = new GrowingInts()
  private readonly hash: (id: number) => Hash64

  constructor(hash: (id: number) => Hash64) {
    this.hash = hash
  }

  get bytes(): number {
    return this.high.bytes + this.low.bytes
  }

  fillUpTo(id: number): void {
    while (this.high.length <= id) {
      const { high, low } = this.hash(this.high.length)
      this.high.push(high)
      this.low.push(low)
    }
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

/** A property that only one of two transitions violates. */
function findAsymmetricViolation(
  local: LocalStates,
  transition: number,
  other: number,
): string | null {
  const names = [transition, other].flatMap((item) =>
    local.transitionEffects[item]!.violations.map(({ property }) => property),
  )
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
  return Object.fromEntries(
    Object.entries(value).map(([key, part]) => [key, normalizeOptions(part)]),
  )
}
