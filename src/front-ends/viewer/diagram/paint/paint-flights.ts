import { countBy, getOrCreate, sortBy } from '../../../../simulator/data/collections.ts'
import type { DeliveryStatus, Flight } from '../../model/flights.ts'
import { getMessageName } from '../message-names.ts'
import {
  computeFlightPath,
  type FlightPath,
  getOpacity,
  listUnfoldedFlights,
  type Painting,
  type Scene,
  timeToX,
} from '../scene.ts'
import { traceCross } from './paint-events.ts'

interface Line {
  readonly flight: Flight
  readonly path: FlightPath
}

const dashes: Readonly<Record<DeliveryStatus, number[]>> = {
  delivered: [],
  late: [],
  damaged: [],
  lost: [5, 4],
  flying: [1, 3],
}

/** With more messages in view than this, none is labelled. */
const maxLabelled = 400
/** Minimum pixels between labels of the same sender and message type. */
const minLabelGap = 150

/**
 * Paints flights (messages, from sending to delivery or loss) as slanted lines, styled by delivery
 * status. Those collapsed into a group (folded) are left out.
 * @returns a callback that labels them; call it after all other labels are placed
 */
export function paintFlights(scene: Painting): () => void {
  const { context, lanes } = scene
  const batches = new Map<string, { flight: Flight; alpha: number; paths: FlightPath[] }>()
  const lines: Line[] = []
  for (const flight of listUnfoldedFlights(scene)) {
    if (!lanes.isShown(flight.from) || !lanes.isShown(flight.to)) continue
    const alpha = getFlightOpacity(scene, flight)
    if (alpha === 0) continue
    const path = computeFlightPath(scene, flight)
    if (alpha === 1) lines.push({ flight, path })
    const key = `${scene.getColour(flight)} ${flight.status} ${flight.duplicated} ${alpha}`
    getOrCreate(batches, key, () => ({ flight, alpha, paths: [] })).paths.push(path)
  }
  context.lineCap = 'round'
  for (const { flight, alpha, paths } of batches.values()) {
    context.globalAlpha = alpha * 0.9
    paintBatch(scene, flight, paths)
  }
  context.globalAlpha = 1
  context.setLineDash([])
  return () => {
    if (lines.length <= maxLabelled) labelFlights(scene, lines)
  }
}

/** Labels rare message types first, since they are the most informative. */
function labelFlights(scene: Painting, lines: readonly Line[]): void {
  const counts = countBy(lines, ({ flight }) => flight.message.type)
  const labelPositions = new Map<string, number[]>()
  for (const { flight, path } of sortBy(lines, ({ flight }) => counts.get(flight.message.type)!)) {
    const label = getMessageName(flight.message)
    const positions = labelPositions.get(`${flight.from} ${label}`) ?? []
    if (positions.some((x) => Math.abs(x - path.x0) < minLabelGap)) continue
    if (scene.labels.writeAlong(label, path, scene.getColour(flight)))
      labelPositions.set(`${flight.from} ${label}`, [...positions, path.x0])
  }
}

/** The lesser opacity of the events that sent the message (`origin`) and ended it (`end`). */
function getFlightOpacity(scene: Scene, { origin, end }: Flight): number {
  return Math.min(getOpacity(scene, origin), end < 0 ? 1 : getOpacity(scene, end))
}

