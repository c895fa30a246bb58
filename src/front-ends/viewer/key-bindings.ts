import { copyLink } from './clipboard.ts'
import { hideLane, moveLane, shiftLane, showAllLanes } from './diagram/lane-actions.ts'
import { type Panel, panels, panelTitles } from './display-options.ts'
import { findImportantStep } from './model/summary-steps.ts'
import { findNextStop, type StopKind } from './navigation.ts'
import { openMenuAtCursor } from './panels/what-if-menu.tsx'
import type { Viewer } from './viewer.ts'

interface KeyBinding {
  /** Values of `KeyboardEvent.key`. */
  readonly keys: readonly string[]
  readonly description: string
  /** The panel that it opens. A page without that panel lacks the key. */
  readonly panel?: Panel
  run(viewer: Viewer): unknown
}

function bind(keys: string[], description: string, run: KeyBinding['run']): KeyBinding {
  return { keys, description, run }
}

/** Binds keys to a panel, and to an action in it. */
function bindPanel(
  keys: string[],
  panel: Panel,
  description: string,
  action?: KeyBinding['run'],
): KeyBinding {
  const run = (viewer: Viewer) => {
    viewer.display.panel.value = panel
    action?.(viewer)
  }
  return { keys, description, panel, run }
}

const keyLabels: Readonly<Record<string, string>> = {
  ArrowRight: '→',
  ArrowLeft: '←',
  ArrowDown: '↓',
  ArrowUp: '↑',
  ' ': 'Space',
  '-': '−',
}

/** A key's name in the help dialog. */
export function formatKey(key: string): string {
  if (/^[A-Z]$/.test(key)) return `Shift+${key}`
  return keyLabels[key] ?? (key.length === 1 ? key.toUpperCase() : key)
}

function toggle(flag: { value: boolean }): void {
  flag.value = !flag.value
}

type Move = (viewer: Viewer, direction: 1 | -1) => void

/** Binds keys to the next and to the previous item of a kind. */
function bindMoves(item: string, next: string[], previous: string[], move: Move): KeyBinding[] {
  return [
    bind(next, `next ${item}`, (viewer) => move(viewer, 1)),
    bind(previous, `previous ${item}`, (viewer) => move(viewer, -1)),
  ]
}

const goToImportantStep: Move = (viewer, direction) => {
  const { summarySteps, summaryStepAtCursor, cursor } = viewer
  // An event that is no step lies between two steps.
  const from =
    summaryStepAtCursor.value ??
    summarySteps.findLastIndex(({ event }) => event < cursor.value) + 0.5
  viewer.selectSummaryStep(findImportantStep(summarySteps, from, direction))
}

/** Moves to the nearest event of a kind. The summary's run has the same faults on both screens. */
export const goToStop =
  (stop: StopKind): Move =>
  (viewer, direction) => {
    const { run, cursor, display, hasSummary, showsExplainedRun } = viewer
    if (stop === 'fault' && hasSummary && showsExplainedRun.value)
      goToImportantStep(viewer, direction)
    else
      viewer.select(
        findNextStop(run.value.timeline, cursor.value, stop, direction, display.folded.value),
      )
  }

const goToFieldChange: Move = (viewer, direction) => {
  const cursor = viewer.cursor.value
  const entries = viewer.colours.watchedFieldChanges.value.map(({ entry }) => entry)
  const next =
    direction > 0
      ? entries.find((entry) => entry > cursor)
      : entries.findLast((entry) => entry < cursor)
  if (next !== undefined) viewer.select(next)
}

const goToFailureStep: Move = (viewer, direction) => {
  const { steps, runs, currentStep, cursor } = viewer
  // The original run has other events and times than the steps.
  if (runs.baseline.value !== runs.explained) {
    viewer.showStep(direction > 0 ? 0 : steps.length - 1)
    return
  }
  viewer.showExplainedRun()
  if (currentStep.value !== null) viewer.showStep(currentStep.value + direction)
  else if (direction > 0) viewer.showStep(steps.findIndex(({ entry }) => entry > cursor.value))
  else viewer.showStep(steps.findLastIndex(({ entry }) => entry < cursor.value))
}

