import { alwaysWithMemory } from '../../simulator/checkers/always-with-memory.ts'
import type { Property } from '../../simulator/checkers/property.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { noReadQuorumIsStale } from './quorum-properties.ts'
import { storesGoForwards } from './store-monotonicity.ts'
import { storeNode } from './store-node.ts'
import type { StoreNode } from './store-state.ts'
import { isMember, type View } from './view.ts'

/** By node, the latest view (numbered membership) for which it has received its new keys. */
type Transfers = Record<NodeId, { readonly incarnation: number; readonly view: number }>

/**
 * An incarnation that the membership service has admitted has received its keys (its transfer) in
 * every complete view in which it serves them. A view is complete once its members have finished
 * their transfers. A violation is reported as soon as a node learns that a view was completed
 * without it, even if no client reads a key that it lacks.
 */
export const nodesServeOnlyAfterTransfer: Property = alwaysWithMemory(
  'nodes serve only after their transfer',
  storeNode,
  (): Transfers => ({}),
  (transfers, state) => {
    const { id, incarnation, admitted, view, transferred } = state
    if (view === null || !admitted) return true
    const latest = transfers[id]
    // The first view has no transfer.
    const finished = latest?.incarnation === incarnation ? latest.view : 1
    const served = findServedView(state, view)
    if (finished < served)
      return `${id} serves the keys of view ${served} without having received them`
    if (transferred && finished < view.number) transfers[id] = { incarnation, view: view.number }
    return true
  },
)

/**
 * Returns the number of the complete view whose keys the node claims to have, or 0 if it claims
 * none. `base` is the membership of the previous view, and `rebuilding` lists the members that lost
 * their disk.
 */
function findServedView(
  { id }: StoreNode,
  { number, members, base, baseNumber = number - 1, rebuilding, complete }: View,
): number {
  if (complete) return isMember(members, id) ? number : 0
  return isMember(base, id) && !rebuilding.includes(id) ? baseNumber : 0
}

/**
 * The store's internal invariants. A violation is reported at the faulty step, before a client
 * could notice it.
 */
export const storeInvariants: readonly Property[] = [
  noReadQuorumIsStale,
  storesGoForwards,
  nodesServeOnlyAfterTransfer,
]
