import { formatRoundedTime } from '../../../../failures/explain/event-text.ts'
import { measureText } from '../../diagram/paint/labels.ts'
import { startPainting } from '../../diagram/paint/paint.ts'
import { paintLaneBands } from '../../diagram/paint/paint-bands.ts'
import { paintMark } from '../../diagram/paint/paint-events.ts'
import { paintBatch } from '../../diagram/paint/paint-flights.ts'
import { finalRoleLength, paintLanes } from '../../diagram/paint/paint-lanes.ts'
import { paintOperationBar } from '../../diagram/paint/paint-operations.ts'
import { entryToX, type Painting } from '../../diagram/scene.ts'
import { markerRadius } from '../../diagram/step-markers.tsx'
import { labelSummary } from './labelling.ts'
import { axisHeight, type Layout, rowHeight } from './layout.ts'
import type { StepLabel } from './selection.ts'

const barHeight = rowHeight - 3
/** Of the cross or ring that ends a message which does not arrive, in pixels. */
const endRadius = 4
/** The least distance between two times on the axis, in pixels. */
const tickSpacing = 110

/**
 * Paints the summary's diagram. The numbers of the steps lie on the lanes, and labels between them,
 * so the selection changes nothing here.
 * @returns the labels that belong to steps
 */
export function paintSummary(canvas: HTMLCanvasElement, layout: Layout): StepLabel[] {
  const painting = startPainting(canvas, layout.scene)
  const { labels, lanes, colours, width } = painting
  for (const node of lanes.order)
    labels.reserve(0, lanes.y[node]! - markerRadius, width, 2 * markerRadius)
  paintViolation(painting, layout)
  paintTimes(painting, layout)
  paintLaneBands({
    ...painting,
    colours: { ...colours, band: colours.badBand, muted: colours.bad },
  })
  paintLanes(painting)
  paintMessages(painting, layout)
  paintFaults(painting, layout)
  paintOperations(painting, layout)
  paintEvents(painting, layout)
  const stepLabels = labelSummary(painting, layout)
  labels.paint()
  return stepLabels
}

function paintRule(
  { context }: Painting,
  x: number,
  top: number,
  bottom: number,
  colour: string,
): void {
  context.fillStyle = colour
  context.fillRect(Math.round(x) - 0.5, top, 1, bottom - top)
}

function paintViolation(painting: Painting, { contents: { violation } }: Layout): void {
  if (violation === undefined) return
  const { labels, lanes, colours, width } = painting
  // It follows the step that causes it.
  const x = entryToX(painting, violation) + finalRoleLength
  paintRule(painting, x, axisHeight, lanes.height, colours.bad)
  const y = lanes.y[painting.run.timeline.entryNodes[violation]!]
  if (y !== undefined) paintMark(painting, 'crash', x, y)
  const style = { colour: colours.bad, isBold: true }
  const text = '✗ failure'
  labels.writeAt(text, Math.min(x, width - measureText(text, style) - 6), axisHeight / 2 + 1, style)
}

/** The axis is not to scale, so its times are those of steps. */
function paintTimes(painting: Painting, { contents, points }: Layout): void {
  let previous = { x: -Infinity, text: '' }
  for (const [index, { x }] of points.entries()) {
    const text = formatRoundedTime(contents.steps[index]!.at)
    if (x - previous.x < tickSpacing || text === previous.text) continue
    if (!painting.labels.writeAt(text, x + 4, axisHeight / 2 + 1)) continue
    paintRule(painting, x, 4, painting.lanes.height, painting.colours.line)
    previous = { x, text }
  }
}

function paintMessages(painting: Painting, { lines }: Layout): void {
  for (const { flight, path, colour } of lines) {
    painting.context.globalAlpha = flight.isHit ? 1 : 0.75
    // Only a loss that is due to a fault has a red cross.
    const colours = { ...painting.colours, bad: colour }
    paintBatch({ ...painting, colours, getColour: () => colour }, flight, [path])
    if (flight.status === 'lost' || flight.status === 'flying')
      painting.labels.reserve(
        path.x1 - endRadius,
        path.y1 - endRadius,
        2 * endRadius,
        2 * endRadius,
      )
  }
  painting.context.globalAlpha = 1
}

function paintFaults(painting: Painting, { faults }: Layout): void {
  const { context, labels, colours, lanes, run } = painting
  // A line leads from a fault to the node that it hits.
  context.globalAlpha = 0.5
  for (const { left, y, entry } of faults) {
    const laneY = lanes.y[run.timeline.entryNodes[entry]!]
    if (laneY !== undefined) paintRule(painting, left + markerRadius, y, laneY, colours.bad)
  }
  context.globalAlpha = 1
  for (const { left, right, from, to, y, text, textLeft, style } of faults) {
    const [x, top] = [left + markerRadius, y - barHeight / 2]
    context.fillStyle = colours.surface
    context.fillRect(from, top, to - from, barHeight)
    context.fillStyle = colours.badBand
    if (right > x + markerRadius) context.fillRect(x, top, right - x, barHeight)
    context.fillStyle = style.colour!
    context.fillRect(x - 1.5, top, 3, barHeight)
    if (right > x + markerRadius) context.fillRect(x, top + barHeight - 1, right - x, 1)
    labels.writeAt(text, textLeft, y + 0.5, style)
  }
  labels.reserve(0, axisHeight, painting.width, painting.lanes.headroom - axisHeight - 7)
}

function paintOperations(painting: Painting, { operations }: Layout): void {
  for (const { shown, left, right, y, text, textLeft, style } of operations) {
    paintOperationBar(painting, { operations: [shown], left, right }, y - barHeight / 2, barHeight)
    const isInside = textLeft > left && textLeft < right
    painting.labels.writeAt(text, textLeft, y + 1, { ...style, hasBackground: !isInside })
  }
  for (const { left, right, y } of operations)
    painting.labels.reserve(left, y - barHeight / 2, right - left, barHeight)
}

/** Paints the events of the steps, for those without room for a number, and all crashes. */
function paintEvents(painting: Painting, { points, lines }: Layout): void {
  const { timeline } = painting.run
  const arrivals = lines.flatMap(({ flight: { to, end, status } }) =>
    end < 0 || status === 'lost' ? [] : { x: entryToX(painting, end), y: painting.lanes.y[to]! },
  )
  for (const { x, y } of [...points, ...arrivals])
    if (y > painting.lanes.headroom) paintMark(painting, 'deliver', x, y)
  for (const { kind, startEntry, nodes } of painting.run.bands)
    if (kind === 'down' && timeline.kind(startEntry) === 'crash')
      paintMark(painting, 'crash', entryToX(painting, startEntry), painting.lanes.y[nodes[0]!]!)
}
