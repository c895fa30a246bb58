import { batch, effect } from '@preact/signals'
import { scheme } from './display-options.ts'
import type { ShownRun } from './model/shown-run.ts'
import { type Change, selectBasePlan } from './model/what-if/changes.ts'
import { speeds } from './playback.ts'
import {
  formatUrlState,
  hasInvalidChange,
  isSameLocation,
  parseUrlState,
  type StoredChange,
  type UrlState,
} from './url-state.ts'
import type { Viewer } from './viewer.ts'

/** How long the state must be unchanged before the URL is updated. */
const debounceMs = 150
/** How long a location must be viewed to get its own browser history entry. */
const historyDwellMs = 1_000

/** Stands for the view on which a failure opens, so it also fits a page that is written again. */
const summaryFragment = '#summary'
const openingFragments = new WeakMap<Viewer, string>()

/** The URL fragment that restores the viewer's current state. */
export function getCurrentFragment(viewer: Viewer): string {
  const fragment = formatUrlState(readUrlState(viewer))
  return viewer.hasSummary && fragment === openingFragments.get(viewer) ? summaryFragment : fragment
}

function readUrlState(viewer: Viewer): UrlState {
  const { viewport, display, runs } = viewer
  const { from, to } = viewport.view.value
  const { property, part } = display.historySelection.value
  return {
    isSummary: viewer.showsSummary.value,
    event: viewer.cursor.value,
    step: viewer.summaryStepAtCursor.value,
    panel: display.panel.value,
    axis: viewport.axisKind.value,
    view: [from, to],
    cone: display.showsCone.value,
    hidesOutside: display.hidesOutside.value,
    find: viewer.query.value,
    lanes: display.arrangement.value.first,
    hidden: [...display.arrangement.value.hidden],
    hiddenTypes: [...display.hiddenTypes.value],
    comparedTo: viewer.comparedTo.value,
    field: viewer.colours.watchedField.value,
    history: [property, part],
    legend: display.legendChoice.value,
    speed: viewer.speed.value,
    scheme: scheme.value,
    isLarge: display.isLarge.value,
    isShrunk: runs.baseline.value === runs.shrunk,
    changes: runs.changes.value,
    run: runs.showsBranch.value ? 'branch' : 'original',
  }
}

/** Ignores what the page does not have, because watch mode keeps the URL for another run. */
function applyUrlState(viewer: Viewer, state: UrlState): void {
  const { runs, viewport, display } = viewer
  const { event, step, view, comparedTo, field } = state
  const changes = migrateChanges(state.changes, (state.isShrunk && runs.shrunk) || runs.original)
  viewer.showsSummary.value = false
  viewer.setChanges(changes, state.run === 'branch', state.isShrunk)
  viewport.switchAxis(state.axis)
  if (event !== null) viewer.select(event)
  if (step !== null && (state.isSummary || viewer.showsExplainedRun.value))
    viewer.selectSummaryStep(step)
  // Selecting scrolls to the selection, which the view need not contain.
  if (view) viewport.setView(...view)
  if (state.isSummary) viewer.showSummary()
  display.panel.value = display.panels.find((name) => name === state.panel) ?? display.panels[0]!
  display.showsCone.value = state.cone
  display.hidesOutside.value = state.hidesOutside
  display.arrangement.value = { first: state.lanes, hidden: new Set(state.hidden) }
  display.hiddenTypes.value = new Set(state.hiddenTypes)
  display.legendChoice.value = state.legend
  display.isLarge.value = state.isLarge
  scheme.value = state.scheme ?? scheme.value
  viewer.query.value = state.find
  viewer.speed.value = speeds.find((speed) => speed === state.speed) ?? 1
  const { timeline, recording, live } = viewer.run.value
  viewer.comparedTo.value = comparedTo !== null && comparedTo < timeline.length ? comparedTo : null
  viewer.colours.watchedField.value = live && field && recording.nodes[field.node] ? field : null
  const [property, part] = state.history
  const picture = recording.pictures[property]?.picture
  const hasPart = picture?.linearizations[part] ?? picture?.cycles[part]
  display.historySelection.value = { property: picture ? property : 0, part: hasPart ? part : 0 }
}

/** Looks up the faults that are named by their index. */
function migrateChanges(stored: readonly StoredChange[], { recording, live }: ShownRun): Change[] {
  if (live === null) return []
  const current = stored.filter((change) => change.type !== 'without')
  return stored.flatMap((change): Change | [] => {
    if (change.type !== 'without') return change
    const entry = selectBasePlan(recording.plan, current, live).faults[change.fault]
    return entry === undefined ? [] : { type: 'remove', kind: 'fault', entry }
  })
}

/**
 * Applies the URL fragment to the viewer, then keeps the two in sync so that Back works. Returns a
 * function that stops syncing.
 */
export function syncUrl(viewer: Viewer): () => void {
  const opening = formatUrlState(readUrlState(viewer))
  openingFragments.set(viewer, opening)
  applyFragment(location.hash)
  let currentHash = location.hash
  let enteredAt = performance.now()
  /** When the state first differed from the URL; `null` while they match. */
  let leftAt: number | null = null
  let timer = 0
  let pendingHash = currentHash
  /** The screen of the current history entry; `null` while an entry is being restored. */
  let wasSummary: boolean | null = viewer.showsSummary.value
  const dispose = effect(() => {
    const hash = getCurrentFragment(viewer)
    const isSummary = viewer.showsSummary.value
    clearTimeout(timer)
    if (wasSummary !== null && isSummary !== wasSummary) {
      // However briefly a screen was shown, Back returns to its last view.
      updateUrl(pendingHash)
      updateUrl(hash, true)
      wasSummary = isSummary
    }
    pendingHash = hash
    if (hash !== currentHash) leftAt ??= performance.now()
    timer = window.setTimeout(() => updateUrl(hash), debounceMs)
  })
  const onHash = () => {
    currentHash = location.hash
    enteredAt = performance.now()
    leftAt = null
    wasSummary = null
    applyFragment(currentHash)
    wasSummary = viewer.showsSummary.value
  }
  addEventListener('hashchange', onHash)
  return () => {
    dispose()
    clearTimeout(timer)
    removeEventListener('hashchange', onHash)
  }

  function updateUrl(hash: string, isOtherScreen = false): void {
    const hasDwelt = leftAt !== null && leftAt - enteredAt >= historyDwellMs
    if (isOtherScreen || (hasDwelt && !isSameLocation(currentHash, hash)))
      history.pushState(null, '', hash)
    else if (hash !== currentHash) history.replaceState(null, '', hash)
    if (hash !== currentHash) enteredAt = performance.now()
    currentHash = hash
    leftAt = null
  }

  function applyFragment(hash: string): void {
    if (hash === '') return
    if (hasInvalidChange(hash)) {
      const text = 'The link is not opened: one of its changes is damaged or nested too deeply.'
      viewer.notice.value = { text }
      return
    }
    batch(() => applyUrlState(viewer, parseUrlState(hash === summaryFragment ? opening : hash)))
  }
}
