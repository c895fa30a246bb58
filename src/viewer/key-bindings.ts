import { copyLink } from './clipboard.ts'
import { hideLane, moveLane, shiftLane, showAllLanes } from './diagram/lane-actions.ts'
import { panels, panelTitles } from './display-options.ts'
import { findNextStop, type StopKind } from './navigation.ts'
import { openMenuAtCursor } from './panels/what-if-menu.tsx'
import type { Viewer } from './viewer.ts'

interface KeyBinding {
  /** Values of `KeyboardEvent.key`. */
  readonly keys: readonly string[]
  readonly description: string
  run(viewer: Viewer): unknown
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
    { keys: next, description: `next ${item}`, run: (viewer) => move(viewer, 1) },
    { keys: previous, description: `previous ${item}`, run: (viewer) => move(viewer, -1) },
  ]
}

/** Moves to the nearest event of a kind. */
export const goToStop =
  (stop: StopKind): Move =>
  (viewer, direction) =>
    viewer.select(
      findNextStop(
        viewer.run.value.timeline,
        viewer.cursor.value,
        stop,
        direction,
        viewer.display.folded.value,
      ),
    )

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
  const stepIndex = viewer.currentStep.value ?? (direction > 0 ? -1 : viewer.steps.length)
  viewer.showStep(stepIndex + direction)
}

/** Scrolls the diagram by a fraction of its visible width. */
const pan =
  (fraction: number) =>
  (viewer: Viewer): void => {
    const { from, to } = viewer.viewport.view.value
    viewer.viewport.setView(from + fraction * (to - from), to + fraction * (to - from))
  }

/** Applies an action to the lane of the selected event's node. */
const withCurrentLane =
  (action: (viewer: Viewer, id: string) => void) =>
  (viewer: Viewer): void => {
    const { recording, timeline } = viewer.run.value
    const node = recording.nodes[timeline.entryNodes[viewer.cursor.value]!]
    if (node !== undefined) action(viewer, node.id)
  }

