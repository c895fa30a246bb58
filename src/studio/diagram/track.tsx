import { type ReadonlySignal, useComputed, useSignal, useSignalEffect } from '@preact/signals'
import { useEffect, useRef } from 'preact/hooks'
import { Axis } from '../model/axis.ts'
import { type Fold, foldFlights } from '../model/folds.ts'
import type { ShownRun } from '../model/shown-run.ts'
import { useStudio } from '../studio-context.ts'
import type { Colours } from './colours.ts'
import { type Found, findAt, momentAt } from './find.ts'
import { glideTo } from './glide.ts'
import { LaneNames } from './lane-names.tsx'
import { lanesOf } from './lanes.ts'
import { Overlay } from './overlay.tsx'
import { paint } from './paint.ts'
import type { Scene } from './scene.ts'
import { useZoom } from './zoom.ts'

/** One run: a canvas for the mass of it, and what is selected drawn over it. */
export function Track({ run, colours }: { run: ShownRun; colours: ReadonlySignal<Colours | null> }) {
  const studio = useStudio()
  const shown = useSignal(run)
  shown.value = run
  const track = useRef<HTMLDivElement>(null)
  const frame = useRef<HTMLDivElement>(null)
  const canvas = useRef<HTMLCanvasElement>(null)
  const size = useSignal({ width: 0, height: 0 })
  const hovered = useSignal<Found | null>(null)
  const isMain = useComputed(() => studio.run.value === shown.value)
  const axis = useComputed(() =>
    isMain.value
      ? studio.viewport.axis.value
      : new Axis(shown.value.timeline, studio.viewport.axisKind.value),
  )
  /** What is in view, in units of this run's own axis. */
  const view = useComputed(() => {
    const { from, to } = studio.viewport.view.value
    if (isMain.value || studio.viewport.axisKind.value === 'time') return { from, to }
    const ofTime = (position: number) => axis.value.ofTime(studio.viewport.axis.value.timeAt(position))
    return { from: ofTime(from), to: Math.max(ofTime(to), ofTime(from) + 1) }
  })
  const zoom = useComputed(() => colours.value?.zoom ?? 1)
  const width = useComputed(() => size.value.width / zoom.value)
  const lanes = useComputed(() =>
    lanesOf(
      shown.value.recording.nodes,
      size.value.height / zoom.value,
      studio.display.arrangement.value,
      shown.value.bands,
    ),
  )
  /** How many pixels a unit of the axis has; in steps, so that what is folded stays so while one pans. */
  const scale = useComputed(() => {
    const { from, to } = view.value
    return 2 ** (Math.round(4 * Math.log2(Math.max(1, width.value) / (to - from))) / 4)
  })
  const folding = useComputed(() => {
    const { timeline, flights } = shown.value
    const drawn = flights.filter(
      ({ message, from, to }) =>
        !studio.display.hiddenTypes.value.has(message.type) &&
        lanes.value.isShown(from) &&
        lanes.value.isShown(to),
    )
    return foldFlights(timeline, axis.value, drawn, scale.value)
  })
  const scene = useComputed((): Scene | null => {
    if (colours.value === null || size.value.width === 0) return null
    const { hues } = colours.value
    return {
      run: shown.value,
      axis: axis.value,
      view: view.value,
      lanes: lanes.value,
      width: width.value,
      colours: colours.value,
      cone: isMain.value ? studio.cone.value : null,
      hidesOutside: studio.display.hidesOutside.value,
      hiddenTypes: studio.display.hiddenTypes.value,
      colourOf: (flight) => hues[studio.colours.hues.value.ofFlight(flight)]!,
      folding: folding.value,
      marks: studio.colours.marksFor(shown.value),
    }
  })

  useEffect(() => {
    const [element, whole] = [frame.current!, track.current!]
    const measure = () => {
      size.value = { width: element.clientWidth, height: whole.clientHeight }
    }
    const observer = new ResizeObserver(measure)
    observer.observe(element)
    observer.observe(whole)
    measure()
    return () => observer.disconnect()
  }, [])

  useSignalEffect(() => {
    const drawn = scene.value
    const element = canvas.current
    if (drawn === null || element === null) return
    const ratio = devicePixelRatio || 1
    const [wide, high] = [drawn.width, drawn.lanes.height].map((length) =>
      Math.round(length * ratio * drawn.colours.zoom),
    )
    if (element.width !== wide || element.height !== high)
      Object.assign(element, { width: wide, height: high })
    paint(element.getContext('2d')!, drawn)
  })

  useSignalEffect(() => {
    if (isMain.value) studio.display.folded.value = folding.value.entries
  })

  useSignalEffect(() => {
    frame.current!.style.cursor = hovered.value?.type === 'fold' ? 'zoom-in' : ''
  })

  useZoom(studio, frame, size)

  const foundBy = (event: { clientX: number; clientY: number }): Found | null => {
    if (scene.value === null) return null
    const { left, top } = canvas.current!.getBoundingClientRect()
    return findAt(scene.value, (event.clientX - left) / zoom.value, (event.clientY - top) / zoom.value)
  }
  /** Zooms in where it was clicked, as far as its messages need to be drawn one by one. */
  const open = (fold: Fold, x: number) => {
    const { from, to } = view.value
    const at = from + (x / size.value.width) * (to - from)
    const { flights, gap, types } = fold
    const nearest = flights.findLast(({ origin }) => origin >= 0 && axis.value.ofEntry(origin) <= at)
    studio.go(nearest?.origin ?? shown.value.timeline.lastAt(flights[0]!.sentAt))
    const room = (width.value * gap) / (types.length === 1 ? 90 : 30)
    glideTo(studio, at - room / 2, at + room / 2)
  }
  const choose = (event: MouseEvent) => {
    const found = foundBy(event)
    hovered.value = null
    if (!isMain.value) studio.lookAt(shown.value !== studio.runs.basis.value)
    const { left, top } = canvas.current!.getBoundingClientRect()
    const [x, y] = [event.clientX - left, event.clientY - top]
    if (found?.type === 'fold') return open(found.fold, x)
    const { from, to } = view.value
    if (found === null) studio.go(axis.value.entryAt(from + (x / size.value.width) * (to - from)))
    else if (found.type === 'event') studio.go(found.entry)
    else studio.go(found.flight.end >= 0 ? found.flight.end : Math.max(0, found.flight.origin))
    const what = found ?? momentAt(scene.value!, x / zoom.value, y / zoom.value)
    studio.pointed.value = { what, x: event.clientX, y: event.clientY }
  }

  return (
    <div ref={track} class={`track ${isMain.value ? 'main' : 'beside'}`} data-run={run.name}>
      <div class="track-scroll">
        <LaneNames run={run} lanes={lanes} zoom={zoom} />
        {/* biome-ignore lint/a11y/noStaticElementInteractions: the keys and the table of events do all that a pointer does here */}
        <div
          ref={frame}
          class="diagram-frame"
          style={{ minHeight: `${lanes.value.height * zoom.value}px` }}
          role="presentation"
          onPointerMove={(event) => {
            hovered.value = foundBy(event)
          }}
          onPointerLeave={() => {
            hovered.value = null
          }}
          onClick={choose}
          onDblClick={(event) => event.preventDefault()}
        >
          <canvas
            ref={canvas}
            style={{ width: `${size.value.width}px`, height: `${lanes.value.height * zoom.value}px` }}
            role="img"
            aria-label={`The ${run.name} run as a diagram; the panel Events has the same as a table.`}
          />
          <Overlay scene={scene} hovered={hovered} isMain={isMain} />
        </div>
      </div>
      {studio.runs.branch.value !== null && <span class="track-name">{run.name}</span>}
    </div>
  )
}
