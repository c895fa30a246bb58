import { type ReadonlySignal, useComputed, useSignal, useSignalEffect } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import { Axis } from '../model/axis.ts'
import type { Flight } from '../model/flights.ts'
import { type Fold, foldFlights } from '../model/folds.ts'
import type { ShownRun } from '../model/shown-run.ts'
import type { Viewer } from '../viewer.ts'
import { useViewer } from '../viewer-context.ts'
import type { Colours } from './colours.ts'
import { getTimeAndNodeAt, type Hit, hitTest } from './hit-test.ts'
import { LaneNames } from './lane-names.tsx'
import { getTraceRoom, layOutLanes } from './lanes.ts'
import { Overlay } from './overlay.tsx'
import { paint } from './paint/paint.ts'
import { type Scene, xToPosition } from './scene.ts'
import { listTraceMarkers, type StepMarker } from './step-markers.tsx'
import { useZoom } from './zoom.ts'

const durationMs = 350

let frameRequestId = 0

/** Animates the visible range to a new one, or jumps if the user prefers reduced motion. */
function animateViewTo({ viewport }: Viewer, from: number, to: number): void {
  cancelAnimationFrame(frameRequestId)
  if (matchMedia('(prefers-reduced-motion: reduce)').matches) {
    viewport.setView(from, to)
    return
  }
  const start = viewport.view.peek()
  const startedAt = performance.now()
  const step = (now: number) => {
    const progress = Math.min(1, Math.max(0, (now - startedAt) / durationMs))
    const eased = progress * progress * (3 - 2 * progress)
    // The width changes geometrically, and the centre moves in proportion to it.
    const startWidth = start.to - start.from
    const endWidth = to - from
    const width = startWidth * (endWidth / startWidth) ** eased
    const movedFraction =
      startWidth === endWidth ? eased : (startWidth - width) / (startWidth - endWidth)
    const centre =
      (start.from + start.to) / 2 + ((from + to) / 2 - (start.from + start.to) / 2) * movedFraction
    viewport.setView(centre - width / 2, centre + width / 2)
    if (progress < 1) frameRequestId = requestAnimationFrame(step)
  }
  frameRequestId = requestAnimationFrame(step)
}

