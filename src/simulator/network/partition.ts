import { UsageError } from '../kernel/errors.ts'

/** The nodes at the ends of a directed link. */
export type NodePair = readonly [from: string, to: string]

/**
 * The links that a partition cuts, as plain data. Nodes that it does not name are unaffected.
 * - `groups`: cuts both directions between different groups.
 * - `oneWay`: cuts the direction from `from` to `to` only.
 * - `bridge`: cuts the sides from each other, but not from the bridge node.
 * - `ring`: each node reaches only enough ring neighbours to form a majority, and all these
 *   majorities differ (Jepsen's majorities-ring).
 * - `isolate`: cuts one node from all others.
 */
export type PartitionShape =
  | { readonly shape: 'groups'; readonly groups: readonly (readonly string[])[] }
  | { readonly shape: 'oneWay'; readonly from: readonly string[]; readonly to: readonly string[] }
  | {
      readonly shape: 'bridge'
      readonly bridge: string
      readonly sides: readonly (readonly string[])[]
    }
  | { readonly shape: 'ring'; readonly ring: readonly string[] }
  | { readonly shape: 'isolate'; readonly node: string }

/** The directed pairs (from, to) that a shape cuts among the given nodes. */
export function listCutPairs(shape: PartitionShape, nodes: readonly string[]): NodePair[] {
  switch (shape.shape) {
    case 'groups':
      return pairsBetweenGroups(shape.groups)
    case 'oneWay':
      return shape.from.flatMap((from) =>
        shape.to.filter((to) => to !== from).map((to): NodePair => [from, to]),
      )
    case 'bridge':
      return pairsBetweenGroups(
        shape.sides.map((side) => side.filter((node) => node !== shape.bridge)),
      )
    case 'ring':
      return listRingCutPairs(shape.ring)
    case 'isolate':
      return pairsBetweenGroups([[shape.node], nodes.filter((node) => node !== shape.node)])
    default:
      return shape satisfies never
  }
}

/**
 * Lists the nodes that a shape names.
 * @throws UsageError if the shape is invalid.
 */
export function listNamedNodes(shape: PartitionShape): string[] {
  switch (shape.shape) {
    case 'groups':
      checkAtLeastTwoGroups(shape.groups, 'partition')
      return checkDistinct(shape.groups.flat(), 'partition')
    case 'oneWay':
      checkNoEmptyGroup([shape.from, shape.to], 'one-way partition')
      // A node may be in both lists: it then cannot reach `to`, and cannot be reached from `from`.
      return [
        ...checkDistinct(shape.from, 'one-way partition'),
        ...checkDistinct(shape.to, 'one-way partition'),
      ]
    case 'bridge':
      checkAtLeastTwoGroups(shape.sides, 'bridge partition')
      return checkDistinct([shape.bridge, ...shape.sides.flat()], 'bridge partition')
    case 'ring':
      checkDistinct(shape.ring, 'ring partition')
      if (shape.ring.length < 4)
        throw new UsageError(
          `Expected a ring partition of at least 4 nodes (a smaller ring cuts no link), got ${JSON.stringify(shape.ring)}.`,
        )
      return [...shape.ring]
    case 'isolate':
      return [shape.node]
    default:
      return shape satisfies never
  }
}

function checkDistinct(nodes: readonly string[], description: string): string[] {
  const seen = new Set<string>()
  for (const node of nodes) {
    if (seen.has(node))
      throw new UsageError(
        `Expected each node at most once in a ${description}, got ${JSON.stringify(node)} twice in ${JSON.stringify(nodes)}.`,
      )
    seen.add(node)
  }
  return [...nodes]
}

function checkAtLeastTwoGroups(groups: readonly (readonly string[])[], description: string): void {
  if (groups.length < 2)
    throw new UsageError(
      `Expected a ${description} with at least two groups, got ${JSON.stringify(groups)}; use isolate(node) to cut off one.`,
    )
  checkNoEmptyGroup(groups, description)
}

function checkNoEmptyGroup(groups: readonly (readonly string[])[], description: string): void {
  if (groups.some((group) => group.length === 0))
    throw new UsageError(
      `Expected a ${description} with a node in each group, got an empty one in ${JSON.stringify(groups)}.`,
    )
}

function pairsBetweenGroups(groups: readonly (readonly string[])[]): NodePair[] {
  const pairs: NodePair[] = []
  for (const sourceGroup of groups)
    for (const targetGroup of groups)
      if (sourceGroup !== targetGroup)
        for (const from of sourceGroup) for (const to of targetGroup) pairs.push([from, to])
  return pairs
}

function listRingCutPairs(ring: readonly string[]): NodePair[] {
  const size = ring.length
  const majority = Math.floor(size / 2) + 1
  // How many neighbours a node reaches on each side, rounded up.
  const neighboursPerSide = Math.ceil((majority - 1) / 2)
  const pairs: NodePair[] = []
  for (let i = 0; i < size; i++)
    for (let j = 0; j < size; j++) {
      const distance = Math.min((i - j + size) % size, (j - i + size) % size)
      if (distance > neighboursPerSide) pairs.push([ring[i]!, ring[j]!])
    }
  return pairs
}
