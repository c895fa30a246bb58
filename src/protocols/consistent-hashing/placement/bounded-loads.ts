import * as is from '../../../simulator/options/checks.ts'
import { type HashRingOptions, hashRing } from './hash-ring.ts'
import { keyHash } from './hashes/key-hash.ts'
import { Word64 } from './hashes/word64.ts'
import {
  addMember,
  clampReplicaCount,
  getMember,
  type Membership,
  removeMember,
  sumWeights,
} from './membership.ts'
import type { Member, Placement } from './placement.ts'
import type { RingPlacement } from './ring.ts'

/** Options for `boundedLoadsPlacement`. */
export interface BoundedLoadsOptions extends HashRingOptions {
  /**
   * The paper's c: a node's capacity as a multiple of the average load. At least 1.
   * @defaultValue 1.25
   */
  readonly balance?: number
}

const checkOptions = is.options<BoundedLoadsOptions>({
  virtualNodes: is.size(),
  balance: is.number(),
})
const checkKeys = is.satisfying<readonly string[]>('a list of strings', Array.isArray)

/** Scratch space for the 64-bit hash. `top52()` gives its upper 52 bits as a number. */
const hash = new Word64()

/** Returns the distinct keys in a pseudorandom order that depends only on the keys. */
function sortByPriority(keys: readonly string[]): readonly string[] {
  return [...new Set(keys)]
    .map((key) => ({ key, priority: keyHash(key, 1, hash).top52() }))
    .sort((a, b) => a.priority - b.priority || (a.key < b.key ? -1 : 1))
    .map(({ key }) => key)
}

/**
 * Consistent hashing with bounded loads (Mirrokni, Thorup & Zadimoghaddam 2018). With m keys and n
 * nodes, each node is the primary of at most ⌈c·m/n⌉ keys, or ⌈c·m·w/W⌉ with weights (an extension
 * of the paper). A key whose node is full moves clockwise to the first node with room.
 *
 * Unlike the other placements, this one is defined for a given *set* of keys. A priority hashed
 * from each key decides which keys overflow, so the result does not depend on the order of joins or
 * insertions. For c = 1 + ε, an insertion or removal moves O(1/ε²) other keys on average, and a
 * join or leave moves that many for each of the node's roughly m/n keys, so the placement is not
 * monotone.
 *
 * The bound applies to primaries. Replicas are the next distinct nodes clockwise from the key's
 * virtual node.
 */
export class BoundedLoads implements Placement {
  readonly algorithm = 'bounded-loads'
  readonly members: Membership
  readonly nodes: readonly string[]
  /** The distinct keys. */
  readonly keys: readonly string[]
  readonly #options: BoundedLoadsOptions
  readonly #balance: number
  readonly #ring: RingPlacement
  readonly #loads: Int32Array
  /** The virtual node that each key is assigned to. */
  readonly #virtualNodeByKey = new Map<string, number>()

  constructor(
    members: readonly Member[],
    keys: readonly string[],
    options: BoundedLoadsOptions = {},
  ) {
    const { balance = 1.25, ...ringOptions } = checkOptions(options, 'boundedLoadsPlacement()')
    checkKeys(keys, 'the keys of boundedLoadsPlacement()')
    this.#options = options
    this.#balance = balance
    this.#ring = hashRing(members, ringOptions)
    this.members = this.#ring.members
    this.nodes = this.#ring.nodes
    this.keys = sortByPriority(keys)
    this.#loads = new Int32Array(this.nodes.length)
    if (this.nodes.length === 0) return
    const capacities = this.#computeCapacities(this.keys.length)
    for (const key of this.keys) {
      const virtualNode = this.#findFirstWithRoom(key, capacities)
      this.#virtualNodeByKey.set(key, virtualNode)
      this.#loads[this.#ring.ownerOf(virtualNode)]!++
    }
  }

  /** How many keys `id` may be the primary of. */
  capacity(id: string): number {
    return this.#computeCapacities(this.keys.length)[
      this.nodes.indexOf(getMember(this.members, id).id)
    ]!
  }

  /** How many keys `id` is the primary of. */
  load(id: string): number {
    return this.#loads[this.nodes.indexOf(getMember(this.members, id).id)]!
  }

  /** A key that is not in `keys` is placed as if it were inserted last. */
  place(key: string, replicas: number): readonly string[] {
    const count = clampReplicaCount(replicas, this.nodes.length)
    if (count === 0) return []
    const virtualNode =
      this.#virtualNodeByKey.get(key) ??
      this.#findFirstWithRoom(key, this.#computeCapacities(this.keys.length + 1))
    return this.#ring.replicasFrom(virtualNode, count)
  }

  /** Returns a new placement with `key` added. */
  insert(key: string): BoundedLoads {
    return new BoundedLoads(this.members, [...this.keys, key], this.#options)
  }

  /** Returns a new placement with `key` removed. */
  remove(key: string): BoundedLoads {
    const rest = this.keys.filter((other) => other !== key)
    return new BoundedLoads(this.members, rest, this.#options)
  }

  join(member: Member): BoundedLoads {
    return new BoundedLoads(addMember(this.members, member), this.keys, this.#options)
  }

  leave(id: string): BoundedLoads {
    return new BoundedLoads(removeMember(this.members, id), this.keys, this.#options)
  }

  /** An upper bound on the fraction of keys whose primary is `id`. */
  shareBound(id: string): number {
    return this.keys.length === 0 ? 1 : Math.min(1, this.capacity(id) / this.keys.length)
  }

  #computeCapacities(keys: number): readonly number[] {
    const total = sumWeights(this.members)
    return this.members.map(({ weight }) => Math.ceil((this.#balance * keys * weight) / total))
  }

  #findFirstWithRoom(key: string, capacities: readonly number[]): number {
    let virtualNode = this.#ring.successor(this.#ring.position(key))
    for (;;) {
      const node = this.#ring.ownerOf(virtualNode)
      if (this.#loads[node]! < capacities[node]!) return virtualNode
      virtualNode = (virtualNode + 1) % this.#ring.virtualNodeCount
    }
  }
}

/**
 * Creates a placement by consistent hashing with bounded loads.
 * @see BoundedLoads
 */
export function boundedLoads(
  members: readonly Member[],
  keys: readonly string[],
  options: BoundedLoadsOptions = {},
): BoundedLoads {
  return new BoundedLoads(members, keys, options)
}
