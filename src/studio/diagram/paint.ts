import { formatTime } from '../../kernel/time.ts'
import type { Axis } from '../model/axis.ts'
import type { View } from '../viewport.ts'
import { Labels } from './labels.ts'
import { paintBands } from './paint-bands.ts'
import { paintEvents } from './paint-events.ts'
import { paintFlights } from './paint-flights.ts'
import { foldBoxes, paintFolds } from './paint-folds.ts'
import { paintLandmarks } from './paint-landmarks.ts'
import { labelLanes, paintLanes } from './paint-lanes.ts'
import { paintOperations } from './paint-operations.ts'
import { type Scene, xOf } from './scene.ts'

/** Draws the whole diagram but for what is selected. */
export function paint(context: CanvasRenderingContext2D, scene: Scene): void {
  const ratio = globalThis.devicePixelRatio || 1
  const scale = ratio * scene.colours.zoom
  context.setTransform(scale, 0, 0, scale, 0, 0)
  context.clearRect(0, 0, scene.width, scene.lanes.height)
  context.font = `${scene.colours.letters}px system-ui, sans-serif`
  context.textBaseline = 'middle'
  const labels = new Labels(context, scene.colours)
  for (const { left, top, width, height } of foldBoxes(scene)) labels.reserve(left, top, width, height)
  paintAxis(context, scene)
  paintBands(context, scene, labels)
  paintLanes(context, scene)
  const labelled = paintFlights(context, scene)
  paintFolds(context, scene)
  paintOperations(context, scene, labels)
  paintEvents(context, scene, labels)
  paintLandmarks(context, scene, labels)
  labelLanes(scene, labels)
  labelled(labels)
}

/** Room for a tick's label, px. */
const tickRoom = 96

/** The times above the lanes, and a thin line down from each. */
function paintAxis(context: CanvasRenderingContext2D, scene: Scene): void {
  const { axis, view, width, lanes, colours } = scene
  context.textAlign = 'left'
  for (const { at, label } of ticksOf(axis, view, Math.max(2, width / tickRoom))) {
    const x = Math.round(xOf(scene, at)) + 0.5
    context.strokeStyle = colours.line
    context.lineWidth = 1
    context.beginPath()
    context.moveTo(x, 4)
    context.lineTo(x, lanes.height)
    context.stroke()
    context.fillStyle = colours.muted
    if (x < width - 8 * label.length) context.fillText(label, x + 4, 9)
  }
}

interface Tick {
  readonly at: number
  readonly label: string
}

/** Round positions in view, about `count` of them: steps of 1, 2 or 5 times a power of ten. */
function ticksOf(axis: Axis, { from, to }: View, count: number): Tick[] {
  const rough = Math.max((to - from) / Math.max(1, count), 1)
  let step = 1
  while (step * 10 <= rough) step *= 10
  const size = [1, 2, 5, 10].find((factor) => step * factor >= rough)! * step
  const ticks: Tick[] = []
  for (let at = Math.max(0, Math.ceil(from / size) * size); at <= Math.min(to, axis.end); at += size)
    ticks.push({ at, label: axis.kind === 'time' ? formatTime(at) : formatTime(axis.timeAt(at)) })
  return ticks
}
