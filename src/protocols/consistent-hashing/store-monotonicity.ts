import { getField, setField } from '../../simulator/data/kind.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { alwaysStep } from '../../simulator/properties/always-step.ts'
import { alwaysWithMemory } from '../../simulator/properties/always-with-memory.ts'
import {
  ChangeCursor,
  withChangeTracking,
} from '../../simulator/properties/changes/change-tracking.ts'
import {
  type CheckResult,
  filterByKind,
  type Monitor,
  type NodeView,
  type Property,
  toViolationMessage,
  type WatchedNodes,
} from '../../simulator/properties/property.ts'
import { shippedList } from '../../simulator/properties/shipped-list.ts'
import { compareVersions, neverWritten } from '../problems/key-value.ts'
import { preferenceList } from './preference-list.ts'
import { noReadQuorumIsStale } from './quorum-properties.ts'
import { storeNode } from './store-node.ts'
import type { StoreNode } from './store-state.ts'
import { isMember, isNewer, type View } from './view.ts'

type Progress = Pick<StoreNode, 'incarnation' | 'view' | 'cells'>

function readProgress({ incarnation, view, cells }: StoreNode): Progress {
  return { incarnation, view, cells: { ...cells } }
}

/** @param keys The keys to check. */
function checkProgress(
  before: Progress,
  { incarnation, view, cells }: Progress,
  { state: { id, settings } }: NodeView<StoreNode>,
  keys: readonly string[] = Object.keys(before.cells),
): CheckResult {
  if (incarnation !== before.incarnation || before.view === null) return true
  if (view === null || isNewer(before.view, view))
    return `${id} was in view ${before.view.number}, and is in view ${view?.number ?? 'none'}`
  for (const key of keys) {
    const [cell, current] = [getField(before.cells, key), getField(cells, key)]
    if (cell === undefined || compareVersions(current ?? neverWritten, cell) >= 0) continue
    if (current !== undefined || preferenceList(settings, view.members, key).includes(id))
      return `${id} had version ${cell.counter} of ${key}, and now has ${current?.counter ?? 'none'}`
  }
  return true
}

/** Checks only the keys that have changed, if those are known. */
function createMonitor(nodes: WatchedNodes): Monitor {
  const progress = new Map(
    filterByKind(nodes, storeNode).map(({ id, state }) => [id, readProgress(state)]),
  )
  let cursor = new ChangeCursor()
  let checkCount = 0
  return {
    changed(changed) {
      checkCount++
      const node = changed as NodeView<StoreNode>
      const { incarnation, view, cells } = node.state
      const before = progress.get(node.id)!
      const keys = cursor.advance(node, cells)
      if (keys === null || checkProgress(before, node.state, node, keys) !== true) {
        progress.set(node.id, readProgress(node.state))
        return toViolationMessage(checkProgress(before, node.state, node))
      }
      for (const key of keys)
        if (Object.hasOwn(cells, key)) setField(before.cells, key, cells[key])
        else delete before.cells[key]
      progress.set(node.id, { incarnation, view, cells: before.cells })
      return null
    },
    // A node that joins starts afresh.
    regrouped(node) {
      if (node.isThere) progress.set(node.id, readProgress(node.state as StoreNode))
      cursor = new ChangeCursor()
      return null
    },
    exercised: () => checkCount,
  }
}

/**
 * A store node's view and the versions of the keys that it replicates never regress, even across
 * crashes, unless it loses its disk.
 */
export const storesGoForwards = withChangeTracking(
  {
    ...alwaysStep('stores go forwards', storeNode, readProgress, checkProgress),
    monitor: createMonitor,
  },
  { [storeNode.kind]: ({ cells }: StoreNode) => cells },
)

/** By node, the latest view (numbered membership) for which it has received its new keys. */
type Transfers = Record<NodeId, { readonly incarnation: number; readonly view: number }>

/**
 * An incarnation that the membership service has admitted has received its keys (its transfer) in
 * every complete view in which it serves them. A view is complete once its members have finished
 * their transfers. A violation is reported as soon as a node learns that a view was completed
 * without it, even if no client reads a key that it lacks.
 */
export const nodesServeOnlyAfterTransfer = alwaysWithMemory(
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
export const storeInvariants: readonly Property[] = shippedList('storeInvariants', [
  noReadQuorumIsStale,
  storesGoForwards,
  nodesServeOnlyAfterTransfer,
])
