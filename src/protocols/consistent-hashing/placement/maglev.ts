import { UsageError } from '../../../simulator/kernel/errors.ts'
import * as is from '../../../simulator/options/checks.ts'
import { keyHash } from './hashes/key-hash.ts'
import { Word64 } from './hashes/word64.ts'
import {
  addMember,
  clampReplicaCount,
  createMembership,
  getMember,
  listMemberIds,
  type Membership,
  removeMember,
  sumWeights,
} from './membership.ts'
import type { Member, Placement } from './placement.ts'

/** Options for `maglevPlacement`. */
export interface MaglevOptions {
  /**
   * The lookup table size M, a prime. If M exceeds 100 times the number of nodes, their shares
   * differ by at most 1% (Eisenbud et al. 2016, §3.4).
   * @defaultValue 65537, as in the paper
   */
  readonly tableSize?: number
}

/**
 * A node's preference order of table entries: offset, offset + skip, offset + 2·skip, … modulo M.
 */
export interface Preference {
  readonly offset: number
  /** From 1 to M − 1. */
  readonly skip: number
  /** The node gets turns in proportion to its weight. */
  readonly weight: number
}

/**
 * Fills the lookup table (Eisenbud et al. 2016, §3.4, pseudocode 1): the nodes take turns claiming
 * their most preferred free entry. As in Envoy, lighter nodes skip turns in proportion to their
 * weight. The entries are indices into `preferences`.
 */
export function populate(preferences: readonly Preference[], tableSize: number): Int32Array {
  const table = new Int32Array(tableSize).fill(-1)
  const nextEntries = Float64Array.from(preferences, ({ offset }) => offset)
  const nextTurnThresholds = new Float64Array(preferences.length)
  const weightMax = preferences.reduce((max, { weight }) => Math.max(max, weight), 0)
  let filled = 0
  for (let turn = 1; filled < tableSize; turn++) {
    for (let node = 0; node < preferences.length && filled < tableSize; node++) {
      const { skip, weight } = preferences[node]!
      if (turn * weight < nextTurnThresholds[node]!) continue
      nextTurnThresholds[node]! += weightMax
      let entry = nextEntries[node]!
      while (table[entry] !== -1) entry = (entry + skip) % tableSize
      table[entry] = node
      nextEntries[node] = (entry + skip) % tableSize
      filled++
    }
  }
  return table
}

function isPrime(candidate: number): boolean {
  if (!Number.isInteger(candidate) || candidate < 2) return false
  for (let divisor = 2; divisor * divisor <= candidate; divisor++)
    if (candidate % divisor === 0) return false
  return true
}

const TABLE_SIZE = 65_537
/** Envoy's limit. */
const TABLE_SIZE_MAX = 5_000_011

const checkOptions = is.options<MaglevOptions>({
  tableSize: is.satisfying<number>(
    `a prime of at most ${TABLE_SIZE_MAX}, such as 251 or 65537`,
    (value) => value <= TABLE_SIZE_MAX && isPrime(value),
  ),
})

/** Scratch space for the 64-bit hash. */
const hash = new Word64()

/**
 * Maglev hashing (Eisenbud et al., NSDI 2016, §3.4): a lookup table with near-perfect balance, at
 * the cost of moving some keys between nodes that neither joined nor left. It uses Envoy's hashes
 * and so builds the same tables: offset XXH64(id, 0) mod M, skip XXH64(id, 1) mod (M − 1) + 1,
 * entry XXH64(key, 0) mod M.
 *
 * The paper places one copy. Here the replicas are the next distinct nodes in the table.
 */
export class MaglevPlacement implements Placement {
  readonly algorithm = 'maglev'
  readonly members: Membership
  readonly nodes: readonly string[]
  readonly tableSize: number
  readonly #table: Int32Array

  constructor(members: readonly Member[], options: MaglevOptions = {}) {
    const { tableSize = TABLE_SIZE } = checkOptions(options, 'maglevPlacement()')
    this.members = createMembership(members)
    this.nodes = listMemberIds(this.members)
    this.tableSize = tableSize
    if (tableSize < members.length) {
      throw new UsageError(
        `Expected \`tableSize\` to be at least the number of members, ${members.length}, got ${tableSize}; ` +
          'use about 100 times the number of members for even shares.',
      )
    }
    const total = sumWeights(this.members)
    const preferences = this.members.map(({ id, weight }) => ({
      offset: keyHash(id, 0, hash).modulo(tableSize),
      skip: keyHash(id, 1, hash).modulo(tableSize - 1) + 1,
      weight: weight / total,
    }))
    this.#table = preferences.length === 0 ? new Int32Array() : populate(preferences, tableSize)
  }

  /** Returns the node at table index `index`, from 0 to M − 1. */
  entry(index: number): string {
    const node = this.nodes[this.#table[index]!]
    if (node === undefined) {
      throw new UsageError(
        `Expected an entry of the table, from 0 to ${this.tableSize - 1}, got ${index}.`,
      )
    }
    return node
  }

  place(key: string, replicas: number): readonly string[] {
    const count = clampReplicaCount(replicas, this.nodes.length)
    const replicaNodes: string[] = []
    if (count === 0) return replicaNodes
    let entry = keyHash(key, 0, hash).modulo(this.tableSize)
    for (;;) {
      const node = this.nodes[this.#table[entry]!]!
      if (!replicaNodes.includes(node)) replicaNodes.push(node)
      if (replicaNodes.length === count) return replicaNodes
      entry = entry + 1 === this.tableSize ? 0 : entry + 1
    }
  }

  join(member: Member): MaglevPlacement {
    return new MaglevPlacement(addMember(this.members, member), { tableSize: this.tableSize })
  }

  leave(id: string): MaglevPlacement {
    return new MaglevPlacement(removeMember(this.members, id), { tableSize: this.tableSize })
  }

  /**
   * An upper bound on the fraction of keys whose primary is `id`. Nodes take turns by weight, so
   * each gets at most two entries more than its fair share, or less than one more with equal
   * weights.
   */
  shareBound(id: string): number {
    const { weight } = getMember(this.members, id)
    const hasEqualWeights = this.members.every((other) => other.weight === weight)
    const fairShare = (weight / sumWeights(this.members)) * this.tableSize
    return Math.min(
      1,
      (hasEqualWeights ? Math.ceil(this.tableSize / this.nodes.length) : fairShare + 2) /
        this.tableSize,
    )
  }
}

/**
 * Creates a placement by Maglev hashing.
 * @see MaglevPlacement
 */
export function maglev(members: readonly Member[], options: MaglevOptions = {}): MaglevPlacement {
  return new MaglevPlacement(members, options)
}
