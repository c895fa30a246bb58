// Writes the labels of the summary's diagram that may be left out, the most important first.

import { getMinority } from '../../../../failures/diagram/fault-spans.ts'
import type { SummaryStep } from '../../../../failures/explain/summary/row.ts'
import { countBy, sortBy } from '../../../../simulator/data/collections.ts'
import type { Fault } from '../../../../simulator/faults/fault.ts'
import { distanceToSegment } from '../../diagram/hit-test.ts'
import {
  getLabelOffset,
  getTextBox,
  type LabelStyle,
  measureText,
} from '../../diagram/paint/labels.ts'
import { labelLaneBands } from '../../diagram/paint/paint-bands.ts'
import { labelRoles, labelUnrecordedRoles } from '../../diagram/paint/paint-lanes.ts'
import { endToX, entryToX, type FlightPath, type Painting } from '../../diagram/scene.ts'
import { markerRadius } from '../../diagram/step-markers.tsx'
import type { LaneMark } from '../../model/lane-marks.ts'
import { describeOutcome, formatTimes, type StepFlight } from './contents.ts'
import type { Layout, Point } from './layout.ts'
import { getDistance, placeMarkers, type StepLabel } from './selection.ts'

/** With this much width for each step, in pixels, a diagram also says what the steps did. */
const detailedWidthMin = 60
/** The least distance between two equal names of messages, in pixels. */
const nameSpacings = { detailed: 70, usual: 260 }
/** A longer effect of a step is left to the list, in characters. */
const effectLengthMax = 36
/** Of more marked steps, only the last has a label. */
const markLabelsMax = 3
/** How near another message may pass to the middle of a message's label, in pixels. */
const crossingDistance = 5

type Line = Layout['lines'][number]

interface Labelling extends Painting {
  readonly layout: Layout
  /** Writes a label of a step, if it has room. */
  writeFor(step: number, text: string, position: Point, style: LabelStyle): boolean
}

export function labelSummary(painting: Painting, layout: Layout): StepLabel[] {
  const written: StepLabel[] = []
  const labelling: Labelling = {
    ...painting,
    layout,
    writeFor(step, text, { x, y }, style) {
      if (!painting.labels.writeAt(text, x, y, style)) return false
      written.push({ step, box: getTextBox(x, y, measureText(text, style)) })
      return true
    },
  }
  const isDetailed = painting.width / layout.points.length >= detailedWidthMin
  const { entrySteps } = painting.run.timeline
  const isAtFailure = ({ entry }: LaneMark) =>
    entrySteps[entry] === entrySteps[layout.contents.violation ?? -1]
  const hit = layout.lines.filter(({ flight }) => flight.isHit)
  const unharmed = layout.lines.filter(({ flight }) => !flight.isHit)
  labelRoles(painting, isAtFailure)
  labelLaneBands(painting)
  labelMarkedSteps(labelling)
  labelPartitions(painting)
  labelRoles(painting, (mark) => mark.isEmphasized && !isAtFailure(mark))
  labelMessages(labelling, hit, isDetailed)
  labelRoles(painting, (mark) => !mark.isEmphasized && !isAtFailure(mark))
  labelUnrecordedRoles(painting)
  labelMessages(labelling, unharmed, isDetailed)
  if (isDetailed) labelEffects(labelling)
  return written
}

/** Writes a label below or above a step, unless it would be nearer to one of its `rivals`. */
function writeNear(
  { layout, lanes, writeFor }: Labelling,
  step: number,
  text: string,
  style: LabelStyle,
  rivals: readonly Point[],
): void {
  const own = layout.points[step]!
  const width = measureText(text, style)
  for (const side of [1, -1])
    for (const left of [own.x - width / 2, own.x + 6, own.x - width - 6]) {
      const centre = { x: left + width / 2, y: own.y + side * getLabelOffset(lanes) }
      const isAmbiguous = rivals.some(
        (other) => getDistance(other, centre) < getDistance(own, centre),
      )
      if (!isAmbiguous && writeFor(step, text, { x: left, y: centre.y }, style)) return
    }
}

/** The diamond of a marked step says which one is meant. */
function labelMarkedSteps(labelling: Labelling): void {
  const style = { colour: labelling.colours.marked, isBold: true }
  const { steps } = labelling.layout.contents
  const marked = [...steps.keys()].filter((index) => steps[index]!.departure !== undefined)
  for (const step of marked.length > markLabelsMax ? marked.slice(-1) : marked.toReversed())
    writeNear(labelling, step, '◆ differs', style, [])
}

/** Labels the lanes of a partition's smaller side, unless its links still work in part. */
function labelPartitions(painting: Painting): void {
  const { labels, lanes, colours, run } = painting
  for (const band of run.bands) {
    if (band.kind !== 'cut') continue
    const { cut } = run.timeline.detail(band.startEntry) as Extract<Fault, { type: 'partition' }>
    if (cut.shape !== 'groups' && cut.shape !== 'isolate') continue
    const [from, to] = [entryToX(painting, band.startEntry), endToX(painting, band.endEntry)]
    for (const node of getMinority(band))
      labels.write('cut off', from + 4, to, lanes.y[node]! - getLabelOffset(lanes), {
        colour: colours.bad,
      })
  }
}

