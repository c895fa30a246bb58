import { batch, computed, effect, type ReadonlySignal, signal } from '@preact/signals'
import type { CausalTraceLine } from '../explore/recording/report-origin.ts'
import type { Micros } from '../kernel/time.ts'
import { Colouring, whenIdle } from './colouring.ts'
import { DisplayOptions } from './display-options.ts'
import type { EmbeddedData } from './embedded-data.ts'
import { Forecaster } from './forecast/forecaster.ts'
import { computeCone } from './model/cone.ts'
import { searchEntries } from './model/search.ts'
import type { ShownRun } from './model/shown-run.ts'
import type { MenuTarget } from './model/what-if/change-options.ts'
import type { Change } from './model/what-if/changes.ts'
import { RunSelection } from './run-selection.ts'
import { Viewport } from './viewport.ts'

interface MenuAnchor {
  readonly target: MenuTarget
  /** Screen position in pixels. */
  readonly x: number
  readonly y: number
  readonly isFromKeyboard?: boolean
}

/** Events shown around a step of the causal trace. */
const traceContextEvents = 40

/** Runs with up to this many steps open with evenly spaced events. */
const maxOrderAxisSteps = 100

/**
 * The viewer's state, as signals: the user's choices and the values derived from them. An "entry"
 * is an index into the run's event journal; a "branch" is a re-run with what-if changes.
 */