/** Scrolls the diagram by a fraction of its visible width. */
const pan =
  (fraction: number) =>
  ({ viewport }: Viewer): void => {
    const { from, to } = viewport.view.value
    viewport.setView(from + fraction * (to - from), to + fraction * (to - from))
  }

/** Applies an action to the lane of the selected event's node. */
const withCurrentLane =
  (action: (viewer: Viewer, id: string) => void) =>
  (viewer: Viewer): void => {
    const { recording, timeline } = viewer.run.value
    const node = recording.nodes[timeline.entryNodes[viewer.cursor.value]!]
    if (node !== undefined) action(viewer, node.id)
  }

const goToSummaryStep: Move = (viewer, direction) =>
  viewer.selectSummaryStep(viewer.selectedSummaryStep.value + direction)

const summaryBindings: readonly KeyBinding[] = [
  ...bindMoves(
    'step',
    ['ArrowDown', 'ArrowRight', 's'],
    ['ArrowUp', 'ArrowLeft', 'S'],
    goToSummaryStep,
  ),
  ...bindMoves('fault, named request or marked step', ['f'], ['F'], goToImportantStep),
  bind(['Home'], 'the first step', (viewer) => viewer.selectSummaryStep(0)),
  bind(['End'], 'the last step', (viewer) =>
    viewer.selectSummaryStep(viewer.summarySteps.length - 1),
  ),
]

const traceBindings: readonly KeyBinding[] = [
  ...bindMoves('event', ['ArrowRight'], ['ArrowLeft'], goToStop('event')),
  ...bindMoves(
    'event at the same node',
    ['ArrowDown', 'n'],
    ['ArrowUp', 'p'],
    goToStop('same node'),
  ),
  ...bindMoves('fault, named request or marked step', ['f'], ['F'], goToStop('fault')),
  ...bindMoves('violation', ['v'], ['V'], goToStop('violation')),
  ...bindMoves('step to the failure', ['s'], ['S'], goToFailureStep),
  ...bindMoves('change of the followed field', ['x'], ['X'], goToFieldChange),
  bind(['c'], 'the event that caused this one', (viewer) => {
    const cause = viewer.run.value.timeline.entryCauses[viewer.cursor.value]!
    if (cause >= 0) viewer.select(cause)
  }),
  bind(['Home'], 'the first event', (viewer) => viewer.select(0)),
  bind(['End'], 'the last event', (viewer) => viewer.select(viewer.run.value.timeline.length - 1)),
  bind([' '], 'play and pause', (viewer) => toggle(viewer.isPlaying)),
  bind(['l'], 'toggle the light cones of the selected event', (viewer) =>
    toggle(viewer.display.showsCone),
  ),
  bind(['h'], 'hide and show what is outside the light cones', ({ display }) => {
    toggle(display.hidesOutside)
    if (display.hidesOutside.value) display.showsCone.value = true
  }),
  bindPanel(
    ['d'],
    'state',
    'compare states with this moment, and stop comparing',
    ({ comparedTo, cursor }) => {
      comparedTo.value = comparedTo.value === null ? cursor.value : null
    },
  ),
  bind(['+', '='], 'zoom in', (viewer) => viewer.viewport.zoomBy(2)),
  bind(['-'], 'zoom out', (viewer) => viewer.viewport.zoomBy(0.5)),
  bind(['0'], 'show the whole run', (viewer) => viewer.viewport.showAll()),
  bind(['['], 'move the view to the left', pan(-0.4)),
  bind([']'], 'move the view to the right', pan(0.4)),
  bind(
    ['t'],
    'move the lane of this event to the top',
    withCurrentLane((viewer, id) => moveLane(viewer, id, 0)),
  ),
  bind(
    [','],
    'move its lane up',
    withCurrentLane((viewer, id) => shiftLane(viewer, id, -1)),
  ),
  bind(
    ['.'],
    'move its lane down',
    withCurrentLane((viewer, id) => shiftLane(viewer, id, 1)),
  ),
  bind(['i'], 'hide its lane', withCurrentLane(hideLane)),
  bind(['I'], 'show all lanes', showAllLanes),
  bind(['k'], 'show the legend', ({ display }) => {
    display.legendChoice.value = !display.showsLegend.value
  }),
  bind(['a'], 'all messages, or only those of the steps', (viewer) => viewer.toggleFocus()),
  bind(['o'], 'time to scale, or event by event', (viewer) => viewer.viewport.switchAxis()),
  ...panels.map((panel, index) =>
    bindPanel([String(index + 1)], panel, `the panel “${panelTitles[panel]}”`),
  ),
  bind(['Enter', 'e'], 'what else could have happened at the chosen event', openMenuAtCursor),
  bindPanel(
    ['/'],
    'events',
    'search the events; Enter or ↓ goes to the next match, Shift+Enter or ↑ to the previous one',
    (viewer) => {
      viewer.isSearching.value = true
    },
  ),
  bind(['Escape'], 'close the menu; end the search', ({ menuAnchor, query }) => {
    if (menuAnchor.value === null) query.value = ''
    menuAnchor.value = null
  }),
]

