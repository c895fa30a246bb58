/**
 * `lightcone/consistent-hashing`: placements (mappings from keys to servers), and a replicated
 * key-value store on them, with their properties and planted bugs.
 *
 * - `Places` is the part of a placement that looks up keys. `sameMembersPlaceAlike` checks that
 *   placement depends only on the current members, and `storesGoForwards` that a node's membership
 *   view and key versions never regress.
 * - `loadsOf` counts each node's keys, and `disruption` is the fraction of keys that move between
 *   nodes that remain members.
 * - `rangesOwnedBy` returns the ranges of which a node is the primary, and `rangesHeldBy` all that
 *   it replicates.
 * - A `View` is a version of the membership; `allReachTheLastView` checks that all nodes install
 *   the final one.
 */
export {
  type Administrator,
  type AdministratorOptions,
  type RandomMembershipChanges,
  storeAdministrator,
  type TimedMembershipChange,
} from '../protocols/consistent-hashing/administrator.ts'
export {
  type ConsistentHashingBug,
  type ConsistentHashingMutant,
  consistentHashingBugs,
} from '../protocols/consistent-hashing/bugs.ts'
export {
  type MembershipOptions,
  type MembershipService,
  membershipService,
} from '../protocols/consistent-hashing/membership-service.ts'
export type {
  PlacementName,
  PlacementSettings,
} from '../protocols/consistent-hashing/partitioning.ts'
export {
  type BoundedLoads,
  type BoundedLoadsOptions,
  boundedLoads as boundedLoadsPlacement,
} from '../protocols/consistent-hashing/placement/bounded-loads.ts'
export {
  type PlacementBug,
  type PlacementMutant,
  placementBugs,
} from '../protocols/consistent-hashing/placement/bugs.ts'
export { cassandraToken } from '../protocols/consistent-hashing/placement/cassandra-partitioner.ts'
export {
  type HashRingOptions,
  hashRing,
} from '../protocols/consistent-hashing/placement/hash-ring.ts'
export {
  type JumpPlacement,
  jump as jumpPlacement,
  jumpHash,
} from '../protocols/consistent-hashing/placement/jump.ts'
export { kafkaPartition } from '../protocols/consistent-hashing/placement/kafka-partitioner.ts'
export {
  ketama as ketamaPlacement,
  ketamaHash,
} from '../protocols/consistent-hashing/placement/ketama.ts'
export {
  type MaglevOptions,
  type MaglevPlacement,
  maglev as maglevPlacement,
} from '../protocols/consistent-hashing/placement/maglev.ts'
export {
  type ModuloPlacement,
  modulo as moduloPlacement,
} from '../protocols/consistent-hashing/placement/modulo.ts'
export type {
  Member,
  Placement,
  PlacementFactory,
} from '../protocols/consistent-hashing/placement/placement.ts'
export {
  boundedMovement,
  capacityRespected,
  disruption,
  loadSpread,
  loadsOf,
  monotonicity,
  type PlacementViolation,
  type Places,
  replicationFactor,
  sameMembersSamePlacement,
} from '../protocols/consistent-hashing/placement/properties.ts'
export { redisSlot } from '../protocols/consistent-hashing/placement/redis-cluster.ts'
export {
  type RendezvousPlacement,
  rendezvous as rendezvousPlacement,
} from '../protocols/consistent-hashing/placement/rendezvous.ts'
export type {
  OwnedRange,
  Range as RingRange,
  RingPlacement,
} from '../protocols/consistent-hashing/placement/ring.ts'
export {
  rangesHeldBy,
  rangesOwnedBy,
  type Transfer as RangeTransfer,
  transfers as rangeTransfers,
} from '../protocols/consistent-hashing/placement/transfers.ts'
export {
  placementOf,
  preferenceList,
} from '../protocols/consistent-hashing/preference-list.ts'
export { noReadQuorumIsStale } from '../protocols/consistent-hashing/quorum-properties.ts'
export type { StoreOptions, StoreSettings } from '../protocols/consistent-hashing/settings.ts'
export type {
  MembershipChange,
  StoreMessage,
} from '../protocols/consistent-hashing/store-messages.ts'
export {
  nodesServeOnlyAfterTransfer,
  storeInvariants,
  storesGoForwards,
} from '../protocols/consistent-hashing/store-monotonicity.ts'
export { storeNode } from '../protocols/consistent-hashing/store-node.ts'
export {
  allReachTheLastView,
  everyKeyOnItsReplicas,
  loadSpreadWithinBound,
  movementBounded,
  noAcknowledgedStoreWriteLost,
  registersLinearizable,
  replicationFactorKept,
  sameMembersPlaceAlike,
  storeLiveness,
  storeSafety,
} from '../protocols/consistent-hashing/store-properties.ts'
export type { StoreNode } from '../protocols/consistent-hashing/store-state.ts'
export type { View } from '../protocols/consistent-hashing/view.ts'
export { storeSwarmTest } from '../protocols/swarm-tests/store.ts'
