// Which nodes hold a key in a view (a numbered membership), and which must fetch it.

import type { NodeId } from '../../simulator/node/context.ts'
import { getPartitioning, type PlacementSettings, type Repartitioning } from './partitioning.ts'
import type { Member, Placement } from './placement/placement.ts'
import type { View } from './view.ts'

/** Returns the placement that the store uses for `members`. */
export function placementOf(settings: PlacementSettings, members: readonly Member[]): Placement {
  return getPartitioning(settings, members).placement
}

/**
 * The preference list of `key` (DeCandia et al. 2007, §4.3): the nodes among `members` that hold
 * it, the primary first.
 */
export function preferenceList(
  settings: PlacementSettings,
  members: readonly Member[],
  key: string,
): readonly NodeId[] {
  return getPartitioning(settings, members).preferenceList(key)
}

/**
 * Returns the change in partitioning from the previous membership (`base`) to the view's members.
 */
export function getRepartitioning(
  settings: PlacementSettings,
  { base, members }: View,
): Repartitioning {
  return getPartitioning(settings, members).getChangeFrom(getPartitioning(settings, base))
}

/**
 * Returns whether `node` must fetch `key` from its previous replicas in an incomplete view, i.e.
 * one whose keys are still being transferred.
 */
export function receivesKey(
  settings: PlacementSettings,
  view: View,
  node: NodeId,
  key: string,
): boolean {
  // A node that lost its disk (`rebuilding`) fetches all its keys again.
  if (view.rebuilding.includes(node))
    return preferenceList(settings, view.members, key).includes(node)
  return getRepartitioning(settings, view).assignsNewKey(node, key)
}

/** Returns whether `node` may have to fetch any key in an incomplete view. */
export function mayReceiveKeys(settings: PlacementSettings, view: View, node: NodeId): boolean {
  return view.rebuilding.includes(node) || getRepartitioning(settings, view).mayAssignNewKeys(node)
}
