import { batch, computed, effect, type ReadonlySignal, signal } from '@preact/signals'
import type { StoryLine } from '../explore/recording/page-origin.ts'
import type { Micros } from '../kernel/time.ts'
import type { Carried } from './carried.ts'
import { Colouring, whenIdle } from './colouring.ts'
import { DisplayOptions } from './display-options.ts'
import { LookingAhead } from './looking-ahead.ts'
import type { Change } from './model/changes.ts'
import { coneOf } from './model/cone.ts'
import type { Pointed } from './model/offers.ts'
import { entriesWith } from './model/search.ts'
import type { ShownRun } from './model/shown-run.ts'
import { RunSelection } from './run-selection.ts'
import { Viewport } from './viewport.ts'

interface PointedAt {
  readonly what: Pointed
  /** Where on the screen, px. */
  readonly x: number
  readonly y: number
  readonly isByKey?: boolean
}

/** How many events are shown with a step of the story. */
const eventsAround = 40

/** Up to so many steps are shown event by event. */
const fewSteps = 100

/** All that can be chosen on the page, and what follows from it. */
export class Studio {
  readonly carried: Carried
  readonly runs: RunSelection
  /** The run that is shown; short for `runs.run`. */
  readonly run: ReadonlySignal<ShownRun>
  readonly viewport: Viewport
  readonly colours: Colouring
  readonly display = new DisplayOptions()
  /** The entry of the journal at which one looks. */
  readonly cursor = signal(0)
  /** While playing, the time in between. */
  readonly playhead = signal<Micros>(0)
  /** What is searched for among the events. */
  readonly query = signal('')
  /** Whether the keyboard is to go to where one searches. */
  readonly isSearching = signal(false)
  /** The events that the search has found; `null` without one. */
  readonly found = computed(() =>
    this.query.value.trim() === '' ? null : entriesWith(this.run.value.timeline, this.query.value),
  )
  /** What was pointed at in the picture: there one is offered what could have been otherwise. */
  readonly pointed = signal<PointedAt | null>(null)
  /** How likely the failure was from when on. */
  readonly ahead = new LookingAhead()
  /** What was just done, in a sentence. */
  readonly notice = signal<{ readonly text: string } | null>(null)
  readonly isPlaying = signal(false)
  readonly speed = signal(1)
  /** Another moment, to which the states are compared; `null` for the moment just before. */
  readonly comparedTo = signal<number | null>(null)
  readonly cone = computed(() =>
    this.display.showsCone.value ? coneOf(this.run.value.timeline, this.cursor.value) : null,
  )
  readonly step = computed(() => this.run.value.timeline.stepOf[this.cursor.value] ?? 0)
  /** The states at the chosen moment; `null` without code. */
  readonly moment = computed(() => this.runs.momentAfter(this.step.value))
  /** The states to compare them to. */
  readonly earlier = computed(() => {
    const other = this.comparedTo.value
    const step = other === null ? this.step.value - 1 : this.run.value.timeline.stepOf[other]!
    return step < 0 ? null : this.runs.momentAfter(step)
  })

  /** The hash of the original run in this very browser; `null` until it is known. */
  readonly ownHash = signal<string | null>(null)

  /** What is drawn of the history, while its panel is open. */
  readonly drawn = computed(() => {
    const { property, part } = this.display.picture.value
    const { pictures } = this.run.value.recording
    const picture = this.display.panel.value === 'history' ? pictures[property]?.picture : undefined
    return picture ? { linearization: picture.linearizations[part], cycle: picture.cycles[part] } : null
  })
  /** The steps in which the failure is told, in the run that it was shrunk to. */
  readonly steps: readonly StoryLine[]
  /** Whether that run is looked at. */
  readonly looksAtTold = computed(() => {
    const { told } = this.carried.origin
    const [first, ...more] = this.runs.changes.value
    if (told?.plan === null) return this.run.value === this.runs.original
    return first?.type === 'shrunk' && this.runs.looksAtBranch.value === (more.length === 0)
  })
  /** The step at which one looks; `null` when it is none. */
  readonly stepOfTale = computed(() => {
    const step = this.steps.findIndex(({ entry }) => entry === this.cursor.value)
    return step < 0 || !this.looksAtTold.value ? null : step
  })

