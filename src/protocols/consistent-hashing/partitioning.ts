import { getOrCreate } from '../../simulator/data/collections.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { difference } from '../problems/node-lists.ts'
import { getCached } from './bounded-cache.ts'
import { type ConsistentHashingBug, selectRules } from './bugs.ts'
import { type PlacementMutant, placementBugs } from './placement/bugs.ts'
import { hashRing } from './placement/hash-ring.ts'
import { jump } from './placement/jump.ts'
import { maglev } from './placement/maglev.ts'
import { createMembership } from './placement/membership.ts'
import { modulo } from './placement/modulo.ts'
import type { Member, Placement } from './placement/placement.ts'
import { rendezvous } from './placement/rendezvous.ts'
import { RingPlacement } from './placement/ring.ts'
import { transfers } from './placement/transfers.ts'

/** The placement algorithms that the store supports. */
export const placements = {
  ring: (members, virtualNodes) => hashRing(members, { virtualNodes }),
  rendezvous,
  jump,
  maglev: (members) => maglev(members),
  modulo,
} as const satisfies Readonly<
  Record<string, (members: readonly Member[], virtualNodes: number) => Placement>
>

/** The name of a placement algorithm. */
export type PlacementName = keyof typeof placements

/** The settings that, together with the members, determine which nodes hold a key. */
export interface PlacementSettings {
  readonly placement: PlacementName
  readonly virtualNodes: number
  readonly replicas: number
  readonly bug: ConsistentHashingBug | null
}

/**
 * How keys are partitioned and replicated among a set of members (DeCandia et al. 2007, §4.2 and
 * §4.3). It is immutable, so nodes with the same members share one instance and its caches.
 */
export class Partitioning {
  readonly settings: PlacementSettings
  readonly placement: Placement
  /** A canonical, order-independent string of the members and their weights. */
  readonly members: string
  private readonly preferenceListCache = new Map<string, readonly NodeId[]>()
  private readonly changes = new WeakMap<Partitioning, Repartitioning>()

  constructor(settings: PlacementSettings, placement: Placement, members: string) {
    this.settings = settings
    this.placement = placement
    this.members = members
  }

  /** The nodes that hold `key`, the primary first (§4.3). */
  preferenceList(key: string): readonly NodeId[] {
    return getCached(this.preferenceListCache, CACHED_PREFERENCE_LISTS_MAX, key, () =>
      this.placement.place(key, this.settings.replicas),
    )
  }

  /** Returns the change from an earlier partitioning to this one. */
  getChangeFrom(before: Partitioning): Repartitioning {
    return getOrCreate(this.changes, before, () => new Repartitioning(before, this))
  }
}

/** An immutable change from one partitioning to another. */
export class Repartitioning {
  readonly before: Partitioning
  readonly after: Partitioning
  private receivers: ReadonlySet<NodeId> | null = null

  constructor(before: Partitioning, after: Partitioning) {
    this.before = before
    this.after = after
  }

  /** Returns whether `node` holds `key` after the change but not before. */
  assignsNewKey(node: NodeId, key: string): boolean {
    return (
      this.after.preferenceList(key).includes(node) &&
      !this.before.preferenceList(key).includes(node)
    )
  }

  /**
   * Returns whether `node` may gain any key. Exact for rings; for other placements, true for every
   * member.
   */
  mayAssignNewKeys(node: NodeId): boolean {
    this.receivers ??= new Set(findReceivers(this))
    return this.receivers.has(node)
  }
}

function findReceivers({ before, after }: Repartitioning): readonly NodeId[] {
  if (!(before.placement instanceof RingPlacement && after.placement instanceof RingPlacement))
    return after.placement.nodes
  return transfers(before.placement, after.placement, after.settings.replicas).flatMap((range) =>
    difference(range.after, range.before),
  )
}

/** The planted bugs that affect placement. */
const placementMutants: Readonly<Partial<Record<ConsistentHashingBug, PlacementMutant>>> =
  placementBugs

/**
 * A cache keyed by settings and members, so that equal memberships share one partitioning. Cleared
 * when full.
 */
const partitionings = new Map<string, Partitioning>()
const CACHED_PARTITIONINGS_MAX = 500
const CACHED_PREFERENCE_LISTS_MAX = 2_000
/**
 * A faster cache keyed by the identity of the member list, which is immutable once the membership
 * service has issued it.
 */
const partitioningByMemberList = new WeakMap<readonly Member[], Partitioning>()

/**
 * Returns the partitioning for `members`. Their order does not matter, except under a planted bug.
 */
export function getPartitioning(
  settings: PlacementSettings,
  members: readonly Member[],
): Partitioning {
  // A faulty placement replaces no rule, but reports learn of a bug when it is selected.
  selectRules(settings.bug ?? undefined)
  const cached = partitioningByMemberList.get(members)
  if (cached !== undefined && areSettingsEqual(cached.settings, settings)) return cached
  const { placement, virtualNodes, replicas, bug } = settings
  const names = members.map(({ id, weight = 1 }) => `${id}*${weight}`)
  const sortedNames = names.toSorted().join(' ')
  const buildFaultyPlacement = bug === null ? undefined : placementMutants[bug]?.plant
  const cacheKey = `${placement}/${virtualNodes}/${replicas}/${bug} ${buildFaultyPlacement ? names.join(' ') : sortedNames}`
  const partitioning = getCached(partitionings, CACHED_PARTITIONINGS_MAX, cacheKey, () => {
    const builtPlacement = buildFaultyPlacement
      ? buildFaultyPlacement(members, { virtualNodes })
      : placements[placement](createMembership(members), virtualNodes)
    return new Partitioning({ placement, virtualNodes, replicas, bug }, builtPlacement, sortedNames)
  })
  partitioningByMemberList.set(members, partitioning)
  return partitioning
}

function areSettingsEqual(a: PlacementSettings, b: PlacementSettings): boolean {
  return (
    a.placement === b.placement &&
    a.virtualNodes === b.virtualNodes &&
    a.replicas === b.replicas &&
    a.bug === b.bug
  )
}
