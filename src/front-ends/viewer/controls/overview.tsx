import { useSignal, useSignalEffect } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import { readColours, watchTheme } from '../diagram/colours.ts'
import { FailureRateCurve } from '../forecast/failure-rate-curve.tsx'
import { useViewer } from '../viewer-context.ts'

/** In pixels. */
const height = 34

/** A minimap of the run: event density, faults, search matches and the visible range. */
export function Overview(): JSX.Element {
  const viewer = useViewer()
  const { run, matches, viewport, playhead } = viewer
  const canvas = useRef<HTMLCanvasElement>(null)
  const width = useSignal(0)
  // Incremented when the colour scheme changes, to trigger a repaint.
  const schemeVersion = useSignal(0)
  useEffect(() => {
    const element = canvas.current!
    const observer = new ResizeObserver(() => {
      width.value = element.clientWidth
    })
    observer.observe(element)
    width.value = element.clientWidth
    const unwatch = watchTheme(['data-scheme'], () => schemeVersion.value++)
    return () => {
      observer.disconnect()
      unwatch()
    }
  }, [])
  useSignalEffect(() => {
    const element = canvas.current
    if (element === null || width.value === 0 || schemeVersion.value < 0) return
    const colours = readColours(element)
    const ratio = devicePixelRatio || 1
    Object.assign(element, {
      width: Math.round(width.value * ratio),
      height: Math.round(height * ratio),
    })
    const context = element.getContext('2d')!
    context.scale(ratio, ratio)
    const { timeline, bands } = run.value
    const { end } = timeline
    const toX = (time: number) => (time / end) * width.value
    const columns = new Float64Array(Math.ceil(width.value / 2))
    for (const time of timeline.times)
      columns[Math.min(columns.length - 1, Math.floor((time / end) * columns.length))]!++
    const maxCount = columns.reduce((a, b) => Math.max(a, b), 1)
    context.fillStyle = colours.muted
    // Fault intervals: partitions (`cut`) along the top, all others along the bottom.
    for (const { from, to, kind } of bands) {
      context.globalAlpha = kind === 'cut' || kind === 'down' ? 0.28 : 0.14
      const left = toX(from)
      context.fillRect(left, kind === 'cut' ? 0 : height - 10, Math.max(1, toX(to) - left), 10)
    }
    context.globalAlpha = 0.75
    for (const [column, count] of columns.entries())
      if (count > 0) {
        const bar = Math.max(1.5, Math.sqrt(count / maxCount) * (height - 12))
        context.fillRect(column * 2, height - 5 - bar, 1.5, bar)
      }
    context.globalAlpha = 1
    context.fillStyle = colours.accent
    for (const entry of matches.value ?? [])
      context.fillRect(toX(timeline.times[entry]!) - 0.5, 0, 1.5, 5)
    context.fillStyle = colours.bad
    for (const entry of timeline.listEntries('violation'))
      context.fillRect(toX(timeline.times[entry]!) - 1, 0, 2.5, height)
  })
  const { end } = run.value.timeline
  const toPercent = (position: number) =>
    `${Math.max(0, Math.min(1, viewport.axis.value.timeAt(position) / end)) * 100}%`
  const { from, to } = viewport.view.value
  const left = toPercent(from)
  const goTo = (event: PointerEvent) => {
    const box = canvas.current!.getBoundingClientRect()
    viewer.goToTime(((event.clientX - box.left) / box.width) * end)
  }
  return (
    <div
      class="overview"
      aria-hidden="true"
      onPointerDown={(event) => {
        event.currentTarget.setPointerCapture(event.pointerId)
        goTo(event)
      }}
      onPointerMove={(event) => {
        if (event.buttons === 1) goTo(event)
      }}
    >
      <canvas ref={canvas} style={{ '--height': `${height}px` }} />
      <FailureRateCurve />
      <i class="window" style={{ left, right: `calc(100% - ${toPercent(to)})` }} />
      <i class="playhead" style={{ left: `${(playhead.value / end) * 100}%` }} />
    </div>
  )
}