/** Rare names come first, since they are the most informative. */
function labelMessages(labelling: Labelling, lines: Layout['lines'], isDetailed: boolean): void {
  const counts = countBy(lines, ({ flight }) => flight.name)
  const getRoute = ({ flight }: Line) =>
    [flight.origin, flight.to, flight.noun, describeOutcome(flight)].join()
  const copies = countBy(lines, getRoute)
  const markers = placeMarkers(labelling.layout, null)
  const spacing = isDetailed ? nameSpacings.detailed : nameSpacings.usual
  const written: { text: string; x: number }[] = []
  for (const line of sortBy(lines, ({ flight }) => counts.get(flight.name)!)) {
    const { flight, path, colour } = line
    const text = formatFlight(flight, copies.get(getRoute(line))!, isDetailed)
    const isRepeated = written.some(
      (other) => other.text === text && Math.abs(other.x - path.x0) < spacing,
    )
    if (text === '' || isRepeated) continue
    const style = { colour, isBold: flight.isHit }
    const width = measureText(text, style)
    const stops = flight.status === 'lost' || flight.status === 'flying'
    const endHeights = stops ? [path.y1, findNearestGap(labelling, path.y1)] : []
    const positions = [
      ...endHeights.flatMap((y) => [path.x1 + 10, path.x1 - 10 - width].map((x) => ({ x, y }))),
      ...listAnchors(labelling, path)
        .filter((anchor) => !isAmbiguous(anchor, line, markers, labelling))
        .map(({ x, y }) => ({ x: x - width / 2, y })),
    ]
    if (positions.some((position) => labelling.writeFor(flight.step, text, position, style)))
      written.push({ text, x: path.x0 })
  }
}

/** Returns the height between two lanes that is nearest to `y`. */
function findNearestGap({ lanes }: Painting, y: number): number {
  const gaps = lanes.order.map((node) => lanes.y[node]! - lanes.laneSpacing / 2)
  return sortBy(gaps, (gap) => Math.abs(gap - y))[0]!
}

/**
 * Whether a label on a line could be read as that of another line, or of a step that it passes. A red
 * label can only be confused with another red line.
 */
function isAmbiguous(
  anchor: Point,
  { flight, path }: Line,
  markers: readonly Point[],
  { layout, lanes }: Labelling,
): boolean {
  const isPassed = (marker: Point) =>
    ![lanes.y[flight.from], lanes.y[flight.to]].includes(marker.y) &&
    distanceToSegment(marker.x, marker.y, path) <= markerRadius &&
    Math.abs(marker.y - anchor.y) < lanes.laneSpacing
  const isCrossing = (other: Line) =>
    other.flight.name !== flight.name &&
    (other.flight.isHit || !flight.isHit) &&
    distanceToSegment(anchor.x, anchor.y, other.path) < crossingDistance
  return (!flight.isHit && markers.some(isPassed)) || layout.lines.some(isCrossing)
}

/** Short data stands in for a missing name only where there is plenty of room. */
function formatFlight(flight: StepFlight, count: number, isDetailed: boolean): string {
  const isShown = isDetailed || !/^(?:→ )?[{["']/.test(flight.name)
  if (!flight.isHit) return isShown ? flight.name : ''
  const noun = isShown || flight.noun !== flight.name ? flight.noun : 'a message'
  return `${noun} ${describeOutcome(flight)}${formatTimes(count)}`
}

/** Lists the points at which a line passes between two lanes, from its middle outwards. */
function listAnchors({ lanes }: Painting, { x0, y0, x1, y1, control }: FlightPath): Point[] {
  const offset = getLabelOffset(lanes)
  if (control !== undefined) return [{ x: control.x, y: y0 + Math.min(21, lanes.laneSpacing / 2) }]
  const heights = lanes.order.flatMap((node) =>
    [-lanes.laneSpacing / 2, -offset, offset].map((shift) => lanes.y[node]! + shift),
  )
  const crossed = heights.filter((y) => (y - y0) * (y - y1) < 0)
  return sortBy(crossed, (y) => Math.abs(y - (y0 + y1) / 2)).map((y) => ({
    x: x0 + ((x1 - x0) * (y - y0)) / (y1 - y0),
    y,
  }))
}

/** Says what steps did, where that is short, such as `balance: 0 → 10`. The last come first. */
function labelEffects(labelling: Labelling): void {
  const { contents, points, faults } = labelling.layout
  for (const [index, step] of [...contents.steps.entries()].toReversed()) {
    const effect = formatEffect(step)
    const showsRole = labelling.marks?.some((marks) => marks.length > 0)
    const isKnown =
      faults.some((fault) => fault.step === index) || (showsRole && effect.startsWith('becomes '))
    if (effect !== '' && !isKnown)
      writeNear(labelling, index, effect, { colour: labelling.colours.ink }, points)
  }
}

/** A record is reduced to its type, as in `log + abort`. Any other payload is left to the list. */
function formatEffect({ label, arrows, event }: SummaryStep): string {
  const whole = label || (arrows.find(({ ended }) => ended?.event === event)?.effect ?? '')
  const effect = whole.replace(/, … \d+ more$/, '').replace(/\{type: "(\w+)".*/, '$1')
  return effect.length <= effectLengthMax && !effect.includes('{') ? effect : ''
}
