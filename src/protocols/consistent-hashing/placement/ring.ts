import { equal } from '../../../simulator/data/equal.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import {
  addMember,
  clampReplicaCount,
  getMember,
  listMemberIds,
  type Membership,
  removeMember,
} from './membership.ts'
import type { Member, Placement } from './placement.ts'

/** Positions on the ring from `from` up to but not including `to`; never across zero. */
export interface Range {
  readonly from: number
  readonly to: number
}

/** A range and the nodes that hold its keys, the primary first. */
export interface OwnedRange extends Range {
  readonly nodes: readonly string[]
}

/** The parameters that distinguish one kind of ring from another. */
export interface RingDefinition {
  readonly algorithm: string
  readonly members: Membership
  /** Positions are the integers from 0 up to but not including this. */
  readonly circumference: number
  /** The positions of a member's virtual nodes, at least one. */
  readonly virtualNodes: (member: Required<Member>) => readonly number[]
  /** The position of a key. */
  readonly position: (key: string) => number
  /** The same kind of ring with other members. */
  readonly rebuild: (members: readonly Member[]) => RingPlacement
}

/** The virtual nodes in ascending order. Rings only read them, so equal rings may share them. */
export interface RingPoints {
  readonly positions: Float64Array
  readonly owners: Int32Array
}

export function sortPoints(definition: RingDefinition): RingPoints {
  const points = definition.members.flatMap((member, owner) => {
    const positions = definition.virtualNodes(member)
    if (positions.length === 0) {
      throw new UsageError(
        `Expected weights that give each member a virtual node, got ${member.weight} for '${member.id}', which is ` +
          'too little beside the others; raise it.',
      )
    }
    return positions.map((position) => ({ position, owner }))
  })
  points.sort((a, b) => a.position - b.position || a.owner - b.owner)
  return {
    positions: Float64Array.from(points, ({ position }) => position),
    owners: Int32Array.from(points, ({ owner }) => owner),
  }
}

/**
 * A ring of virtual nodes: a key belongs to the first virtual node at or after its position,
 * clockwise (Karger et al. 1997, §4); its replicas are the first *distinct* physical nodes from
 * there on (DeCandia et al., *Dynamo*, 2007, §4.3, the preference list).
 *
 * Where two virtual nodes share a position, the member with the lesser id wins.
 */
export class RingPlacement implements Placement {
  readonly algorithm: string
  readonly members: Membership
  readonly nodes: readonly string[]
  readonly circumference: number
  /** The positions of all virtual nodes, ascending. */
  readonly #positions: Float64Array
  /** For every virtual node, the index of its physical node in `nodes`. */
  readonly #owners: Int32Array
  readonly #definition: RingDefinition

  /** @param points those of an equal ring, which saves sorting them again */
  constructor(definition: RingDefinition, points: RingPoints = sortPoints(definition)) {
    this.#definition = definition
    this.algorithm = definition.algorithm
    this.members = definition.members
    this.nodes = listMemberIds(definition.members)
    this.circumference = definition.circumference
    this.#positions = points.positions
    this.#owners = points.owners
  }

  /** Returns the position of `key` on the ring. */
  position(key: string): number {
    return this.#definition.position(key)
  }

  place(key: string, replicas: number): readonly string[] {
    return this.placeAt(this.#definition.position(key), replicas)
  }

  /** As `place`, for the keys at `position`. */
  placeAt(position: number, replicas: number): readonly string[] {
    const count = clampReplicaCount(replicas, this.nodes.length)
    return count === 0 ? [] : this.replicasFrom(this.successor(position), count)
  }

  /** Splits the ring into maximal ranges with the same replicas, in ascending order. */
  ranges(replicas: number): readonly OwnedRange[] {
    const count = clampReplicaCount(replicas, this.nodes.length)
    const ranges: OwnedRange[] = []
    const append = (to: number, nodes: readonly string[]): void => {
      const last = ranges.at(-1)
      const from = last?.to ?? 0
      if (from === to) return
      if (last !== undefined && equal(last.nodes, nodes))
        ranges[ranges.length - 1] = { ...last, to }
      else ranges.push({ from, to, nodes })
    }
    for (const [point, position] of this.#positions.entries()) {
      append(position + 1, this.replicasFrom(point, count))
    }
    append(this.circumference, count === 0 ? [] : this.replicasFrom(0, count))
    return ranges
  }

  join(member: Member): RingPlacement {
    return this.#definition.rebuild(addMember(this.members, member))
  }

  leave(id: string): RingPlacement {
    return this.#definition.rebuild(removeMember(this.members, id))
  }

  /**
   * Returns an upper bound on the fraction of keys whose primary is `id`. A member with v of all V
   * virtual nodes owns v of V arcs, whose moments are bounded by those of a Gamma(v) variable: its
   * share is at most v/V · (1 + √(2s/v) + s/v) with probability 1 − e^−s, where s is `surprise`
   * (Boucheron, Lugosi & Massart 2013, §2.4). The standard error is 1/√v (Lamping & Veach 2014,
   * table of bucket sizes).
   */
  shareBound(id: string, surprise: number): number {
    const owner = this.nodes.indexOf(getMember(this.members, id).id)
    const points = this.#owners.reduce((count, other) => (other === owner ? count + 1 : count), 0)
    const excess = Math.sqrt((2 * surprise) / points) + surprise / points
    return Math.min(1, (points / this.#positions.length) * (1 + excess))
  }

  get virtualNodeCount(): number {
    return this.#positions.length
  }

  /** Returns the index of the first virtual node at or after `position`, wrapping around to 0. */
  successor(position: number): number {
    const positions = this.#positions
    let low = 0
    let high = positions.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (positions[middle]! < position) low = middle + 1
      else high = middle
    }
    return low === positions.length ? 0 : low
  }

  /** Returns the position of a virtual node. `virtualNode` wraps around. @internal */
  positionOf(virtualNode: number): number {
    return this.#positions[virtualNode % this.#positions.length]!
  }

  /** Returns the index in `nodes` of a virtual node's physical node. `virtualNode` wraps around. */
  ownerOf(virtualNode: number): number {
    return this.#owners[virtualNode % this.#owners.length]!
  }

  /**
   * Returns the first `count` distinct physical nodes clockwise from a virtual node. `count` must
   * not exceed the number of nodes.
   */
  replicasFrom(virtualNode: number, count: number): readonly string[] {
    const replicas: string[] = []
    for (let current = virtualNode; replicas.length < count; current++) {
      const node = this.nodes[this.ownerOf(current)]!
      if (!replicas.includes(node)) replicas.push(node)
    }
    return replicas
  }
}