/** All keyboard shortcuts, as listed by `?`. */
export const keyBindings: readonly KeyBinding[] = [
  ...bindMoves('event', ['ArrowRight'], ['ArrowLeft'], goToStop('event')),
  ...bindMoves(
    'event at the same node',
    ['ArrowDown', 'n'],
    ['ArrowUp', 'p'],
    goToStop('same node'),
  ),
  ...bindMoves('fault', ['f'], ['F'], goToStop('fault')),
  ...bindMoves('violation', ['v'], ['V'], goToStop('violation')),
  ...bindMoves('step to the failure', ['s'], ['S'], goToFailureStep),
  ...bindMoves('change of the followed field', ['x'], ['X'], goToFieldChange),
  {
    keys: ['c'],
    description: 'the event that caused this one',
    run: (viewer) => {
      const cause = viewer.run.value.timeline.entryCauses[viewer.cursor.value]!
      if (cause >= 0) viewer.select(cause)
    },
  },
  {
    keys: ['Home'],
    description: 'the first event',
    run: (viewer) => viewer.select(0),
  },
  {
    keys: ['End'],
    description: 'the last event',
    run: (viewer) => viewer.select(viewer.run.value.timeline.length - 1),
  },
  {
    keys: [' '],
    description: 'play and pause',
    run: (viewer) => toggle(viewer.isPlaying),
  },
  {
    keys: ['l'],
    description: 'toggle the light cones of the selected event',
    run: (viewer) => toggle(viewer.display.showsCone),
  },
  {
    keys: ['h'],
    description: 'hide and show what is outside the light cones',
    run: (viewer) => {
      toggle(viewer.display.hidesOutside)
      if (viewer.display.hidesOutside.value) viewer.display.showsCone.value = true
    },
  },
  {
    keys: ['d'],
    description: 'compare states with this moment, and stop comparing',
    run: (viewer) => {
      viewer.comparedTo.value = viewer.comparedTo.value === null ? viewer.cursor.value : null
      viewer.display.panel.value = 'state'
    },
  },
  {
    keys: ['+', '='],
    description: 'zoom in',
    run: (viewer) => viewer.viewport.zoomBy(2),
  },
  {
    keys: ['-'],
    description: 'zoom out',
    run: (viewer) => viewer.viewport.zoomBy(0.5),
  },
  {
    keys: ['0'],
    description: 'show the whole run',
    run: (viewer) => viewer.viewport.showAll(),
  },
  { keys: ['['], description: 'move the view to the left', run: pan(-0.4) },
  { keys: [']'], description: 'move the view to the right', run: pan(0.4) },
  {
    keys: ['t'],
    description: 'move the lane of this event to the top',
    run: withCurrentLane((viewer, id) => moveLane(viewer, id, 0)),
  },
  {
    keys: [','],
    description: 'move its lane up',
    run: withCurrentLane((viewer, id) => shiftLane(viewer, id, -1)),
  },
  {
    keys: ['.'],
    description: 'move its lane down',
    run: withCurrentLane((viewer, id) => shiftLane(viewer, id, 1)),
  },
  { keys: ['i'], description: 'hide its lane', run: withCurrentLane(hideLane) },
  { keys: ['I'], description: 'show all lanes', run: showAllLanes },
  {
    keys: ['b'],
    description: 'large text, for a projector',
    run: (viewer) => toggle(viewer.display.isLarge),
  },
  {
    keys: ['k'],
    description: 'show the legend',
    run: (viewer) => toggle(viewer.display.showsLegend),
  },
  {
    keys: ['a'],
    description: 'all messages, or only those of the steps',
    run: (viewer) => viewer.toggleFocus(),
  },
  {
    keys: ['o'],
    description: 'time to scale, or event by event',
    run: (viewer) => viewer.viewport.switchAxis(),
  },
  ...panels.map((panel, index) => ({
    keys: [String(index + 1)],
    description: `the panel “${panelTitles[panel]}”`,
    run: (viewer: Viewer) => {
      viewer.display.panel.value = panel
    },
  })),
  {
    keys: ['Enter', 'e'],
    description: 'what else could have happened at the chosen event',
    run: openMenuAtCursor,
  },
  {
    keys: ['/'],
    description:
      'search the events; Enter or ↓ goes to the next match, Shift+Enter or ↑ to the previous one',
    run: (viewer) => {
      viewer.display.panel.value = 'events'
      viewer.isSearching.value = true
    },
  },
  {
    keys: ['Escape'],
    description: 'close the menu; end the search',
    run: (viewer) => {
      if (viewer.menuAnchor.value === null) viewer.query.value = ''
      viewer.menuAnchor.value = null
    },
  },
  { keys: ['y'], description: 'copy a link to this view', run: copyLink },
  {
    keys: ['?'],
    description: 'this list',
    run: (viewer) => toggle(viewer.display.helpIsOpen),
  },
]

/** Installs the shortcuts globally, except for keys that the focused element handles itself. */
export function listenToKeys(viewer: Viewer): () => void {
  const onKey = (event: KeyboardEvent) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) return
    if (viewer.display.helpIsOpen.value && event.key !== '?') return
    if (handlesKeyItself(event.target, event.key)) return
    const binding = keyBindings.find(({ keys }) => keys.includes(event.key))
    if (!binding) return
    event.preventDefault()
    binding.run(viewer)
  }
  addEventListener('keydown', onKey)
  return () => removeEventListener('keydown', onKey)
}

export function handlesKeyItself(target: EventTarget | null, key: string): boolean {
  if (!(target instanceof HTMLElement)) return false
  if (target instanceof HTMLInputElement && target.type === 'range')
    return key.startsWith('Arrow') || key === 'Home' || key === 'End'
  if (target instanceof HTMLInputElement && target.type === 'checkbox') return key === ' '
  if (target.matches('input, select, textarea')) return true
  if (target.matches('button, summary, a')) return key === ' ' || key === 'Enter'
  return false
}