const commonBindings: readonly KeyBinding[] = [
  bind(['b'], 'large text, for a projector', (viewer) => toggle(viewer.display.isLarge)),
  bind(['y'], 'copy a link to this view', copyLink),
  bind(['?'], 'this list', (viewer) => toggle(viewer.display.helpIsOpen)),
]

/** Returns the keyboard shortcuts of the current screen, as listed by `?`. */
export function listKeyBindings({ showsSummary, display }: Viewer): KeyBinding[] {
  return [...(showsSummary.value ? summaryBindings : traceBindings), ...commonBindings].filter(
    ({ panel }) => panel === undefined || display.panels.includes(panel),
  )
}

/** The controls that a click operates, and that therefore need no key after it. */
const clickedControls = 'button, summary, a, [type="checkbox"], [type="radio"]'

/**
 * Installs the shortcuts globally, except for keys that the focused element handles itself. A control
 * that has the focus only because it was clicked leaves all keys to the shortcuts.
 */
export function listenToKeys(viewer: Viewer): () => void {
  let clicked: Element | null = null
  const onPointerDown = ({ target }: PointerEvent) => {
    const element = target as Element
    clicked = (element.closest('label')?.control ?? element).closest(clickedControls)
  }
  const onKey = (event: KeyboardEvent) => {
    if (event.key === 'Tab') clicked = null
    if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) return
    if (viewer.display.helpIsOpen.value && event.key !== '?') return
    if (event.target !== clicked && handlesKeyItself(event.target, event.key)) return
    const binding = listKeyBindings(viewer).find(({ keys }) => keys.includes(event.key))
    if (!binding) return
    event.preventDefault()
    binding.run(viewer)
  }
  addEventListener('pointerdown', onPointerDown)
  addEventListener('keydown', onKey)
  return () => {
    removeEventListener('pointerdown', onPointerDown)
    removeEventListener('keydown', onKey)
  }
}

export function handlesKeyItself(target: EventTarget | null, key: string): boolean {
  if (!(target instanceof HTMLElement)) return false
  if (target instanceof HTMLInputElement && target.type === 'range')
    return key.startsWith('Arrow') || key === 'Home' || key === 'End'
  if (target instanceof HTMLInputElement && target.type === 'checkbox') return key === ' '
  if (target instanceof HTMLInputElement && target.type === 'radio')
    return key === ' ' || key.startsWith('Arrow')
  if (target.matches('input, select, textarea')) return true
  if (target.matches('button, summary, a')) return key === ' ' || key === 'Enter'
  return false
}
