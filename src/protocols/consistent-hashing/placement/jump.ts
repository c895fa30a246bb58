import * as is from '../../../simulator/options/checks.ts'
import { keyHash } from './hashes/key-hash.ts'
import { Word64 } from './hashes/word64.ts'
import {
  addMember,
  clampReplicaCount,
  createMembership,
  listMemberIds,
  type Membership,
  removeMember,
  requireEqualWeights,
  sortIntoBuckets,
} from './membership.ts'
import type { Member, Placement } from './placement.ts'

/** 2862933555777941757, from the linear congruential generator of Lamping & Veach (2014). */
const MULTIPLIER = new Word64(0x27bb2ee6, 0x87b0b0fd)
const ONE = new Word64(0, 1)

const checkKey = is.satisfying<bigint>(
  'a bigint, such as 42n',
  (value) => typeof value === 'bigint',
)
const checkCount = is.integer()

/**
 * Returns the next bucket that a key in `bucket` jumps to as buckets are appended. `state` is the
 * key's PRNG state.
 */
function nextJump(state: Word64, bucket: number): number {
  state.multiply(MULTIPLIER).add(ONE)
  return Math.floor((bucket + 1) * (0x8000_0000 / ((state.high >>> 1) + 1)))
}

/**
 * Jump consistent hash (Lamping & Veach 2014, figure 1): the bucket of an unsigned 64-bit `key`
 * among `buckets`, numbered from 0.
 */
export function jumpHash(key: bigint, buckets: number): number {
  checkKey(key, 'the key of jumpHash()')
  checkCount(buckets, 'the number of buckets')
  const state = Word64.fromBigInt(key)
  let bucket = 0
  for (let next = 0; next < buckets; next = nextJump(state, bucket)) bucket = next
  return bucket
}

/**
 * A placement based on jump consistent hash. The buckets are the members, ordered by id length and
 * then by id.
 *
 * Buckets can only be added or removed at the end (the paper's main limitation). Movement is
 * therefore minimal only when the last member in that order joins or leaves, as with n1, n2, …,
 * n10. Any other change renumbers the later buckets.
 *
 * The paper places one copy. Here replica i has its own jump sequence, which skips the buckets
 * before i; if two replicas jump to the same bucket, the lower i wins. This is an inside-out
 * Fisher–Yates shuffle (Knuth, TAOCP 2, §3.4.2, algorithm P) that tracks only the first positions:
 * each new bucket takes each position with probability 1/n and never two, so at most one replica of
 * a key moves.
 */
export class JumpPlacement implements Placement {
  readonly algorithm = 'jump'
  readonly members: Membership
  readonly nodes: readonly string[]
  readonly #buckets: readonly string[]
  /** Scratch space for `place`: by replica rank, the PRNG state and the next bucket to jump to. */
  readonly #states: Word64[] = [new Word64()]
  readonly #jumps: number[] = []

  constructor(members: readonly Member[]) {
    this.members = createMembership(members)
    requireEqualWeights(this.members, 'jump hash')
    this.nodes = listMemberIds(this.members)
    this.#buckets = sortIntoBuckets(this.members)
  }

  place(key: string, replicas: number): readonly string[] {
    const count = clampReplicaCount(replicas, this.#buckets.length)
    const replicaNodes: string[] = []
    this.#start(key, count)
    for (;;) {
      const rank = this.#findEarliestJump(count)
      const bucket = this.#jumps[rank]!
      if (bucket === undefined || bucket >= this.#buckets.length) return replicaNodes
      // While there are fewer buckets than replicas, the displaced node moves to the position that
      // has just opened.
      if (bucket < count && rank < bucket) replicaNodes[bucket] = replicaNodes[rank]!
      replicaNodes[rank] = this.#buckets[bucket]!
      this.#advance(bucket, count)
    }
  }

  join(member: Member): JumpPlacement {
    return new JumpPlacement(addMember(this.members, member))
  }

  leave(id: string): JumpPlacement {
    return new JumpPlacement(removeMember(this.members, id))
  }

  /** Each node's fraction of the keys. The paper gives a relative standard error of 7.6e-9. */
  shareBound(): number {
    return 1 / this.nodes.length
  }

  /** Seeds the jump sequence of each replica from the key. */
  #start(key: string, count: number): void {
    for (let rank = 0; rank < count; rank++) {
      keyHash(key, rank, (this.#states[rank] ??= new Word64()))
      this.#jumps[rank] = rank
    }
  }

  /**
   * Returns the replica rank whose next jump is to the lowest bucket. Ties go to the lowest rank.
   */
  #findEarliestJump(count: number): number {
    let earliest = 0
    for (let rank = 1; rank < count; rank++) {
      if (this.#jumps[rank]! < this.#jumps[earliest]!) earliest = rank
    }
    return earliest
  }

  /** Moves every replica whose next jump is to `bucket` on to its following jump. */
  #advance(bucket: number, count: number): void {
    for (let rank = 0; rank < count; rank++) {
      if (this.#jumps[rank] === bucket) {
        this.#jumps[rank] = rank + nextJump(this.#states[rank]!, bucket - rank)
      }
    }
  }
}

/**
 * Creates a placement by jump consistent hash.
 * @see JumpPlacement
 */
export function jump(members: readonly Member[]): JumpPlacement {
  return new JumpPlacement(members)
}
