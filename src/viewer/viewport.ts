import { batch, computed, type ReadonlySignal, signal } from '@preact/signals'
import { Axis, type AxisKind } from './model/axis.ts'
import type { RunSelection } from './run-selection.ts'

/** The diagram's visible range, in axis units: µs or simulation steps. */
export interface VisibleRange {
  readonly from: number
  readonly to: number
}

/** The diagram's horizontal axis and the range of it that is visible. */
export function createViewport(
  runs: RunSelection,
  /** The selected entry. An entry is an index into the run's event log. */
  cursor: ReadonlySignal<number>,
) {
  const axisKind = signal<AxisKind>('time')
  const view = signal<VisibleRange>({ from: 0, to: 1 })
  /** The entries of the failure's explanation, while only they are shown; otherwise `null`. */
  const focus = computed(() => (axisKind.value === 'focus' ? runs.stepEntries.value : null))
  const axis = computed(
    () =>
      new Axis(runs.run.value.timeline, axisKind.value, {
        other: runs.otherRun.value?.timeline,
        focus: focus.value,
      }),
  )

  /** Scrolls as little as needed to show the cursor. */
  function reveal(): void {
    const { from, to } = view.value
    const position = axis.value.entryPosition(cursor.value)
    const margin = (to - from) / 12
    if (position < from + margin) setView(position - margin, position - margin + (to - from))
    else if (position > to - margin) setView(position + margin - (to - from), position + margin)
  }

  /** Sets the visible range, clamped to the run. */
  function setView(from: number, to: number): void {
    const { end } = axis.value
    const width = clampWidth(to - from)
    const low = -end * 0.02
    const start = Math.max(low, Math.min(from, end * 1.02 - width))
    view.value = { from: start, to: start + width }
  }

  /** Shows the whole run. */
  function showAll(): void {
    const { end } = axis.value
    setView(-end * 0.02, end * 1.02)
  }

  /** Zooms to `count` entries around `entry`, with the fraction `before` of them to its left. */
  function showAround(entry: number, count: number, before = 0.8): void {
    const last = runs.run.value.timeline.length - 1
    const first = Math.max(0, Math.min(entry - Math.round(count * before), last - count))
    showEntries(first, Math.min(last, first + count))
  }

  /** Zooms to a range of entries, with a small margin. */
  function showEntries(first: number, last: number): void {
    const from = axis.value.entryPosition(first)
    const to = axis.value.entryPosition(last)
    const margin = (to - from) * 0.06
    setView(from - margin, to + margin)
  }

  function zoomBy(factor: number): void {
    const { from, to } = view.value
    const position = axis.value.entryPosition(cursor.value)
    const centre = position >= from && position <= to ? position : (from + to) / 2
    setView(centre - (centre - from) / factor, centre + (to - centre) / factor)
  }

  /**
   * Zooms by `factor` around the point at `anchor`, and moves that point to `target`. Both are
   * fractions of the visible range.
   */
  function zoomAndPan(anchor: number, target: number, factor: number): void {
    const { from, to } = view.value
    const width = clampWidth((to - from) / factor)
    const start = from + anchor * (to - from) - target * width
    setView(start, start + width)
  }

  function clampWidth(width: number): number {
    const { end, kind } = axis.value
    return Math.min(end * 1.04, Math.max(width, kind === 'time' ? 20 : 4))
  }

  function switchAxis(kind: AxisKind = axisKind.value === 'time' ? 'order' : 'time'): void {
    keepTimes(() => {
      axisKind.value = kind
    })
    reveal()
  }

  /** Shows the same interval of time, or the whole run, after a change of the axis. */
  function keepTimes(change: () => void): void {
    const { from, to } = view.value
    const before = axis.value
    batch(() => {
      change()
      const after = axis.value
      if (from <= 0 && to >= before.end) showAll()
      else if (after !== before)
        setView(after.timePosition(before.timeAt(from)), after.timePosition(before.timeAt(to)))
    })
  }

  return {
    axisKind,
    view,
    focus,
    axis,
    reveal,
    setView,
    showAll,
    showAround,
    showEntries,
    zoomBy,
    zoomAndPan,
    switchAxis,
    keepTimes,
  }
}

export type Viewport = ReturnType<typeof createViewport>
