import { sortBy } from '../../../../simulator/data/collections.ts'
import { distanceToSegment } from '../../diagram/hit-test.ts'
import { type Box, overlaps } from '../../diagram/paint/labels.ts'
import {
  getMarkerBox,
  markerRadius,
  rankMarkers,
  type StepMarker,
} from '../../diagram/step-markers.tsx'
import { classifyStep } from '../../model/summary-steps.ts'
import { type Layout, type Point, rowHeight } from './layout.ts'

/** With less width for each step than this, in pixels, only the important ones have numbers. */
const numberedWidthMin = 30
/** How near to a message a click must be, in pixels. */
const lineDistanceMax = 5
/** How near to a step a click on nothing else must be, in pixels. */
const stepDistanceMax = 30

/** A label with the index in the summary of the step that it belongs to, or −1. */
export interface StepLabel {
  readonly box: Box
  readonly step: number
}

export function getDistance(a: Point, b: Point): number {
  return Math.hypot(a.x - b.x, a.y - b.y)
}

/** Numbers the steps that have room. Where markers collide, important steps win. */
export function placeMarkers(
  { contents, points, scene }: Layout,
  selected: number | null,
): StepMarker[] {
  const isRoomy = scene.width / points.length >= numberedWidthMin
  const candidates = contents.steps
    .map((step, index) => ({
      ...points[index]!,
      index,
      kind: classifyStep(step),
      isSelected: index === selected,
    }))
    .filter(({ kind, isSelected }) => isRoomy || isSelected || kind !== 'plain')
  const placed: StepMarker[] = []
  for (const marker of rankMarkers(candidates))
    if (!placed.some((other) => overlaps(getMarkerBox(other), getMarkerBox(marker))))
      placed.push(marker)
  return placed
}

/**
 * Returns the index of the step at a point: that of a number, a label, a bar or a message, or else
 * one nearby; −1 if there is none. Repeated clicks go through the steps that share a position.
 */
export function findStepAt(
  layout: Layout,
  labels: readonly StepLabel[],
  point: Point,
  selected: number | null,
): number {
  const { points, faults, operations, lines } = layout
  const { x, y } = point
  const marker = placeMarkers(layout, selected).find(
    (each) => getDistance(each, point) <= markerRadius,
  )
  if (marker !== undefined && !marker.isSelected) return marker.index
  const distances = points.map((each) => getDistance(each, point))
  const distance = Math.min(...distances)
  if (distance > markerRadius) {
    const bars = [...faults, ...operations].map((bar) => {
      const [top, bottom] = [bar.y - rowHeight / 2, bar.y + rowHeight / 2]
      return { step: bar.step, box: { left: bar.from, right: bar.to, top, bottom } }
    })
    const target = { left: x, right: x, top: y, bottom: y }
    const label = [...labels, ...bars].find(({ box }) => overlaps(box, target))
    if (label !== undefined) return label.step
    const [line] = sortBy(lines, ({ path }) => distanceToSegment(x, y, path))
    if (line && distanceToSegment(x, y, line.path) <= lineDistanceMax) return line.flight.step
  }
  if (distance > stepDistanceMax) return -1
  const tied = [...points.keys()].filter((index) => distances[index] === distance)
  return tied[(tied.indexOf(selected ?? -1) + 1) % tied.length]!
}