/** The diagram of one run: a canvas, with an SVG overlay for the selection. */
export function Track({
  run,
  colours,
}: {
  run: ShownRun
  colours: ReadonlySignal<Colours | null>
}): JSX.Element {
  const viewer = useViewer()
  const { viewport, display, runs } = viewer
  const currentRun = useSignal(run)
  currentRun.value = run
  const track = useRef<HTMLDivElement>(null)
  const frame = useRef<HTMLDivElement>(null)
  const canvas = useRef<HTMLCanvasElement>(null)
  const size = useSignal({ width: 0, height: 0 })
  const hovered = useSignal<Hit | null>(null)
  /** Whether this is the selected run, rather than the one that it is compared with. */
  const isMain = useComputed(() => viewer.run.value === currentRun.value)
  const axis = useComputed(() =>
    isMain.value
      ? viewport.axis.value
      : new Axis(currentRun.value.timeline, viewport.axisKind.value, {
          other: viewer.run.value.timeline,
        }),
  )
  const { view } = viewport
  /** The entries that are shown; `null` for all. Light cones need all of them. */
  const focus = useComputed(() => (viewer.cone.value === null ? viewport.focus.value : null))
  const isHidden = useComputed(() => {
    const types = display.hiddenTypes.value
    const marks = focus.value
    return (flight: Flight) =>
      types.has(flight.message.type) || (marks !== null && marks[flight.end] !== 1)
  })
  const zoom = useComputed(() => colours.value?.zoom ?? 1)
  const width = useComputed(() => size.value.width / zoom.value)
  const lanes = useComputed(() =>
    layOutLanes(
      currentRun.value.recording.nodes,
      size.value.height / zoom.value,
      display.arrangement.value,
      getTraceRoom(currentRun.value.bands, runs.branchRun.value !== null),
    ),
  )
  /**
   * Pixels per axis unit, quantized so that folds (similar messages drawn as one box) stay stable
   * while panning.
   */
  const scale = useComputed(() => {
    const { from, to } = view.value
    return 2 ** (Math.round(4 * Math.log2(Math.max(1, width.value) / (to - from))) / 4)
  })
  const folding = useComputed(() => {
    const { timeline, flights } = currentRun.value
    // The messages of the explanation are never folded.
    const marks = runs.stepEntries.value
    const foldable = flights.filter(
      (flight) =>
        !isHidden.value(flight) &&
        marks?.[flight.end] !== 1 &&
        lanes.value.isShown(flight.from) &&
        lanes.value.isShown(flight.to),
    )
    return foldFlights(timeline, axis.value, foldable, scale.value)
  })
  const scene = useComputed((): Scene | null => {
    if (colours.value === null || size.value.width === 0) return null
    const { hues } = colours.value
    return {
      run: currentRun.value,
      axis: axis.value,
      view: view.value,
      lanes: lanes.value,
      width: width.value,
      colours: colours.value,
      // Each event's causal relation to the selected one (its light cone).
      cone: isMain.value ? viewer.cone.value : null,
      hidesOutside: display.hidesOutside.value,
      focus: focus.value,
      isHidden: isHidden.value,
      getColour: (flight) => hues[viewer.colours.hues.value.getFlightHue(flight)]!,
      folding: folding.value,
      marks: viewer.colours.getLaneMarks(currentRun.value),
      divergence: runs.divergence.value,
    }
  })
  const markers = useSignal<readonly StepMarker[]>([])

  useEffect(() => {
    const element = frame.current!
    const trackElement = track.current!
    const measure = () => {
      size.value = { width: element.clientWidth, height: trackElement.clientHeight }
    }
    const observer = new ResizeObserver(measure)
    observer.observe(element)
    observer.observe(trackElement)
    measure()
    return () => observer.disconnect()
  }, [])

  useSignalEffect(() => {
    const currentScene = scene.value
    const element = canvas.current
    if (currentScene === null || element === null) return
    markers.value = paint(
      element,
      currentScene,
      listTraceMarkers(viewer, currentScene, viewer.summaryStepAtCursor.value ?? -1),
    )
  })

  useSignalEffect(() => {
    if (isMain.value) display.folded.value = folding.value.entries
  })

  useSignalEffect(() => {
    frame.current!.style.cursor = hovered.value?.type === 'fold' ? 'zoom-in' : ''
  })

  useZoom(viewport, frame)

  /** The pointer's coordinates in the scene. */
  const locate = ({ clientX, clientY }: MouseEvent): [x: number, y: number] => {
    const { left, top } = canvas.current!.getBoundingClientRect()
    return [(clientX - left) / zoom.value, (clientY - top) / zoom.value]
  }
  const hitTestEvent = (event: MouseEvent) => scene.value && hitTest(scene.value, ...locate(event))
  /** Zooms in at the click until the fold's messages are drawn individually. */
  const expandFold = (fold: Fold, position: number) => {
    const { flights, gap, types } = fold
    // Flights are messages, and `origin` is the index of the event that sent one.
    const nearest = flights.findLast(
      ({ origin }) => origin >= 0 && axis.value.entryPosition(origin) <= position,
    )
    viewer.select(nearest?.origin ?? currentRun.value.timeline.lastAt(flights[0]!.sentAt))
    const span = (width.value * gap) / (types.length === 1 ? 90 : 30)
    animateViewTo(viewer, position - span / 2, position + span / 2)
  }
  const onClick = (event: MouseEvent) => {
    const hit = hitTestEvent(event)
    hovered.value = null
    if (!isMain.value) viewer.switchRun(currentRun.value !== runs.baseline.value)
    const [x, y] = locate(event)
    const position = xToPosition(scene.value!, x)
    if (hit?.type === 'fold') return expandFold(hit.fold, position)
    if (hit === null) viewer.select(axis.value.entryAt(position))
    else if (hit.type === 'event') viewer.select(hit.entry)
    else viewer.select(hit.flight.end >= 0 ? hit.flight.end : Math.max(0, hit.flight.origin))
    const target = hit ?? getTimeAndNodeAt(scene.value!, x, y)
    viewer.menuAnchor.value = { target, x: event.clientX, y: event.clientY }
  }

  return (
    <div
      ref={track}
      class={`track ${isMain.value ? 'main' : 'beside'}`}
      data-run={run.name}
      style={{ flexGrow: lanes.value.heightMin }}
    >
      <div class="track-scroll">
        <LaneNames run={run} lanes={lanes.value} zoom={zoom.value} />
        {/* biome-ignore lint/a11y/noStaticElementInteractions: keyboard shortcuts and the event table offer the same actions */}
        <div
          ref={frame}
          class="diagram-frame"
          style={{ minHeight: `${lanes.value.height * zoom.value}px` }}
          role="presentation"
          onPointerMove={(event) => {
            hovered.value = hitTestEvent(event)
          }}
          onPointerLeave={() => {
            hovered.value = null
          }}
          onClick={onClick}
          onDblClick={(event) => event.preventDefault()}
        >
          <canvas
            ref={canvas}
            style={{
              width: `${size.value.width}px`,
              height: `${lanes.value.height * zoom.value}px`,
            }}
            role="img"
            aria-label={`The ${run.name} run as a diagram; the Events panel shows the same data as a table.`}
          />
          <Overlay scene={scene} markers={markers} hovered={hovered} isSelectedRun={isMain.value} />
        </div>
      </div>
      {runs.branch.value !== null && <span class="track-name">{run.name}</span>}
    </div>
  )
}
