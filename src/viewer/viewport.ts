import { batch, computed, type ReadonlySignal, signal } from '@preact/signals'
import { Axis, type AxisKind } from './model/axis.ts'
import type { ShownRun } from './model/shown-run.ts'

/** The diagram's visible range, in axis units: µs or simulation steps. */
export interface VisibleRange {
  readonly from: number
  readonly to: number
}

/** The diagram's horizontal axis and the range of it that is visible. */
export class Viewport {
  private readonly run: ReadonlySignal<ShownRun>
  /** The selected entry. An entry is an index into the run's event log. */
  private readonly cursor: ReadonlySignal<number>
  readonly axisKind = signal<AxisKind>('time')
  readonly view = signal<VisibleRange>({ from: 0, to: 1 })
  readonly axis = computed(() => new Axis(this.run.value.timeline, this.axisKind.value))

  constructor(run: ReadonlySignal<ShownRun>, cursor: ReadonlySignal<number>) {
    this.run = run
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
  fit(): void {
    const { end } = this.axis.value
    this.setView(-end * 0.02, end * 1.02)
  }

  /** Zooms to `count` entries around `entry`. */
  showAround(entry: number, count: number): void {
    const last = this.run.value.timeline.length - 1
    const first = Math.max(0, Math.min(entry - Math.round(count * 0.8), last - count))
    this.showEntries(first, Math.min(last, first + count))
  }

  /** Zooms to a range of entries, with a small margin. */
  showEntries(first: number, last: number): void {
    const from = this.axis.value.entryPosition(first)
    const to = this.axis.value.entryPosition(last)
    const margin = (to - from) * 0.06
    this.setView(from - margin, to + margin)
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

  private clampWidth(width: number): number {
    const { end, kind } = this.axis.value
    return Math.min(end * 1.04, Math.max(width, kind === 'time' ? 20 : 4))
  }

  switchAxis(): void {
    const { from, to } = this.view.value
    const times = [this.axis.value.timeAt(from), this.axis.value.timeAt(to)] as const
    batch(() => {
      this.axisKind.value = this.axisKind.value === 'time' ? 'order' : 'time'
      this.setView(this.axis.value.timePosition(times[0]), this.axis.value.timePosition(times[1]))
      this.reveal()
    })
  }
}
