import type { ReadonlySignal } from '@preact/signals'
import type { JSX } from 'preact'
import { formatAllJsonAsMessages } from '../../../failures/explain/timeline/payload-text.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { formatMessageOrData } from '../../../simulator/trace/message-text.ts'
import type { Flight } from '../model/flights.ts'
import type { Timeline } from '../model/timeline.ts'
import { SearchHighlights } from '../panels/search-highlights.tsx'
import { useViewer } from '../viewer-context.ts'
import { Cycle, LinearizationLine } from './history-drawing.tsx'
import type { Hit } from './hit-test.ts'
import { locateInFlight } from './paint/paint-flights.ts'
import { listFoldLabels } from './paint/paint-folds.ts'
import { computeFlightPath, entryToX, entryToY, positionToX, type Scene, timeToX } from './scene.ts'
import { type StepMarker, StepMarkers } from './step-markers.tsx'

/**
 * An SVG layer over the canvas for the selection and the hover highlight. An entry is an index into
 * the run's event log. A flight is one copy of a message, from sending to delivery or loss.
 */
export function Overlay({
  scene: sceneSignal,
  markers,
  hovered,
  isSelectedRun,
}: {
  scene: ReadonlySignal<Scene | null>
  markers: ReadonlySignal<readonly StepMarker[]>
  hovered: ReadonlySignal<Hit | null>
  /** Whether the cursor is in this run. The other run shows only the playhead. */
  isSelectedRun: boolean
}): JSX.Element | null {
  const viewer = useViewer()
  const scene = sceneSignal.value
  if (scene === null) return null
  const cursor = viewer.cursor.value
  const { run, lanes, width, divergence } = scene
  const { zoom } = scene.colours
  const isBetweenEvents = viewer.isPlaying.value || !isSelectedRun
  const x = isBetweenEvents ? timeToX(scene, viewer.playhead.value) : entryToX(scene, cursor)
  const node = isBetweenEvents ? -1 : run.timeline.entryNodes[cursor]!
  const selectedFlight = isSelectedRun ? viewer.runs.flightsByEnd.value.get(cursor) : null
  const sent = isSelectedRun ? viewer.runs.flightsByOrigin.value.get(cursor) : null
  const history = viewer.historyOverlay.value
  const hit = hovered.value
  return (
    <>
      <svg
        class="overlay"
        width={width * zoom}
        height={lanes.height * zoom}
        viewBox={`0 0 ${width} ${lanes.height}`}
        aria-hidden="true"
      >
        {divergence !== null && divergence < run.timeline.length && (
          <g class="divergence">
            <line
              x1={entryToX(scene, divergence)}
              x2={entryToX(scene, divergence)}
              y1={16}
              y2={lanes.height}
            />
          </g>
        )}
        {history && isSelectedRun && (
          <g class="history-drawing">
            {history.linearization && (
              <LinearizationLine scene={scene} linearization={history.linearization} />
            )}
            {history.cycle && <Cycle scene={scene} cycle={history.cycle} />}
          </g>
        )}
        <SearchHighlights scene={scene} />
        <line class="cursor" x1={x} x2={x} y1={14} y2={lanes.height} />
        <path class="cursor-handle" d={`M${x - 5} 14 h10 l-5 7 z`} />
        {sent?.map((flight) => (
          <FlightLine key={flight.end} scene={scene} flight={flight} kind="sent" />
        ))}
        {selectedFlight && <FlightLine scene={scene} flight={selectedFlight} kind="chosen" />}
        {locateInFlight(scene, viewer.playhead.value)
          .slice(0, 200)
          .map(({ flight, x: at, y }, index) => (
            <circle
              key={index}
              class="airborne"
              cx={at}
              cy={y}
              r="3.5"
              fill={scene.getColour(flight)}
            />
          ))}
        {node >= 0 && <circle class="chosen" cx={x} cy={lanes.y[node]} r="8" />}
        <StepMarkers markers={markers.value} />
        {hit?.type === 'flight' && <FlightLine scene={scene} flight={hit.flight} kind="hovered" />}
        {hit?.type === 'event' && run.timeline.entryNodes[hit.entry]! >= 0 && (
          <circle
            class="hovered"
            cx={entryToX(scene, hit.entry)}
            cy={lanes.y[run.timeline.entryNodes[hit.entry]!]}
            r="7"
          />
        )}
      </svg>
      {hit && <Tooltip scene={scene} hit={hit} />}
    </>
  )
}

function FlightLine({ scene, flight, kind }: { scene: Scene; flight: Flight; kind: string }) {
  const { x0, y0, x1, y1, x2 } = computeFlightPath(scene, flight)
  // The message arrives at x1. If the receiver handles it later, at x2, a flat line shows the wait.
  const wait = x2 - x1 > 1 ? ` L${x2} ${y1}` : ''
  return (
    <path
      class={`flight ${kind} ${flight.status}`}
      d={`M${x0} ${y0} L${x1} ${y1}${wait}`}
      stroke={scene.getColour(flight)}
    />
  )
}

function Tooltip({ scene, hit }: { scene: Scene; hit: Hit }) {
  const { timeline } = scene.run
  const [x, y, text] = ((): [number, number, string] => {
    if (hit.type === 'event') {
      const event = timeline.event(hit.entry)
      return [
        entryToX(scene, hit.entry),
        entryToY(scene, hit.entry),
        `${formatTime(event.at)}  ${scene.run.timeline.describe(hit.entry)}`,
      ]
    }
    // A fold is a group of similar messages drawn as one box.
    if (hit.type === 'fold') {
      const { fold } = hit
      const [label] = listFoldLabels(fold, timeline.recording.nodes)
      const x = Math.max(0, positionToX(scene, fold.start))
      const span = `${formatTime(fold.flights[0]!.sentAt)} – ${formatTime(fold.flights.at(-1)!.sentAt)}`
      return [x, scene.lanes.y[fold.from]! + 18, `${label}\n${span}. Click to open.`]
    }
    const { x0, x1, y0, y1 } = computeFlightPath(scene, hit.flight)
    return [(x0 + x1) / 2, (y0 + y1) / 2, describeFlight(timeline, hit.flight)]
  })()
  const isRight = x > scene.width / 2
  const { zoom } = scene.colours
  const style = {
    ...(isRight ? { right: `${(scene.width - x) * zoom + 12}px` } : { left: `${x * zoom + 12}px` }),
    top: `${y * zoom + 12}px`,
  }
  return (
    <div class="hint" style={style}>
      {text}
    </div>
  )
}

export function describeFlight(timeline: Timeline, flight: Flight): string {
  const { nodes } = timeline.recording
  const summary = formatAllJsonAsMessages(formatMessageOrData(flight.message))
  const when = `${formatTime(flight.sentAt)} – ${flight.end < 0 ? '' : formatTime(flight.endedAt)}`
  const lost =
    flight.status === 'lost' ? (timeline.detail(flight.end) as { reason: string }).reason : ''
  const statusText = {
    delivered: '',
    late: ', held up',
    damaged: ', damaged',
    flying: ', still in flight',
    lost: `, lost (${lost})`,
  }
  return `${nodes[flight.from]!.id} → ${nodes[flight.to]!.id}  ${summary}\n${when}${statusText[flight.status]}${flight.duplicated ? ', sent twice' : ''}`
}
