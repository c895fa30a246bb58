import type { EventKind } from '../../../simulator/trace/journal.ts'
import type { Scene } from '../scene.ts'

/** Of a marker, in pixels. */
const radius = 3

/** Events that stay visible at every zoom level. */
export const landmarkKinds: ReadonlySet<EventKind> = new Set([
  'crash',
  'boot',
  'fault',
  'violation',
])

/** Paints an event's marker; each kind has its own shape. */
export function paintMark(
  context: CanvasRenderingContext2D,
  { colours }: Scene,
  kind: EventKind,
  x: number,
  y: number,
): void {
  context.strokeStyle = colours.ink
  context.fillStyle = colours.ink
  context.lineWidth = 1.3
  context.beginPath()
  switch (kind) {
    case 'boot':
      context.arc(x, y, radius + 2, 0, 2 * Math.PI)
      context.fillStyle = colours.surface
      context.fill()
      context.stroke()
      break
    case 'crash':
      context.strokeStyle = colours.bad
      context.lineWidth = 2.5
      traceCross(context, x, y, radius + 3)
      context.stroke()
      break
    case 'timeout':
      context.moveTo(x, y - radius - 2)
      context.lineTo(x + radius + 1, y)
      context.lineTo(x, y + radius + 2)
      context.lineTo(x - radius - 1, y)
      context.closePath()
      context.fillStyle = colours.surface
      context.fill()
      context.stroke()
      break
    // An fsync or a unit of simulated CPU work completes.
    case 'synced':
    case 'worked':
      context.rect(x - radius, y - radius, 2 * radius, 2 * radius)
      context.fillStyle = colours.surface
      context.fill()
      context.stroke()
      break
    case 'note':
    case 'output':
      context.moveTo(x, y - 3)
      context.lineTo(x, y - 13)
      context.lineTo(x + 7, y - 10.5)
      context.lineTo(x, y - 8)
      context.stroke()
      context.fillStyle = colours.accent
      context.fill()
      break
    default:
      context.arc(x, y, radius - 0.5, 0, 2 * Math.PI)
      context.fill()
  }
}

/** Adds an × to the current path, without stroking it. */
export function traceCross(
  context: CanvasRenderingContext2D,
  x: number,
  y: number,
  size: number,
): void {
  context.moveTo(x - size, y - size)
  context.lineTo(x + size, y + size)
  context.moveTo(x - size, y + size)
  context.lineTo(x + size, y - size)
}
