import { getCached } from '../../../protocols/consistent-hashing/bounded-cache.ts'
import { hashRing } from '../../../protocols/consistent-hashing/placement/hash-ring.ts'
import type { RingPlacement } from '../../../protocols/consistent-hashing/placement/ring.ts'
import { difference, without } from '../../../protocols/problems/node-lists.ts'
import { getOrCreate, increment } from '../../../simulator/data/collections.ts'
import { formatValue } from '../../../simulator/data/format.ts'
import { getField } from '../../../simulator/data/kind.ts'
import type { NodeId } from '../../../simulator/node/context.ts'

/** An immutable version of the cluster membership, including any join or leave in progress. */
export interface Ring {
  /** Version number, starting at 1. */
  readonly epoch: number
  readonly members: readonly NodeId[]
  /** The nodes that run Paxos to agree on the next ring. They never leave. */
  readonly keepers: readonly NodeId[]
  /** The join or leave in progress. */
  readonly moving: Movement | null
}

/** The system key under which the keepers store the ring. */
export const ringKey = 'system.ring'

export const isSystemKey = (key: string): boolean => key === ringKey

/** Creates the ring of the founding members. */
export function createInitialRing(nodes: readonly NodeId[]): Ring {
  const members = nodes.toSorted()
  return { epoch: 1, members, keepers: members.slice(0, 3), moving: null }
}

/** A join or leave in progress. Reads use the old ring and then the new one; writes go to both. */
export interface Movement {
  readonly node: NodeId
  readonly type: 'join' | 'leave'
  readonly reads: 'old' | 'new'
}

/** Replication factor, for every site or by site name. */
export type Replication = number | Readonly<Record<string, number>>

/** The settings that determine replica placement. */
interface RingSettings {
  readonly replication: Replication
  readonly virtualNodes: number
}

/** A node's site and rack; each is '' if unspecified. */
export interface NodeLocation {
  readonly site: string
  readonly rack: string
}

export type LocateNode = (node: NodeId) => NodeLocation

/**
 * The replicas of a key. The first natural replica is the primary. Pending replicas are those of
 * the other ring during a join or leave; they serve a read only together with natural ones.
 */
export interface Replicas {
  readonly natural: readonly NodeId[]
  readonly pending: readonly NodeId[]
}

const noNodes: readonly NodeId[] = []

/** The members once the join or leave in progress has completed. */
export function membersAfterMove({ members, moving }: Ring): readonly NodeId[] {
  if (moving === null) return members
  const others = without(members, moving.node)
  return moving.type === 'join' ? [...others, moving.node].sort() : others
}

/** Replica placement for a fixed set of members. Instances are cached and shared between nodes. */
export class Topology {
  readonly #ring: RingPlacement
  readonly #locate: LocateNode
  readonly #replicaCache = new Map<string, readonly NodeId[]>()
  /** Replication factor by site. */
  readonly factors: ReadonlyMap<string, number>
  /** Number of racks by site. */
  readonly #racks: ReadonlyMap<string, number>

  constructor(
    members: readonly NodeId[],
    locate: LocateNode,
    { replication, virtualNodes }: RingSettings,
  ) {
    this.#ring = hashRing(
      members.map((id) => ({ id })),
      { virtualNodes },
    )
    this.#locate = locate
    const racks = new Map<string, Set<string>>()
    for (const member of members) {
      const { site, rack } = locate(member)
      getOrCreate(racks, site, () => new Set()).add(rack)
    }
    this.#racks = new Map([...racks].map(([site, { size }]) => [site, size]))
    const siteFactor = (site: string) =>
      typeof replication === 'number' ? replication : (getField(replication, site) ?? 0)
    this.factors = new Map([...racks.keys()].sort().map((site) => [site, siteFactor(site)]))
  }

  /**
   * The replicas of `key` under NetworkTopologyStrategy: walks clockwise from the key's token and
   * takes each site's quota, preferring racks that have no replica yet.
   */
  replicas(key: string): readonly NodeId[] {
    return getCached(this.#replicaCache, KEYS_MAX, key, () =>
      this.#selectReplicas(this.#ring.place(key, Math.max(1, this.#ring.nodes.length))),
    )
  }

  #selectReplicas(clockwise: readonly NodeId[]): readonly NodeId[] {
    const remaining = new Map(this.factors)
    const rackRepeatsLeft = new Map(
      [...remaining].map(([site, factor]) => [site, factor - this.#racks.get(site)!]),
    )
    const racks = new Set<string>()
    return clockwise.filter((node) => {
      const { site, rack } = this.#locate(node)
      if (remaining.get(site)! <= 0) return false
      const rackKey = formatValue([site, rack])
      if (racks.has(rackKey)) {
        // The remaining quota is reserved for racks without a replica.
        if (rackRepeatsLeft.get(site)! <= 0) return false
        increment(rackRepeatsLeft, site, -1)
      }
      racks.add(rackKey)
      increment(remaining, site, -1)
      return true
    })
  }
}

const topologies = new Map<string, Topology>()
const TOPOLOGIES_MAX = 200

function getTopology(
  members: readonly NodeId[],
  locate: LocateNode,
  settings: RingSettings,
): Topology {
  const locations = members.map((member) => [member, locate(member)])
  const cacheKey = formatValue([settings.virtualNodes, settings.replication, locations])
  return getCached(topologies, TOPOLOGIES_MAX, cacheKey, () => {
    const known = new Map(members.map((member) => [member, locate(member)]))
    return new Topology(members, (node) => known.get(node)!, settings)
  })
}

const KEYS_MAX = 2_000

/** Replica placement for a ring, including any join or leave in progress. */
export class ReplicaLayout {
  /** The placement before and after the join or leave; the same if there is none. */
  readonly old: Topology
  readonly next: Topology
  /** The site of each member, and of a node that is joining. */
  readonly sites: ReadonlyMap<NodeId, string>
  readonly ring: Ring
  private readonly replicaCache = new Map<string, Replicas>()

  constructor(ring: Ring, locate: LocateNode, settings: RingSettings) {
    this.ring = ring
    const nodes = [...ring.members, ...membersAfterMove(ring)]
    this.sites = new Map(nodes.map((node) => [node, locate(node).site]))
    this.old = getTopology(ring.members, locate, settings)
    this.next =
      ring.moving === null ? this.old : getTopology(membersAfterMove(ring), locate, settings)
  }

  replicasOf(key: string): Replicas {
    return getCached(this.replicaCache, KEYS_MAX, key, () => this.computeReplicas(key))
  }

  private computeReplicas(key: string): Replicas {
    const old = this.old.replicas(key)
    const { moving } = this.ring
    if (moving === null) return { natural: old, pending: noNodes }
    const next = this.next.replicas(key)
    const [natural, others] = moving.reads === 'old' ? [old, next] : [next, old]
    return { natural, pending: difference(others, natural) }
  }

  /** How many replicas a key has in each site. */
  get factors(): ReadonlyMap<string, number> {
    return this.ring.moving?.reads === 'new' ? this.next.factors : this.old.factors
  }
}