export class Viewer {
  readonly embedded: EmbeddedData
  readonly runs: RunSelection
  /** The run that is shown; short for `runs.run`. */
  readonly run: ReadonlySignal<ShownRun>
  readonly viewport: Viewport
  readonly colours: Colouring
  readonly display = new DisplayOptions()
  /** The selected journal entry. */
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
      : searchEntries(this.run.value.timeline, this.query.value),
  )
  /** The target and position of the open what-if menu. */
  readonly menuAnchor = signal<MenuAnchor | null>(null)
  /** Estimates the failure probability over time. */
  readonly forecaster = new Forecaster()
  /** The current toast. */
  readonly notice = signal<{ readonly text: string } | null>(null)
  readonly isPlaying = signal(false)
  readonly speed = signal(1)
  /** The entry to diff states against; `null` for the previous step. */
  readonly comparedTo = signal<number | null>(null)
  readonly cone = computed(() =>
    this.display.showsCone.value ? computeCone(this.run.value.timeline, this.cursor.value) : null,
  )
  readonly step = computed(() => this.run.value.timeline.entrySteps[this.cursor.value] ?? 0)
  /** Node states at the cursor; `null` if the page does not embed the scenario's code. */
  readonly nodeStates = computed(() => this.runs.getStatesAfter(this.step.value))
  /** The states to diff against. */
  readonly comparisonStates = computed(() => {
    const other = this.comparedTo.value
    const step = other === null ? this.step.value - 1 : this.run.value.timeline.entrySteps[other]!
    return step < 0 ? null : this.runs.getStatesAfter(step)
  })

  /** The original run's trace hash as recomputed in this browser; `null` until computed. */
  readonly replayHash = signal<string | null>(null)

  /** The linearization or cycle drawn over the diagram while the History panel is open. */
  readonly historyOverlay = computed(() => {
    const { property, part } = this.display.historySelection.value
    const { pictures } = this.run.value.recording
    const picture = this.display.panel.value === 'history' ? pictures[property]?.picture : undefined
    return picture
      ? { linearization: picture.linearizations[part], cycle: picture.cycles[part] }
      : null
  })
  /** The causal trace of the failure, in the shrunk run. */
  readonly traceSteps: readonly CausalTraceLine[]
  /** Whether the displayed run is the one that `traceSteps` refers to. */
  readonly showsExplainedRun = computed(() => {
    const { told } = this.embedded.origin
    const [first, ...more] = this.runs.changes.value
    if (told?.plan === null) return this.run.value === this.runs.original
    return first?.type === 'shrunk' && this.runs.showsBranch.value === (more.length === 0)
  })
  /** The trace step at the cursor, if any. */
  readonly currentTraceStep = computed(() => {
    const step = this.traceSteps.findIndex(({ entry }) => entry === this.cursor.value)
    return step < 0 || !this.showsExplainedRun.value ? null : step
  })

  constructor(embedded: EmbeddedData) {
    this.embedded = embedded
    this.runs = new RunSelection(embedded)
    this.run = this.runs.run
    this.viewport = new Viewport(this.run, this.cursor)
    this.colours = new Colouring(this.runs)
    const { timeline } = this.runs.original
    const violationKind = timeline.kinds.indexOf('violation')
    const violationEntry = timeline.entryKinds.indexOf(violationKind)
    this.cursor.value = violationEntry >= 0 ? violationEntry : 0
    this.traceSteps = embedded.origin.told?.steps ?? []
    // In a short run, a time scale would be mostly empty.
    if (timeline.recording.steps.length <= maxOrderAxisSteps) this.viewport.axisKind.value = 'order'
    this.viewport.fit()
    if (timeline.length > 300) this.viewport.showAround(this.cursor.value, 120)
    if (embedded.origin.told?.plan === null) this.showTraceStep(this.violationStep)
    effect(() => {
      if (!this.isPlaying.value)
        this.playhead.value = this.run.value.timeline.times[this.cursor.value] ?? 0
    })
    const { live, recording } = embedded
    if (live !== null)
      whenIdle(() => {
        this.replayHash.value = live.hash(recording.plan)
      })
    this.colours.trackMarks()
  }

  /** Moves the cursor to an entry and scrolls it into view. */
  select(entry: number): void {
    const last = this.run.value.timeline.length - 1
    batch(() => {
      this.menuAnchor.value = null
      this.isPlaying.value = false
      this.cursor.value = Math.max(0, Math.min(last, entry))
      this.viewport.reveal()
    })
  }

  /** Selects the next or previous search match, wrapping around. */
  goToMatch(direction: 1 | -1): void {
    const matches = this.matches.value ?? []
    const cursor = this.cursor.value
    const next =
      direction > 0
        ? matches.find((entry) => entry > cursor)
        : matches.findLast((entry) => entry < cursor)
    const wrapped = next ?? matches.at(direction > 0 ? 0 : -1)
    if (wrapped !== undefined) this.select(wrapped)
  }

  /**
   * The index of the trace step that shows the failure: the last one, or the one before it if the
   * last occurs at no node.
   */
  get violationStep(): number {
    const { timeline } = this.runs.original
    const violation = this.traceSteps.at(-1)
    const occursAtNode =
      violation !== undefined && (timeline.entryNodes[violation.entry] ?? -1) >= 0
    return this.traceSteps.length - (occursAtNode ? 1 : 2)
  }

  /** Switches to the shrunk run. */
  showExplainedRun(): void {
    if (this.showsExplainedRun.value) return
    if (this.embedded.origin.told?.plan === null) this.setChanges([], false)
    else this.setChanges([{ type: 'shrunk' }], true)
  }

  /** Selects a step of the causal trace and highlights its causal past. */
  showTraceStep(step: number): void {
    const traceStep = this.traceSteps[step]
    if (
      traceStep === undefined ||
      (this.embedded.live === null && this.embedded.origin.told?.plan !== null)
    )
      return
    batch(() => {
      this.showExplainedRun()
      if (this.viewport.axisKind.value === 'time') this.viewport.switchAxis()
      this.display.showsCone.value = true
      this.select(traceStep.entry)
      this.viewport.showAround(traceStep.entry, traceContextEvents)
    })
  }

  /** Adds a change and shows the resulting branch at the same simulated time. */
  addChange(newChange: Change): void {
    this.setChanges([...this.runs.changes.value, newChange], true)
  }

  /** Replaces the changes and shows either the branch or the baseline. */
  setChanges(changes: readonly Change[], showsBranch: boolean): void {
    const time = this.playhead.value
    batch(() => {
      this.runs.changes.value = changes
      this.runs.showsBranch.value = showsBranch && changes.length > 0
      this.goToTime(time)
    })
  }

  /** Opens the what-if menu for a node at the current time. */
  openNodeMenu(node: number, { currentTarget, detail }: MouseEvent, run = this.run.value): void {
    if (run !== this.run.value) this.switchRun(run !== this.runs.baseline.value)
    const { right, bottom } = (currentTarget as Element).getBoundingClientRect()
    const target = { type: 'moment', at: this.playhead.value, node } as const
    this.menuAnchor.value = { target, x: right, y: bottom, isFromKeyboard: detail === 0 }
  }

  /** Shows the branch or the baseline at the same simulated time. */
  switchRun(branch: boolean): void {
    this.setChanges(this.runs.changes.value, branch)
  }

  goToTime(time: Micros): void {
    this.select(this.run.value.timeline.lastAt(time))
  }
}
