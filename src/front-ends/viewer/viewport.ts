import { batch, computed, type ReadonlySignal, signal } from '@preact/signals'
import type { Micros } from '../../simulator/kernel/time.ts'
import { Axis, type AxisKind } from './model/axis.ts'
import type { RunSelection } from './run-selection.ts'

/** The diagram's visible range, in axis units: µs or simulation steps. */
export interface VisibleRange {
  readonly from: number
  readonly to: number
}

/** The diagram's horizontal axis and the range of it that is visible. */
export class Viewport {
  private readonly runs: RunSelection
  private readonly cursor: ReadonlySignal<number>
  readonly axisKind = signal<AxisKind>('time')
  readonly view = signal<VisibleRange>({ from: 0, to: 1 })
  /** The entries of the failure's explanation, while only they are shown; otherwise `null`. */
  readonly focus = computed(() =>
    this.axisKind.value === 'focus' ? this.runs.stepEntries.value : null,
  )
  readonly axis = computed(
    () =>
      new Axis(this.runs.run.value.timeline, this.axisKind.value, {
        other: this.runs.otherRun.value?.timeline,
        focus: this.focus.value,
      }),
  )

  constructor(
    runs: RunSelection,
    /** The selected entry. An entry is an index into the run's event log. */
    cursor: ReadonlySignal<number>,
  ) {
    this.runs = runs
    this.cursor = cursor
  }

  /** Scrolls as little as needed to show the cursor. */
  reveal(): void {
    const { from, to } = this.view.value
    const position = this.axis.value.entryPosition(this.cursor.value)
    const margin = (to - from) / 12
    if (position < from + margin) this.setView(position - margin, position - margin + (to - from))
    else if (position > to - margin)
      this.setView(position + margin - (to - from), position + margin)
  }

  /** Sets the visible range, clamped to the run. */
  setView(from: number, to: number): void {
    const { end } = this.axis.value
    const width = this.clampWidth(to - from)
    const low = -end * 0.02
    const start = Math.max(low, Math.min(from, end * 1.02 - width))
    this.view.value = { from: start, to: start + width }
  }

  /** Shows the whole run. */
  showAll(): void {
    const { end } = this.axis.value
    this.setView(-end * 0.02, end * 1.02)
  }

  /** Zooms to `count` entries around `entry`, with the fraction `before` of them to its left. */
  showAround(entry: number, count: number, before = 0.8): void {
    const last = this.runs.run.value.timeline.length - 1
    const first = Math.max(0, Math.min(entry - Math.round(count * before), last - count))
    this.showEntries(first, Math.min(last, first + count))
  }

  /** Zooms to a range of entries, with a small margin. */
  showEntries(first: number, last: number): void {
    const from = this.axis.value.entryPosition(first)
    const to = this.axis.value.entryPosition(last)
    const margin = (to - from) * 0.06
    this.setView(from - margin, to + margin)
  }

  /** Zooms to an interval of time, in µs, with room for the labels of its last events. */
  showTimes(first: Micros, last: Micros): void {
    const from = this.axis.value.timePosition(first)
    const to = this.axis.value.timePosition(last)
    this.setView(from - (to - from) * 0.06, to + (to - from) * 0.35)
  }

  zoomBy(factor: number): void {
    const { from, to } = this.view.value
    const position = this.axis.value.entryPosition(this.cursor.value)
    const centre = position >= from && position <= to ? position : (from + to) / 2
    this.setView(centre - (centre - from) / factor, centre + (to - centre) / factor)
  }

  /**
   * Zooms by `factor` around the point at `anchor`, and moves that point to `target`. Both are
   * fractions of the visible range.
   */
  zoomAndPan(anchor: number, target: number, factor: number): void {
    const { from, to } = this.view.value
    const width = this.clampWidth((to - from) / factor)
    const start = from + anchor * (to - from) - target * width
    this.setView(start, start + width)
  }

  switchAxis(kind: AxisKind = this.axisKind.value === 'time' ? 'order' : 'time'): void {
    this.keepTimes(() => {
      this.axisKind.value = kind
    })
    this.reveal()
  }

  /** Shows the same interval of time, or the whole run, after a change of the axis. */
  keepTimes(change: () => void): void {
    const { from, to } = this.view.value
    const before = this.axis.value
    batch(() => {
      change()
      const after = this.axis.value
      if (from <= 0 && to >= before.end) this.showAll()
      else if (after !== before)
        this.setView(after.timePosition(before.timeAt(from)), after.timePosition(before.timeAt(to)))
    })
  }

  private clampWidth(width: number): number {
    const { end, kind } = this.axis.value
    return Math.min(end * 1.04, Math.max(width, kind === 'time' ? 20 : 4))
  }
}