  constructor(carried: Carried) {
    this.carried = carried
    this.runs = new RunSelection(carried)
    this.run = this.runs.run
    this.viewport = new Viewport(this.run, this.cursor)
    this.colours = new Colouring(this.runs)
    const { timeline } = this.runs.original
    const violation = timeline.kinds.indexOf('violation')
    const violated = timeline.kindOf.indexOf(violation)
    this.cursor.value = violated >= 0 ? violated : 0
    this.steps = carried.origin.told?.steps ?? []
    // A short run has room for every event, but most of its time nothing happens.
    if (timeline.recording.steps.length <= fewSteps) this.viewport.axisKind.value = 'order'
    this.viewport.fit()
    if (timeline.length > 300) this.viewport.showAround(this.cursor.value, 120)
    if (carried.origin.told?.plan === null) this.tellStep(this.contradiction)
    effect(() => {
      if (!this.isPlaying.value) this.playhead.value = this.run.value.timeline.times[this.cursor.value] ?? 0
    })
    const { live, recording } = carried
    if (live !== null)
      whenIdle(() => {
        this.ownHash.value = live.hash(recording.plan)
      })
    this.colours.trackMarks()
  }

  /** Chooses an entry, and makes sure that it is seen. */
  go(entry: number): void {
    const last = this.run.value.timeline.length - 1
    batch(() => {
      this.pointed.value = null
      this.isPlaying.value = false
      this.cursor.value = Math.max(0, Math.min(last, entry))
      this.viewport.reveal()
    })
  }

  /** Goes to the next event that was found, or back, round and round. */
  goToFound(direction: 1 | -1): void {
    const found = this.found.value ?? []
    const cursor = this.cursor.value
    const next =
      direction > 0 ? found.find((entry) => entry > cursor) : found.findLast((entry) => entry < cursor)
    const around = next ?? found.at(direction > 0 ? 0 : -1)
    if (around !== undefined) this.go(around)
  }

  /** The step that shows the failure: the last thing that happened to a node. */
  get contradiction(): number {
    const { timeline } = this.runs.original
    const violation = this.steps.at(-1)
    const isOfNode = violation !== undefined && (timeline.nodeOf[violation.entry] ?? -1) >= 0
    return this.steps.length - (isOfNode ? 1 : 2)
  }

  /** Looks at the run that the failure was shrunk to. */
  showTold(): void {
    if (this.looksAtTold.value) return
    if (this.carried.origin.told?.plan === null) this.become([], false)
    else this.become([{ type: 'shrunk' }], true)
  }

  /** Tells a step: event by event, with all that led to it lit. */
  tellStep(step: number): void {
    const told = this.steps[step]
    if (told === undefined || (this.carried.live === null && this.carried.origin.told?.plan !== null)) return
    batch(() => {
      this.showTold()
      if (this.viewport.axisKind.value === 'time') this.viewport.switchAxis()
      this.display.showsCone.value = true
      this.go(told.entry)
      this.viewport.showAround(told.entry, eventsAround)
    })
  }

  /** Adds a change, and looks at what becomes of it, at the same moment. */
  change(change: Change): void {
    this.become([...this.runs.changes.value, change], true)
  }

  /** Takes other changes instead, and looks at the branch or at the original. */
  become(changes: readonly Change[], looksAtBranch: boolean): void {
    const time = this.playhead.value
    batch(() => {
      this.runs.changes.value = changes
      this.runs.looksAtBranch.value = looksAtBranch && changes.length > 0
      this.goToTime(time)
    })
  }

  /** Offers what could have been otherwise with a node at the chosen moment. */
  pointAtNode(node: number, { currentTarget, detail }: MouseEvent, run = this.run.value): void {
    if (run !== this.run.value) this.lookAt(run !== this.runs.basis.value)
    const { right, bottom } = (currentTarget as Element).getBoundingClientRect()
    const what = { type: 'moment', at: this.playhead.value, node } as const
    this.pointed.value = { what, x: right, y: bottom, isByKey: detail === 0 }
  }

  /** Looks at the other run, at the same moment. */
  lookAt(branch: boolean): void {
    this.become(this.runs.changes.value, branch)
  }

  goToTime(time: Micros): void {
    this.go(this.run.value.timeline.lastAt(time))
  }
}
