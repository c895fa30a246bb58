import { formatTime } from '../../../../simulator/kernel/time.ts'
import type { Axis } from '../../model/axis.ts'
import type { VisibleRange } from '../../viewport.ts'
import { entryToX, type Painting, positionToX, type Scene } from '../scene.ts'
import { getMarkerBox, type StepMarker } from '../step-markers.tsx'
import { Labels, measureText } from './labels.ts'
import { labelLaneBands, paintBands } from './paint-bands.ts'
import { paintEvents } from './paint-events.ts'
import { paintFlights } from './paint-flights.ts'
import { layOutFolds, paintFolds } from './paint-folds.ts'
import { paintLandmarks } from './paint-landmarks.ts'
import { labelRoles, labelUnrecordedRoles, paintLanes } from './paint-lanes.ts'
import { paintOperations } from './paint-operations.ts'

/** Sizes and clears a canvas for a scene. */
export function startPainting(canvas: HTMLCanvasElement, scene: Scene): Painting {
  const scale = (globalThis.devicePixelRatio || 1) * scene.colours.zoom
  const [width, height] = [Math.round(scene.width * scale), Math.round(scene.lanes.height * scale)]
  if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height })
  const context = canvas.getContext('2d')!
  context.setTransform(scale, 0, 0, scale, 0, 0)
  context.clearRect(0, 0, scene.width, scene.lanes.height)
  context.textBaseline = 'middle'
  return { ...scene, context, labels: new Labels(context, scene) }
}

/**
 * Paints the trace's diagram, with its labels in the order of their importance. The selection is
 * drawn separately, by `Overlay`.
 * @param markers The numbers of the steps, the most important first.
 * @returns the markers that have room, which `Overlay` draws too
 */
export function paint(
  canvas: HTMLCanvasElement,
  scene: Scene,
  markers: readonly StepMarker[],
): StepMarker[] {
  const painting = startPainting(canvas, scene)
  const { labels } = painting
  const placeMarkers = (isImportant: boolean) =>
    markers.filter(
      (marker) => (marker.kind !== 'plain') === isImportant && labels.claim(getMarkerBox(marker)),
    )
  const current = markers.filter(
    (marker) => marker.isSelected && labels.claim(getMarkerBox(marker)),
  )
  // Keep labels off the folds, the boxes that stand for groups of similar messages.
  for (const { left, top, width, height } of layOutFolds(scene))
    labels.reserve(left, top, width, height)
  paintAxis(painting)
  labelDivergence(painting)
  paintBands(painting)
  paintLanes(painting)
  // Flights are the message lines.
  const labelFlights = paintFlights(painting)
  paintFolds(painting)
  const labelOperations = paintOperations(painting)
  paintEvents(painting)
  paintLandmarks(painting)
  labelOperations(true)
  labelRoles(painting, ({ isEmphasized }) => isEmphasized)
  const important = placeMarkers(true)
  labelLaneBands(painting)
  labelRoles(painting, ({ isEmphasized }) => !isEmphasized)
  labelUnrecordedRoles(painting)
  const plain = placeMarkers(false)
  labelOperations(false)
  labelFlights()
  labels.paint()
  return [...current, ...important, ...plain]
}

/** Names the line that `Overlay` draws, on the side that has room. */
function labelDivergence(painting: Painting): void {
  const { divergence, run, labels, lanes, colours } = painting
  if (divergence === null || divergence >= run.timeline.length) return
  const [text, x] = ['first divergence', entryToX(painting, divergence)]
  for (const left of [x + 5, x - 5 - measureText(text)])
    if (labels.writeAt(text, left, lanes.height - 8, { colour: colours.accent })) return
}

/** Pixels reserved for a tick's label. */
const tickSpacing = 96

/** Paints the time labels and their grid lines. */
function paintAxis(scene: Painting): void {
  const { context, labels, axis, view, width, lanes, colours } = scene
  for (const at of computeTicks(axis, view, Math.max(2, width / tickSpacing))) {
    const label = formatTime(axis.kind === 'time' ? at : axis.timeAt(at))
    const x = Math.round(positionToX(scene, at)) + 0.5
    context.strokeStyle = colours.line
    context.lineWidth = 1
    context.beginPath()
    context.moveTo(x, 4)
    context.lineTo(x, lanes.height)
    context.stroke()
    labels.writeAt(label, x + 4, 9)
  }
}

/** Round positions in view, about `count` of them: steps of 1, 2 or 5 times a power of ten. */
function computeTicks(axis: Axis, { from, to }: VisibleRange, count: number): number[] {
  const rough = Math.max((to - from) / count, 1)
  let step = 1
  while (step * 10 <= rough) step *= 10
  const size = [1, 2, 5, 10].find((factor) => step * factor >= rough)! * step
  const ticks: number[] = []
  for (
    let at = Math.max(0, Math.ceil(from / size) * size);
    at <= Math.min(to, axis.end);
    at += size
  )
    ticks.push(at)
  return ticks
}
