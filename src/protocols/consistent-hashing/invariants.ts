import { alwaysWithMemory } from '../../checkers/always-with-memory.ts'
import type { Property } from '../../checkers/property.ts'
import type { NodeId } from '../../node/context.ts'
import { noReadQuorumIsStale } from './quorum-properties.ts'
import { storeNode } from './store-node.ts'
import { storesGoForwards } from './store-properties.ts'
import type { StoreNode } from './store-state.ts'
import { isMember, type View } from './view.ts'

/** By node, its latest finished transfer. */
type Transfers = Record<NodeId, { readonly incarnation: number; readonly view: number }>

/**
 * An admitted incarnation has finished its transfer in every complete view whose keys it serves.
 * This fails as soon as a node learns that a view was completed without it, whether or not a
 * client then reads one of the keys that it lacks.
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

/** The number of the complete view whose keys the node claims to have, or 0 if it claims none. */
function findServedView(
  { id }: StoreNode,
  { number, members, base, rebuilding, complete }: View,
): number {
  if (complete) return isMember(members, id) ? number : 0
  return isMember(base, id) && !rebuilding.includes(id) ? number - 1 : 0
}

/** The store's internal invariants. They fail at the faulty step, before a client could notice. */
export const storeInvariants: readonly Property[] = [
  noReadQuorumIsStale,
  storesGoForwards,
  nodesServeOnlyAfterTransfer,
]
