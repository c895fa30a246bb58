import type { PlantedBug } from '../../problems/planted-bug.ts'
import { createHashRingDefinition, type HashRingOptions } from './hash-ring.ts'
import { getMember } from './membership.ts'
import { modulo } from './modulo.ts'
import type { Member, Placement } from './placement.ts'
import { RingPlacement } from './ring.ts'

/** The planted (deliberate) bugs of key placement, which the properties must detect. */
export type PlacementBug =
  'replicas-share-a-physical-node' | 'ring-depends-on-join-order' | 'hash-modulo-n'

/** A planted placement bug. */
export interface PlacementMutant extends PlantedBug {
  /** Builds the faulty placement. */
  readonly plant: (members: readonly Member[], options?: HashRingOptions) => Placement
}

/**
 * A faulty ring whose preference lists take the next virtual nodes without skipping repeated
 * physical nodes.
 */
class SharedNodeRing extends RingPlacement {
  override replicasFrom(virtualNode: number, count: number): readonly string[] {
    return Array.from(
      { length: count },
      (_, offset) => this.nodes[this.ownerOf(virtualNode + offset)]!,
    )
  }
}

function createSharedNodeRing(
  members: readonly Member[],
  options: HashRingOptions = {},
): RingPlacement {
  return new SharedNodeRing({
    ...createHashRingDefinition(members, options),
    rebuild: (newMembers) => createSharedNodeRing(newMembers, options),
  })
}

/**
 * A faulty ring that hashes virtual nodes from their member's index in the list instead of from its
 * id.
 */
function createJoinOrderRing(
  members: readonly Member[],
  options: HashRingOptions = {},
): RingPlacement {
  const definition = createHashRingDefinition(members, options)
  const inOrder = members.map(({ id }) => getMember(definition.members, id))
  return new RingPlacement({
    ...definition,
    members: inOrder,
    virtualNodes: (member) =>
      definition.virtualNodes({ ...member, id: `${inOrder.indexOf(member)}` }),
    rebuild: (newMembers) => createJoinOrderRing(newMembers, options),
  })
}

/** The planted placement bugs by name. Each is a faulty variant of `hashRing`. */
export const placementBugs: Readonly<Record<PlacementBug, PlacementMutant>> = {
  'replicas-share-a-physical-node': {
    id: 'H1',
    brokenRule: 'replicas of a key may land on virtual nodes of one physical node',
    violates: 'replication factor',
    plant: createSharedNodeRing,
  },
  'ring-depends-on-join-order': {
    id: 'H3',
    brokenRule: 'the ring depends on the order in which nodes were added',
    violates: 'same members, same placement',
    plant: createJoinOrderRing,
  },
  'hash-modulo-n': {
    id: 'H4',
    brokenRule: 'placement by `hash mod n`: nearly all keys move when a node joins',
    violates: 'bounded movement',
    plant: modulo,
  },
}
