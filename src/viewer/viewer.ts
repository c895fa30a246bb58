import { batch, computed, effect, signal } from '@preact/signals'
import type { Micros } from '../simulator/kernel/time.ts'
import { createColouring, whenIdle } from './colouring.ts'
import { getMenuAnchor, type MenuAnchor } from './controls/menu-anchor.ts'
import { DisplayOptions } from './display-options.ts'
import type { EmbeddedData } from './embedded-data.ts'
import { Forecaster } from './forecast/forecaster.ts'
import { computeCone } from './model/cone.ts'
import { findFailureStep } from './model/failure-focus.ts'
import { searchEntries } from './model/search.ts'
import type { ShownRun } from './model/shown-run.ts'
import type { MenuTarget } from './model/what-if/change-options.ts'
import type { Change } from './model/what-if/changes.ts'
import { findViolationEntry } from './model/what-if/failure-probability.ts'
import { createRunSelection } from './run-selection.ts'
import { createViewport } from './viewport.ts'

/** Selecting a step zooms in to this many events if more than `maxLegibleEvents` are visible. */
const stepContextEvents = 60
const maxLegibleEvents = 200

/** Runs with up to this many steps open with evenly spaced events. */
const maxOrderAxisSteps = 100

/**
 * The viewer's state, as signals: the user's choices and the values derived from them. An "entry"
 * is an index into the run's event log; a "branch" is a re-run with what-if changes.
 */
