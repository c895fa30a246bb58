import { UsageError } from '../../../simulator/kernel/errors.ts'
import * as is from '../../../simulator/options/checks.ts'
import { keyHash } from './hashes/key-hash.ts'
import { Word64 } from './hashes/word64.ts'
import { createMembership } from './membership.ts'
import type { Member } from './placement.ts'
import { type RingDefinition, RingPlacement, type RingPoints, sortPoints } from './ring.ts'

/** Options for `hashRing`. */
export interface HashRingOptions {
  /**
   * Virtual nodes per unit of weight. With 128, a node's share of the keys has a relative standard
   * error of 1/√128, about 9% (Lamping & Veach 2014, table of bucket sizes).
   * @defaultValue 128
   */
  readonly virtualNodes?: number
}

const VIRTUAL_NODES = 128
const VIRTUAL_NODES_MAX = 1_000_000

/** 2^52. Positions are exact in a double, and collisions between virtual nodes are negligible. */
const CIRCUMFERENCE = 4_503_599_627_370_496

const checkOptions = is.options<HashRingOptions>({ virtualNodes: is.size() })

/** Handlers often build the same ring for each key, which costs a hundred times the lookup. */
const recentPoints = new Map<string, RingPoints>()
const RECENT_RINGS_MAX = 64
/** A larger ring is not kept. A point takes 12 bytes, so all kept rings take at most 15 MB. */
const SHARED_POINTS_MAX = 20_000

/** Scratch space for the 64-bit hash. `top52()` gives its upper 52 bits as a number. */
const hash = new Word64()

function getKeyPosition(key: string): number {
  return keyHash(key, 0, hash).top52()
}

function countVirtualNodes({ id, weight }: Required<Member>, virtualNodes: number): number {
  const count = Math.floor(virtualNodes * weight + 0.5)
  if (count < 1 || count > VIRTUAL_NODES_MAX) {
    throw new UsageError(
      `Expected weight × \`virtualNodes\` to give each member 1 to ${VIRTUAL_NODES_MAX} virtual nodes, ` +
        `got ${weight} × ${virtualNodes} for '${id}'; choose weights around 1.`,
    )
  }
  return count
}

/**
 * Returns the standard hash ring's definition. The deliberately faulty rings of bugs.ts override
 * parts of it.
 */
export function createHashRingDefinition(
  members: readonly Member[],
  options: HashRingOptions,
): Omit<RingDefinition, 'rebuild'> {
  const { virtualNodes = VIRTUAL_NODES } = checkOptions(options, 'hashRing()')
  return {
    algorithm: 'ring',
    members: createMembership(members),
    circumference: CIRCUMFERENCE,
    virtualNodes: (member) =>
      Array.from({ length: countVirtualNodes(member, virtualNodes) }, (_, index) =>
        getKeyPosition(`${member.id}#${index}`),
      ),
    position: getKeyPosition,
  }
}

/**
 * Creates the hash ring of Karger et al. (1997), with virtual nodes in proportion to weight and N
 * distinct replicas as in Dynamo (DeCandia et al. 2007, §4.2, §4.3). A join moves keys only to the
 * new member, and a leave moves only the departing member's keys.
 * @example
 * const ring = hashRing([{ id: 'n1' }, { id: 'n2' }, { id: 'n3', weight: 2 }])
 * const [primary, backup] = ring.place('user:42', 2)
 * const larger = ring.join({ id: 'n4' }) // `ring` is unchanged
 */
export function hashRing(members: readonly Member[], options: HashRingOptions = {}): RingPlacement {
  const definition: RingDefinition = {
    ...createHashRingDefinition(members, options),
    rebuild: (newMembers) => hashRing(newMembers, options),
  }
  const memberKeys = definition.members.map(({ id, weight }) => `${weight} ${id.length} ${id}`)
  const key = `${options.virtualNodes} ${memberKeys}`
  const points = recentPoints.get(key) ?? sortPoints(definition)
  if (recentPoints.size >= RECENT_RINGS_MAX) recentPoints.clear()
  if (points.owners.length <= SHARED_POINTS_MAX) recentPoints.set(key, points)
  return new RingPlacement(definition, points)
}
