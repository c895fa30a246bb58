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

/** Scratch space for the 64-bit hash. */
const hash = new Word64()

/**
 * `hash mod n`, as a baseline. It is perfectly balanced, but adding one node to n moves n/(n + 1)
 * of all keys where 1/(n + 1) would suffice (the problem that motivated Karger et al. 1997). The
 * replicas are the following nodes.
 */
export class ModuloPlacement implements Placement {
  readonly algorithm = 'modulo'
  readonly members: Membership
  readonly nodes: readonly string[]
  readonly #buckets: readonly string[]

  constructor(members: readonly Member[]) {
    this.members = createMembership(members)
    requireEqualWeights(this.members, 'hash mod n')
    this.nodes = listMemberIds(this.members)
    this.#buckets = sortIntoBuckets(this.members)
  }

  place(key: string, replicas: number): readonly string[] {
    const buckets = this.#buckets
    const count = clampReplicaCount(replicas, buckets.length)
    const replicaNodes: string[] = []
    if (count === 0) return replicaNodes
    const first = keyHash(key, 0, hash).modulo(buckets.length)
    for (let rank = 0; rank < count; rank++)
      replicaNodes.push(buckets[(first + rank) % buckets.length]!)
    return replicaNodes
  }

  join(member: Member): ModuloPlacement {
    return new ModuloPlacement(addMember(this.members, member))
  }

  leave(id: string): ModuloPlacement {
    return new ModuloPlacement(removeMember(this.members, id))
  }

  /** An upper bound on the fraction of keys of which one node is the primary. */
  shareBound(): number {
    return 1 / this.nodes.length
  }
}

/**
 * Creates a `hash mod n` placement.
 * @see ModuloPlacement
 */
export function modulo(members: readonly Member[]): ModuloPlacement {
  return new ModuloPlacement(members)
}
