import { effect } from '@preact/signals'
import { equal } from '../simulator/data/equal.ts'
import { panels } from './display-options.ts'
import { formatUrlState, isSameLocation, parseUrlState } from './url-state.ts'
import type { Viewer } from './viewer.ts'

/** How long the state must be unchanged before the URL is updated. */
const debounceMs = 150
/** How long a location must be viewed to get its own browser history entry. */
const historyDwellMs = 1_000

/** The URL fragment that restores the viewer's current state. `UrlState` describes the fields. */
export function getCurrentFragment(viewer: Viewer): string {
  const { from, to } = viewer.viewport.view.value
  return formatUrlState({
    event: viewer.cursor.value,
    panel: viewer.display.panel.value,
    axis: viewer.viewport.axisKind.value,
    view: [from, to],
    cone: viewer.display.showsCone.value,
    find: viewer.query.value,
    lanes: viewer.display.arrangement.value.first,
    hidden: [...viewer.display.arrangement.value.hidden],
    isLarge: viewer.display.isLarge.value,
    changes: viewer.runs.changes.value,
    run: viewer.runs.showsBranch.value ? 'branch' : 'original',
  })
}

/**
 * Applies the URL fragment to the viewer, then keeps the two in sync so that Back works. Returns a
 * function that stops syncing.
 */
export function syncUrl(viewer: Viewer): () => void {
  applyFragment(location.hash)
  let currentHash = location.hash
  let enteredAt = performance.now()
  /** When the state first differed from the URL; `null` while they match. */
  let leftAt: number | null = null
  let timer = 0
  const dispose = effect(() => {
    const hash = getCurrentFragment(viewer)
    clearTimeout(timer)
    if (hash !== currentHash) leftAt ??= performance.now()
    timer = window.setTimeout(() => updateUrl(hash), debounceMs)
  })
  const onHash = () => {
    currentHash = location.hash
    enteredAt = performance.now()
    leftAt = null
    applyFragment(currentHash)
  }
  addEventListener('hashchange', onHash)
  return () => {
    dispose()
    clearTimeout(timer)
    removeEventListener('hashchange', onHash)
  }

  function updateUrl(hash: string): void {
    const isNewHistoryEntry =
      leftAt !== null && leftAt - enteredAt >= historyDwellMs && !isSameLocation(currentHash, hash)
    if (isNewHistoryEntry) history.pushState(null, '', hash)
    else if (hash !== currentHash) history.replaceState(null, '', hash)
    if (hash !== currentHash) enteredAt = performance.now()
    currentHash = hash
    leftAt = null
  }

  function applyFragment(hash: string): void {
    if (hash === '') return
    const { event, panel, axis, view, cone, changes, run, find, lanes, hidden, isLarge } =
      parseUrlState(hash)
    const hasSameChanges = equal(changes, viewer.runs.changes.value)
    if (!hasSameChanges || (run === 'branch') !== viewer.runs.showsBranch.value)
      viewer.setChanges(changes, run === 'branch')
    if (viewer.viewport.axisKind.value !== axis) viewer.viewport.switchAxis(axis)
    if (view) viewer.viewport.setView(...view)
    if (event !== null) viewer.select(event)
    viewer.display.panel.value = panels.find((name) => name === panel) ?? 'cluster'
    viewer.display.showsCone.value = cone
    viewer.query.value = find
    viewer.display.arrangement.value = { first: lanes, hidden: new Set(hidden) }
    viewer.display.isLarge.value = isLarge
  }
}
