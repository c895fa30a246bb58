import { ln } from '../../../simulator/kernel/logarithm.ts'
import { keyHash } from './hashes/key-hash.ts'
import { mix64 } from './hashes/murmur3.ts'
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

// Scratch space for 64-bit hashes.
const hash = new Word64()
const mixed = new Word64()

/** Maps a hash to a number strictly between 0 and 1. */
function toUnitInterval(word: Word64): number {
  return (word.top52() + 0.5) / 4_503_599_627_370_496 // 2^52
}

/**
 * Rendezvous hashing, or highest random weight (Thaler & Ravishankar 1998): every node gets a score
 * for the key, and the key's nodes are those with the highest scores. The score of a node of weight
 * w with the hash h in (0, 1) is −w/ln h, which makes its chance to win proportional to w
 * (Schindelhauer & Schomaker 2005, the logarithmic method).
 *
 * A lookup takes time in proportion to the number of nodes. Equal scores go to the lesser id.
 */
export class RendezvousPlacement implements Placement {
  readonly algorithm = 'rendezvous'
  readonly members: Membership
  readonly nodes: readonly string[]
  readonly #nodeHashes: readonly Word64[]
  /** Scratch space for `place`: the scores of the best nodes so far, parallel to its result. */
  readonly #scores: Float64Array

  constructor(members: readonly Member[]) {
    this.members = createMembership(members)
    this.nodes = listMemberIds(this.members)
    this.#nodeHashes = this.nodes.map((id) => keyHash(id, 0, new Word64()))
    this.#scores = new Float64Array(this.nodes.length)
  }

  place(key: string, replicas: number): readonly string[] {
    const count = clampReplicaCount(replicas, this.nodes.length)
    const scores = this.#scores
    const replicaNodes: string[] = []
    // Keys use a different seed from nodes, so that a key equal to a node id does not XOR to zero.
    keyHash(key, 1, hash)
    for (let index = 0; index < this.nodes.length; index++) {
      mix64(mixed.copy(hash).xor(this.#nodeHashes[index]!))
      const score = -this.members[index]!.weight / ln(toUnitInterval(mixed))
      let rank = Math.min(replicaNodes.length, count)
      for (; rank > 0 && scores[rank - 1]! < score; rank--) {
        if (rank < count) {
          scores[rank] = scores[rank - 1]!
          replicaNodes[rank] = replicaNodes[rank - 1]!
        }
      }
      if (rank < count) {
        scores[rank] = score
        replicaNodes[rank] = this.nodes[index]!
      }
    }
    return replicaNodes
  }

  join(member: Member): RendezvousPlacement {
    return new RendezvousPlacement(addMember(this.members, member))
  }

  leave(id: string): RendezvousPlacement {
    return new RendezvousPlacement(removeMember(this.members, id))
  }

  /** The expected fraction of keys whose primary is `id`. */
  shareBound(id: string): number {
    return getMember(this.members, id).weight / sumWeights(this.members)
  }
}

/**
 * Creates a placement by rendezvous hashing.
 * @see RendezvousPlacement
 */
export function rendezvous(members: readonly Member[]): RendezvousPlacement {
  return new RendezvousPlacement(members)
}
