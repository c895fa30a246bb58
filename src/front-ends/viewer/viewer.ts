import { batch, computed, effect, type ReadonlySignal, signal } from '@preact/signals'
import type { SummaryStep } from '../../failures/explain/summary/row.ts'
import type { FailureStep } from '../../failures/recording/report-origin.ts'
import type { NodeSnapshot } from '../../failures/recording/rewinder.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { Colouring, whenIdle } from './colouring.ts'
import { getMenuAnchor, type MenuAnchor } from './controls/menu-anchor.ts'
import { DisplayOptions, listPanels } from './display-options.ts'
import type { EmbeddedData } from './embedded-data.ts'
import { Forecaster } from './forecast/forecaster.ts'
import { computeCone } from './model/cone.ts'
import { findFailureStep } from './model/failure-focus.ts'
import { searchEntries } from './model/search.ts'
import type { ShownRun } from './model/shown-run.ts'
import {
  findOpeningStep,
  findSummaryStep,
  findTraceStep,
  matchSummarySteps,
} from './model/summary-steps.ts'
import type { MenuTarget } from './model/what-if/change-options.ts'
import { appendChange, type Change } from './model/what-if/changes.ts'
import { findViolationEntry } from './model/what-if/failure-probability.ts'
import { RunSelection } from './run-selection.ts'
import { Viewport } from './viewport.ts'

/** Selecting a step zooms in to this many events if more than `maxLegibleEvents` are visible. */
const stepContextEvents = 60
const maxLegibleEvents = 200

/** Runs with up to this many steps open with evenly spaced events. */
const maxOrderAxisSteps = 100

/**
 * The viewer's state, as signals: the user's choices and the values derived from them. An "entry"
 * is an index into the run's event log; a "branch" is a re-run with what-if changes.
 */
export class Viewer {
  readonly embedded: EmbeddedData
  readonly runs: RunSelection
  /** The run that is shown; short for `runs.run`. */
  readonly run: ReadonlySignal<ShownRun>
  readonly display: DisplayOptions
  /** The selected entry. The selected steps of both screens are derived from it. */
  readonly cursor = signal(0)
  /** The displayed time; between events during playback. */
  readonly playhead = signal<Micros>(0)
  /** The event search query. */
  readonly query = signal('')
  /** Set to move the focus to the search box. */
  readonly isSearching = signal(false)
  /** Entries that match the query; `null` without a query. */
  readonly matches = computed(() =>
    this.query.value.trim() === ''
      ? null
      : searchEntries(this.run.value.timeline, this.query.value, this.listStepTexts()),
  )
  /** The target and position of the open what-if menu. */
  readonly menuAnchor = signal<(MenuAnchor & { readonly target: MenuTarget }) | null>(null)
  /** Estimates the failure probability over time. */
  readonly forecaster = new Forecaster()
  /** The current toast. */
  readonly notice = signal<{ readonly text: string } | null>(null)
  readonly isPlaying = signal(false)
  readonly speed = signal(1)
  /** The entry to diff states against; `null` for the previous step. */
  readonly comparedTo = signal<number | null>(null)
  /** Each entry's causal relation to the selected one; `null` unless that is displayed. */
  readonly cone = computed(() =>
    this.display.showsCone.value ? computeCone(this.run.value.timeline, this.cursor.value) : null,
  )
  /** Node states at the cursor; `null` if the page does not embed the scenario's code. */
  readonly nodeStates: ReadonlySignal<readonly NodeSnapshot[] | null>
  /** The trace hashes of the recorded runs, as far as this browser has recomputed them. */
  readonly replayHashes = signal<ReadonlyMap<ShownRun, string>>(new Map())
  /** The linearization or cycle drawn over the diagram while the History panel is open. */
  readonly historyOverlay = computed(() => {
    const { property, part } = this.display.historySelection.value
    const { pictures } = this.run.value.recording
    const picture = this.display.panel.value === 'history' ? pictures[property]?.picture : undefined
    return picture
      ? { linearization: picture.linearizations[part], cycle: picture.cycles[part] }
      : null
  })
  /** Whether the displayed run is the one that `steps` refers to. */
  readonly showsExplainedRun = computed(() => this.run.value === this.runs.explained)
  /** The index in `steps` of the step at the cursor, if any. */
  readonly currentStep = computed(() => {
    const index = findTraceStep(this.steps, this.cursor.value)
    return index < 0 || !this.showsExplainedRun.value ? null : index
  })
  readonly viewport: Viewport
  readonly colours: Colouring
  /** The steps that lead to the failure, in the explained run: the shrunk one, if there is one. */
  readonly steps: readonly FailureStep[]
  /** The steps of the failure's summary. Only these have numbers, which are their positions. */
  readonly summarySteps: readonly SummaryStep[]
  /** Decides between several steps of the summary that have the same entry. */
  private readonly preferredSummaryStep = signal<number | null>(null)
  /** The index of the summary's step whose entry is selected, if any. */
  readonly summaryStepAtCursor = computed(() => {
    const { summarySteps, cursor, preferredSummaryStep } = this
    const index = findSummaryStep(summarySteps, cursor.value, preferredSummaryStep.value)
    return index < 0 || !this.showsExplainedRun.value ? null : index
  })
  /** The index of the summary's step whose details are shown: the one at or before the cursor. */
  readonly selectedSummaryStep = computed(
    (): number =>
      this.summaryStepAtCursor.value ??
      this.summaryIndexes.value.get(this.currentStep.value ?? -1) ??
      Math.max(
        0,
        this.summarySteps.findLastIndex(({ event }) => event <= this.cursor.value),
      ),
  )
  /** Maps indexes in `steps` to those in `summarySteps`. */
  readonly summaryIndexes = computed(() =>
    matchSummarySteps(this.steps, this.summarySteps, this.summaryStepAtCursor.value),
  )
  readonly hasSummary: boolean
  /** Whether the failure's summary is shown instead of the trace. It shows the explained run. */
  readonly showsSummary = signal(false)

