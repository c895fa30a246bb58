import type { EventKind } from '../../../../simulator/trace/journal.ts'
import { isNodeEvent } from '../../../../simulator/trace/message-order.ts'
import { entriesInView, entryToX, getOpacity, type Painting } from '../scene.ts'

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
  { context, colours }: Painting,
  kind: EventKind,
  x: number,
  y: number,
): void {
  context.strokeStyle = colours.ink
  context.fillStyle = colours.surface
  context.lineWidth = 1.3
  context.beginPath()
  switch (kind) {
    case 'boot':
      context.arc(x, y, radius + 2, 0, 2 * Math.PI)
      break
    case 'crash':
      context.strokeStyle = colours.bad
      context.lineWidth = 2.5
      traceCross(context, x, y, radius + 3)
      context.stroke()
      return
    case 'timeout':
      context.moveTo(x, y - radius - 2)
      context.lineTo(x + radius + 1, y)
      context.lineTo(x, y + radius + 2)
      context.lineTo(x - radius - 1, y)
      context.closePath()
      break
    // An fsync or a unit of simulated CPU work completes.
    case 'synced':
    case 'worked':
      context.rect(x - radius, y - radius, 2 * radius, 2 * radius)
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
      return
    default:
      context.arc(x, y, radius - 0.5, 0, 2 * Math.PI)
      context.fillStyle = colours.ink
      context.fill()
      return
  }
  context.fill()
  context.stroke()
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

/** A marker closer than this to the previous one is drawn as a tick, in pixels. */
const minMarkGap = 5
/** The same threshold for timer events, in pixels. */
const minTimerGap = 15

/**
 * Paints node events as markers, or as ticks where they are crowded or belong to a collapsed group
 * of messages (`folding`). An entry is an index into the run's event log.
 */
export function paintEvents(scene: Painting): void {
  const { context, labels, run, lanes, folding, colours } = scene
  const { timeline } = run
  const lastMarkX = lanes.y.map(() => -Infinity)
  const lastTickX = lanes.y.map(() => -Infinity)
  const lastTimerX = lanes.y.map(() => -Infinity)
  const ticks = new Path2D()
  for (const entry of entriesInView(scene)) {
    const kind = timeline.kind(entry)
    const node = timeline.entryNodes[entry]!
    const isPaintedElsewhere =
      !isNodeEvent(kind) || kind === 'return' || kind === 'invoke' || landmarkKinds.has(kind)
    if (!lanes.isShown(node) || isPaintedElsewhere) continue
    const alpha = getOpacity(scene, entry)
    if (alpha === 0 || scene.focus?.[entry] === 0) continue
    const x = entryToX(scene, entry)
    const y = lanes.y[node]!
    const isFrequentTimer = kind === 'timeout' && x - lastTimerX[node]! < minTimerGap
    if (kind === 'timeout') lastTimerX[node] = x
    if (folding.entries[entry] !== 0 || isFrequentTimer || x - lastMarkX[node]! < minMarkGap) {
      if (x - lastTickX[node]! < 1.5) continue
      lastTickX[node] = x
      ticks.rect(x - 0.5, y - 3, 1, 6)
      continue
    }
    lastMarkX[node] = x
    context.globalAlpha = alpha
    paintMark(scene, kind, x, y)
    if (kind === 'note') labels.reserve(x - 1, y - 14, 9, 12)
  }
  context.globalAlpha = 0.55
  context.fillStyle = colours.ink
  context.fill(ticks)
  context.globalAlpha = 1
}