/** Paints lines in the style of one flight. */
export function paintBatch(scene: Painting, flight: Flight, paths: readonly FlightPath[]): void {
  const { context, colours } = scene
  const { status, duplicated } = flight
  const colour = scene.getColour(flight)
  context.strokeStyle = colour
  context.fillStyle = colour
  context.lineWidth = 1.4
  context.setLineDash(duplicated && status === 'delivered' ? [9, 3, 2, 3] : dashes[status])
  context.beginPath()
  for (const path of paths) {
    if (status === 'damaged') traceZigzag(context, path)
    else {
      context.moveTo(path.x0, path.y0)
      if (path.control) context.quadraticCurveTo(path.control.x, path.control.y, path.x1, path.y1)
      else context.lineTo(path.x1, path.y1)
    }
  }
  context.stroke()
  // A message arrives at `x1` and waits in the receiver's queue until `x2`.
  const queued = paths.filter(({ x1, x2 }) => x2 - x1 > 1)
  if (queued.length > 0) {
    context.setLineDash([1.5, 3])
    context.beginPath()
    for (const { x1, y0, y1, x2 } of queued) {
      const queueY = y1 + (y0 < y1 ? -5 : 5)
      context.moveTo(x1, queueY)
      context.lineTo(x2, queueY)
      context.lineTo(x2, y1)
    }
    context.stroke()
  }
  context.setLineDash([])
  if (status === 'lost') {
    context.strokeStyle = colours.bad
    context.lineWidth = 1.6
    context.beginPath()
    for (const { x1, y1 } of paths) traceCross(context, x1, y1, 3.5)
    context.stroke()
  } else for (const path of paths) paintArrowhead(scene, flight, path)
}

/** A zigzag line marks a corrupted message. */
function traceZigzag(context: CanvasRenderingContext2D, { x0, y0, x1, y1 }: FlightPath): void {
  const length = Math.hypot(x1 - x0, y1 - y0)
  const dx = (x1 - x0) / (length || 1)
  const dy = (y1 - y0) / (length || 1)
  context.moveTo(x0, y0)
  for (let distance = 6, side = 1; distance < length - 6; distance += 6, side = -side)
    context.lineTo(x0 + dx * distance - dy * 3 * side, y0 + dy * distance + dx * 3 * side)
  context.lineTo(x1, y1)
}

/**
 * An arrow if delivered, a ring if duplicated, a square if queued, an open ring if still in flight.
 */
function paintArrowhead(
  { context, colours }: Painting,
  { status, duplicated }: Flight,
  path: FlightPath,
): void {
  const { x1, y1, x2 } = path
  const { x: x0, y: y0 } = path.control ?? { x: path.x0, y: path.y0 }
  const length = Math.hypot(x1 - x0, y1 - y0)
  if (status !== 'flying' && length < 14) return
  context.lineWidth = 1.4
  context.beginPath()
  if (status === 'flying') {
    context.arc(x1, y1, 3, 0, 2 * Math.PI)
    context.stroke()
    return
  }
  if (x2 - x1 > 1) {
    context.rect(x1 - 2.5, y1 + (y0 < y1 ? -7.5 : 2.5), 5, 5)
    context.fill()
    return
  }
  const dx = (x1 - x0) / length
  const dy = (y1 - y0) / length
  const tipX = x1 - dx * 5
  const tipY = y1 - dy * 5
  if (duplicated) {
    context.arc(tipX, tipY, 3, 0, 2 * Math.PI)
    context.fillStyle = colours.surface
    context.fill()
    context.stroke()
    context.fillStyle = context.strokeStyle
    return
  }
  context.moveTo(tipX, tipY)
  context.lineTo(tipX - dx * 7 - dy * 3, tipY - dy * 7 + dx * 3)
  context.lineTo(tipX - dx * 7 + dy * 3, tipY - dy * 7 - dx * 3)
  context.closePath()
  context.fill()
}

/** The positions of the messages in flight at `time`, for animation. */
export function locateInFlight(
  scene: Scene,
  time: number,
): { flight: Flight; x: number; y: number }[] {
  const x = timeToX(scene, time)
  return scene.run.flightIndex
    .at(time)
    .filter((flight) => !scene.isHidden(flight))
    .map((flight) => {
      const { x0, y0, x1, y1 } = computeFlightPath(scene, flight)
      const progress = x1 - x0 < 0.01 ? 1 : Math.max(0, Math.min(1, (x - x0) / (x1 - x0)))
      return { flight, x, y: y0 + (y1 - y0) * progress }
    })
}