  constructor(embedded: EmbeddedData) {
    this.embedded = embedded
    this.runs = new RunSelection(embedded)
    const { run } = this.runs
    this.run = run
    this.nodeStates = computed(() => {
      const { rewinder, timeline } = run.value
      return rewinder?.getSnapshots(timeline.entrySteps[this.cursor.value] ?? 0) ?? null
    })
    this.viewport = new Viewport(this.runs, this.cursor)
    this.colours = new Colouring(this.runs)
    this.steps = embedded.origin.explained?.steps ?? []
    this.summarySteps = embedded.origin.explained?.overview.steps ?? []
    this.hasSummary = this.summarySteps.length > 0
    const hasRecordedStates = Boolean(this.runs.explained?.nodesWithFields.size)
    // The diagram needs the room on small screens, and beside the failure's steps or charts.
    const isCrowded = this.steps.length > 0 || embedded.recording.charts !== undefined
    this.display = new DisplayOptions(
      listPanels(embedded.live !== null, hasRecordedStates, embedded.recording),
      !isCrowded && matchMedia('(min-width: 700px) and (min-height: 800px)').matches,
    )
    this.showFailure()
    if (this.hasSummary)
      this.selectSummaryStep(findOpeningStep(embedded.origin.explained!.overview))
    this.showsSummary.value = this.hasSummary
    effect(() => {
      if (!this.isPlaying.value)
        this.playhead.value = run.value.timeline.times[this.cursor.value] ?? 0
    })
    effect(() => {
      const run = this.runs.baseline.value
      const { live, recording } = run
      if (live === null || this.replayHashes.peek().has(run)) return
      whenIdle(() => {
        this.replayHashes.value = new Map(this.replayHashes.value).set(
          run,
          live.hash(recording.plan),
        )
      })
    })
    this.colours.trackMarks()
  }

  /** Moves the cursor to an entry and scrolls it into view. */
  select(entry: number): void {
    batch(() => {
      this.menuAnchor.value = null
      this.isPlaying.value = false
      this.cursor.value = Math.max(0, Math.min(this.run.value.timeline.length - 1, entry))
      this.viewport.reveal()
    })
  }

  /** Selects the next or previous search match, wrapping around. */
  goToMatch(direction: 1 | -1): void {
    const entries = this.matches.value ?? []
    const next =
      direction > 0
        ? entries.find((entry) => entry > this.cursor.value)
        : entries.findLast((entry) => entry < this.cursor.value)
    const wrapped = next ?? entries.at(direction > 0 ? 0 : -1)
    if (wrapped !== undefined) this.select(wrapped)
  }

  /** Shows the summary of the failure, if there is one. */
  showSummary(): void {
    if (!this.hasSummary) return
    batch(() => {
      this.showExplainedRun()
      this.isPlaying.value = false
      this.showsSummary.value = true
    })
  }

  showInTrace(entry: number): void {
    batch(() => {
      this.showsSummary.value = false
      this.select(entry)
    })
  }

  /** Selects a step of the summary by its index, if there is one. */
  selectSummaryStep(index: number): void {
    const step = this.summarySteps[index]
    if (step === undefined) return
    batch(() => {
      this.showExplainedRun()
      this.preferredSummaryStep.value = index
      this.select(step.event)
    })
  }

  /** Shows the run that the steps describe. A branch of it stays. */
  showExplainedRun(): void {
    if (this.showsExplainedRun.value) return
    if (this.runs.baseline.value === this.runs.explained) this.switchRun(false)
    else this.showFailure()
  }