export function createViewer(embedded: EmbeddedData) {
  const runs = createRunSelection(embedded)
  /** The run that is shown; short for `runs.run`. */
  const { run } = runs
  const display = new DisplayOptions()
  /** The selected entry. */
  const cursor = signal(0)
  /** The displayed time; between events during playback. */
  const playhead = signal<Micros>(0)
  /** The event search query. */
  const query = signal('')
  /** Set to move the focus to the search box. */
  const isSearching = signal(false)
  /** Entries that match the query; `null` without a query. */
  const matches = computed(() =>
    query.value.trim() === '' ? null : searchEntries(run.value.timeline, query.value),
  )
  /** The target and position of the open what-if menu. */
  const menuAnchor = signal<(MenuAnchor & { readonly target: MenuTarget }) | null>(null)
  /** Estimates the failure probability over time. */
  const forecaster = new Forecaster()
  /** The current toast. */
  const notice = signal<{ readonly text: string } | null>(null)
  const isPlaying = signal(false)
  const speed = signal(1)
  /** The entry to diff states against; `null` for the previous step. */
  const comparedTo = signal<number | null>(null)
  /** Each entry's causal relation to the selected one; `null` unless that is displayed. */
  const cone = computed(() =>
    display.showsCone.value ? computeCone(run.value.timeline, cursor.value) : null,
  )
  /** The simulation step of the selected entry. */
  const step = computed(() => run.value.timeline.entrySteps[cursor.value] ?? 0)
  /** Node states at the cursor; `null` if the page does not embed the scenario's code. */
  const nodeStates = computed(() => runs.getStatesAfter(step.value))
  /** The states to diff against. */
  const comparisonStates = computed(() => {
    const other = comparedTo.value
    const otherStep = other === null ? step.value - 1 : run.value.timeline.entrySteps[other]!
    return otherStep < 0 ? null : runs.getStatesAfter(otherStep)
  })

  /** The trace hashes of the recorded runs, as far as this browser has recomputed them. */
  const replayHashes = signal<ReadonlyMap<ShownRun, string>>(new Map())

  /** The linearization or cycle drawn over the diagram while the History panel is open. */
  const historyOverlay = computed(() => {
    const { property, part } = display.historySelection.value
    const { pictures } = run.value.recording
    const picture = display.panel.value === 'history' ? pictures[property]?.picture : undefined
    return picture
      ? { linearization: picture.linearizations[part], cycle: picture.cycles[part] }
      : null
  })
  /** Whether the displayed run is the one that `steps` refers to. */
  const showsExplainedRun = computed(() => run.value === runs.explained)
  /** The index in `steps` of the step at the cursor, if any. */
  const currentStep = computed(() => {
    const selected = cursor.value
    const exact = steps.findIndex(({ entry }) => entry === selected)
    const index = exact >= 0 ? exact : steps.findIndex(({ events }) => events.includes(selected))
    return index < 0 || !showsExplainedRun.value ? null : index
  })

  const viewport = createViewport(runs, cursor)
  const colours = createColouring(runs)
  /** The steps that lead to the failure, in the explained run: the shrunk one, if there is one. */
  const steps = embedded.origin.told?.steps ?? []
  showFailure()
  effect(() => {
    if (!isPlaying.value) playhead.value = run.value.timeline.times[cursor.value] ?? 0
  })
  effect(() => {
    const run = runs.baseline.value
    const { live, recording } = run
    if (live === null || replayHashes.peek().has(run)) return
    whenIdle(() => {
      replayHashes.value = new Map(replayHashes.value).set(run, live.hash(recording.plan))
    })
  })
  colours.trackMarks()

  /** Moves the cursor to an entry and scrolls it into view. */
  function select(entry: number): void {
    batch(() => {
      menuAnchor.value = null
      isPlaying.value = false
      cursor.value = Math.max(0, Math.min(run.value.timeline.length - 1, entry))
      viewport.reveal()
    })
  }

  /** Selects the next or previous search match, wrapping around. */
  function goToMatch(direction: 1 | -1): void {
    const entries = matches.value ?? []
    const next =
      direction > 0
        ? entries.find((entry) => entry > cursor.value)
        : entries.findLast((entry) => entry < cursor.value)
    const wrapped = next ?? entries.at(direction > 0 ? 0 : -1)
    if (wrapped !== undefined) select(wrapped)
  }

  /** Shows the interval of the explained run in which the failure arises. */
  function showFailure(): void {
    const { explained } = runs
    if (explained === null || steps.length === 0) {
      showOriginalRun()
      return
    }
    batch(() => {
      if (!showsExplainedRun.value)
        setChanges(runs.shrunk === null ? [] : [{ type: 'shrunk' }], true)
      viewport.axisKind.value = 'focus'
      select(findFailureStep(steps, explained.timeline).entry)
      viewport.showEntries(runs.stepEntries.value!.indexOf(1), steps.at(-1)!.entry)
    })
  }

  /** Shows the original run around its violation, or from its start if it has none. */
  function showOriginalRun(): void {
    const { timeline, recording } = runs.original
    const violation = findViolationEntry(runs.original)
    batch(() => {
      setChanges([], false)
      // In a short run, a time scale would be mostly empty.
      viewport.axisKind.value = recording.steps.length <= maxOrderAxisSteps ? 'order' : 'time'
      select(Math.max(0, violation))
      // Metrics are about the whole run.
      const showsAll = timeline.length <= 300 || (violation < 0 && recording.charts !== undefined)
      if (showsAll) viewport.showAll()
      else viewport.showAround(cursor.value, 120)
    })
  }

  /** Selects a step of the failure by its index, and zooms in until its events are legible. */
  function showStep(index: number): void {
    const step = steps[index]
    if (step === undefined) return
    batch(() => {
      if (!showsExplainedRun.value) showFailure()
      select(step.entry)
      const { from, to } = viewport.view.value
      const isCrowded = viewport.axis.value.countBetween(from, to) > maxLegibleEvents
      if (isCrowded && viewport.focus.value === null)
        viewport.showAround(step.entry, stepContextEvents)
    })
  }

  /** Switches between the events of the explanation and all events. */
  function toggleFocus(): void {
    viewport.switchAxis(viewport.focus.value === null ? 'focus' : 'order')
  }

  /** Adds a change and shows what follows the current time in the resulting branch. */
  function addChange(newChange: Change): void {
    batch(() => {
      setChanges([...runs.changes.value, newChange], true)
      viewport.showAround(cursor.value, stepContextEvents, 0.25)
    })
  }

  /** Replaces the changes and shows either the branch or the baseline. */
  function setChanges(changes: readonly Change[], showsBranch: boolean): void {
    const time = playhead.value
    batch(() => {
      viewport.keepTimes(() => {
        runs.changes.value = changes
        runs.showsBranch.value = showsBranch && changes.length > 0
      })
      goToTime(time)
    })
  }

  /** Opens the what-if menu for a node at the current time. */
  function openNodeMenu(node: number, event: UIEvent, nodeRun = run.value): void {
    if (nodeRun !== run.value) switchRun(nodeRun !== runs.baseline.value)
    const target = { type: 'moment', at: playhead.value, node } as const
    menuAnchor.value = { target, ...getMenuAnchor(event) }
  }

  /** Shows the branch or the baseline at the same simulated time. */
  function switchRun(branch: boolean): void {
    setChanges(runs.changes.value, branch)
  }

  function goToTime(time: Micros): void {
    select(run.value.timeline.lastAt(time))
  }

  return {
    embedded,
    runs,
    run,
    viewport,
    colours,
    display,
    cursor,
    playhead,
    query,
    isSearching,
    matches,
    menuAnchor,
    forecaster,
    notice,
    isPlaying,
    speed,
    comparedTo,
    cone,
    nodeStates,
    comparisonStates,
    replayHashes,
    historyOverlay,
    steps,
    showsExplainedRun,
    currentStep,
    select,
    goToMatch,
    showFailure,
    showOriginalRun,
    showStep,
    toggleFocus,
    addChange,
    setChanges,
    openNodeMenu,
    switchRun,
    goToTime,
  }
}

export type Viewer = ReturnType<typeof createViewer>
