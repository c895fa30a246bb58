import { compareVersions, neverWritten } from '../../problems/key-value.ts'
import { alwaysStep } from '../../simulator/checkers/always-step.ts'
import {
  ChangeCursor,
  withChangeTracking,
} from '../../simulator/checkers/changes/change-tracking.ts'
import {
  type Answer,
  filterByKind,
  type Monitor,
  type NodeView,
  type Property,
  toViolationMessage,
  type WatchedNodes,
} from '../../simulator/checkers/property.ts'
import { getField, setField } from '../../simulator/data/kind.ts'
import { preferenceList } from './preference-list.ts'
import { storeNode } from './store-node.ts'
import type { StoreNode } from './store-state.ts'
import { isNewer } from './view.ts'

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
): Answer {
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
export const storesGoForwards: Property = withChangeTracking(
  {
    ...alwaysStep('stores go forwards', storeNode, readProgress, checkProgress),
    monitor: createMonitor,
  },
  { [storeNode.kind]: ({ cells }: StoreNode) => cells },
)