  /** Shows the interval of the explained run in which the failure arises. */
  showFailure(): void {
    const { explained } = this.runs
    if (explained === null || this.steps.length === 0) {
      this.showOriginalRun()
      return
    }
    batch(() => {
      // The explained run must be shown alone, without a branch beside it.
      this.setChanges([], false, true)
      this.viewport.axisKind.value = 'focus'
      this.select(findFailureStep(this.steps, explained).entry)
      this.viewport.showEntries(this.runs.stepEntries.value!.indexOf(1), this.steps.at(-1)!.entry)
    })
  }

  /** Shows the original run around its violation, or from its start if it has none. */
  showOriginalRun(): void {
    const { timeline, recording } = this.runs.original
    const violation = findViolationEntry(this.runs.original)
    batch(() => {
      this.setChanges([], false, false)
      // In a short run, a time scale would be mostly empty.
      this.viewport.axisKind.value = recording.steps.length <= maxOrderAxisSteps ? 'order' : 'time'
      this.select(Math.max(0, violation))
      // Metrics are about the whole run.
      const showsAll = timeline.length <= 300 || (violation < 0 && recording.charts !== undefined)
      if (showsAll) this.viewport.showAll()
      else this.viewport.showAround(this.cursor.value, 120)
    })
  }

  /** Selects a step of the failure by its index, and zooms in until its events are legible. */
  showStep(index: number): void {
    const step = this.steps[index]
    if (step === undefined) return
    batch(() => {
      this.showExplainedRun()
      this.select(step.entry)
      const { from, to } = this.viewport.view.value
      const isCrowded = this.viewport.axis.value.countBetween(from, to) > maxLegibleEvents
      if (isCrowded && this.viewport.focus.value === null)
        this.viewport.showAround(step.entry, stepContextEvents)
    })
  }

  /** Switches between the events of the explanation and all events. */
  toggleFocus(): void {
    this.viewport.switchAxis(this.viewport.focus.value === null ? 'focus' : 'order')
  }

  /**
   * Adds a change, and shows the resulting branch from the current time to that of the baseline's
   * violation or, if that is far away, what follows the current time.
   */
  addChange(newChange: Change): void {
    const { runs, viewport, cursor } = this
    batch(() => {
      this.setChanges(appendChange(runs.changes.value, newChange), true)
      const [violation] = runs.baseline.value.recording.violations
      const { timeline } = this.run.value
      const last = timeline.lastAt(violation?.at ?? 0)
      const first = Math.max(0, Math.min(cursor.value, last - stepContextEvents / 2))
      if (violation && cursor.value <= last && last - first <= maxLegibleEvents)
        viewport.showTimes(timeline.times[first]!, violation.at)
      else viewport.showAround(cursor.value, stepContextEvents, 0.25)
    })
  }

  /** Undoes the change at an index. */
  undoChange(index: number): void {
    const { runs } = this
    const remaining = runs.listChangesWithout(index)
    if (remaining.length < runs.changes.value.length - 1)
      this.notice.value = { text: 'The changes of messages that are now not sent are undone too.' }
    this.setChanges(remaining, runs.showsBranch.value)
  }

  /**
   * Replaces the changes and shows either the branch or the baseline.
   * @param prefersShrunk Whether the baseline is the shrunk run. By default, it stays the same.
   */
  setChanges(
    changes: readonly Change[],
    showsBranch: boolean,
    prefersShrunk = this.runs.prefersShrunk.value,
  ): void {
    const time = this.playhead.value
    batch(() => {
      this.viewport.keepTimes(() => {
        this.runs.prefersShrunk.value = prefersShrunk
        this.runs.changes.value = changes
        this.runs.showsBranch.value = showsBranch && changes.length > 0
      })
      this.goToTime(time)
    })
  }

  /** Opens the what-if menu for a node at the current time. */
  openNodeMenu(node: number, event: UIEvent, nodeRun = this.run.value): void {
    if (nodeRun !== this.run.value) this.switchRun(nodeRun !== this.runs.baseline.value)
    const target = { type: 'moment', at: this.playhead.value, node } as const
    this.menuAnchor.value = { target, ...getMenuAnchor(event) }
  }

  /** Shows the branch or the baseline at the same simulated time. */
  switchRun(branch: boolean): void {
    this.setChanges(this.runs.changes.value, branch)
  }

  goToTime(time: Micros): void {
    this.select(this.run.value.timeline.lastAt(time))
  }

  /** The texts of both lists of steps, by their entries, if they describe the run that is shown. */
  private listStepTexts(): { readonly entry: number; readonly text: string }[] {
    if (!this.showsExplainedRun.value) return []
    return [...this.steps, ...this.summarySteps.map(({ event, text }) => ({ entry: event, text }))]
  }
}
