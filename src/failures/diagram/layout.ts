// Lays out a space-time diagram. Each node has a vertical lane, and time goes down, in order but
// not to scale. Every row has a horizontal strip to itself, with one point and, on one side of it,
// its labels. So no label can overlap another label, a point or an arrowhead. Only the lines of
// arrows pass behind labels, and each row takes the side where fewer do. Lengths are in px.

import { partitionPoint, sortBy, sumBy } from '../../simulator/data/collections.ts'
import { formatRoundedTime } from '../explain/event-text.ts'
import {
  compareMoments,
  type Diagram,
  type DiagramMessage,
  type Moment,
  type Outage,
} from './diagram.ts'
import { afterRun, type Caption, listRows, type Route, type Row } from './rows.ts'
import { lineHeight, measureText, wrapText } from './text-metrics.ts'

export interface Point {
  readonly x: number
  readonly y: number
}

/** `x` and `y` are the top left corner. */
export interface Box extends Point {
  readonly width: number
  readonly height: number
}

export interface Label extends Caption, Box {
  readonly lines: readonly string[]
}

export interface PlacedRow extends Row {
  readonly point: Point
  readonly top: number
  readonly bottom: number
  readonly labels: readonly Label[]
  /** Empty if the row above has the same time. */
  readonly time: string
}

export interface PlacedArrow {
  readonly message: DiagramMessage
  readonly start: Point
  /** Of a quadratic Bézier curve. */
  readonly control: Point
  readonly end: Point
}

export interface Layout {
  readonly width: number
  readonly height: number
  readonly headerHeight: number
  /** The right edge of the column of step numbers and times. */
  readonly gutter: number
  readonly lanes: readonly { node: string; x: number; lines: readonly string[] }[]
  readonly rows: readonly PlacedRow[]
  readonly arrows: readonly PlacedArrow[]
  readonly outages: readonly (Outage & { x: number; top: number; bottom: number })[]
}

export const labelPadding = 3
export const stepColumnWidth = 24
const padding = 6
/** The rows of a short diagram share `total`, which makes its arrows steeper. */
const rowGaps = { min: 6, max: 22, total: 150 }
const laneGapMin = 44
/** The room for labels outside the first and the last lane. */
const marginMin = 96
/** The margins grow with the labels, within these shares of the width. */
const marginShares = { min: 0.15, max: 0.32 }
/** Between a point and its labels; more than an arrowhead is long. */
const clearance = 12
/** How far from the recipient's lane an arrow stops if its message does not arrive. */
const shortfall = 20
const labelWidthMax = 420
const labelLinesMax = 3
/** A narrow label takes further lines, until they are this long together. */
const labelLengthMin = 480
const nameLinesMax = 3
/** An arrow behind a label is as bad as so many more lines of text. */
const crossingCost = 3

/** @param preferredWidth Exceeded only if the lanes need more room. */
export function layOutDiagram(diagram: Diagram, preferredWidth: number): Layout {
  const { rows, routes } = listRows(diagram)
  const times = rows.map(({ at }) => (at === afterRun ? '' : formatRoundedTime(at)))
  const hasSteps = rows.some(({ steps }) => steps.length > 0)
  const gutter = (hasSteps ? stepColumnWidth : 0) + padding + Math.max(0, ...times.map(measureText))
  const involved = new Set(rows.flatMap(({ node }) => node ?? []))
  const nodes = [...new Set([...diagram.nodes, ...involved])].filter(
    (node) => diagram.hasIdleLanes || involved.has(node),
  )
  const captions = rows.flatMap((row) => (row.node === null ? [] : row.captions))
  const textWidth = Math.max(0, ...captions.map(({ text }) => measureText(text)))
  const columns = placeLanes(nodes, textWidth, gutter + padding, preferredWidth - padding)
  const { lanes, locate } = columns
  const headerHeight =
    2 * padding + lineHeight * Math.max(1, ...lanes.map(({ lines }) => lines.length))

  const rowGap = Math.round(clamp(rowGaps.total / rows.length, rowGaps))
  let bottom = headerHeight + padding
  const placed = rows.map((row, index): PlacedRow => {
    const top = bottom
    const labels = placeLabels(
      row,
      top + rowGap / 2,
      columns,
      listCrossings(routes, index, columns),
    )
    bottom +=
      rowGap +
      Math.max(
        lineHeight,
        sumBy(labels, ({ height }) => height),
      )
    const point = { x: locate(row.node), y: top + (rowGap + lineHeight) / 2 }
    const time = times[index] === times[index - 1] ? '' : times[index]!
    return { ...row, point, top, bottom, labels, time }
  })
  return {
    width: columns.right + padding,
    height: bottom + padding,
    headerHeight,
    gutter,
    lanes,
    rows: placed,
    arrows: routes.map((route) => placeArrow(route, placed)),
    outages: diagram.outages
      .filter(({ node }) => rows.length > 0 && nodes.includes(node))
      .map((outage) => ({
        ...outage,
        x: locate(outage.node),
        top: locateMoment(outage.start, placed),
        bottom: outage.end === null ? bottom : locateMoment(outage.end, placed),
      }))
      .filter((outage) => outage.top < outage.bottom),
  }
}

/** The horizontal positions of the lanes, and the edges of the room for labels. */
interface Columns extends Pick<Layout, 'lanes'> {
  readonly left: number
  readonly right: number
  /** Without a node, returns the centre. */
  readonly locate: (node: string | null) => number
}

function placeLanes(
  nodes: readonly string[],
  textWidth: number,
  left: number,
  preferredRight: number,
): Columns {
  const gaps = Math.max(0, nodes.length - 1)
  const room = Math.max(preferredRight - left, 2 * marginMin + gaps * laneGapMin)
  const share = clamp((textWidth + 2 * clearance) / room, marginShares)
  const preferredMargin = Math.max(share * room, room / (gaps + 2))
  const nameWidth = Math.max(laneGapMin, ...nodes.map((node) => measureText(node) + padding))
  const margin = clamp(preferredMargin, { min: marginMin, max: (room - gaps * nameWidth) / 2 })
  const gap = gaps === 0 ? room : (room - 2 * margin) / gaps
  const lanes = nodes.map((node, index) => ({
    node,
    x: left + margin + index * gap,
    lines: wrapText(node, Math.min(gap, 2 * margin) - labelPadding, nameLinesMax),
  }))
  const locate = (node: string | null) =>
    lanes.find((lane) => lane.node === node)?.x ?? left + room / 2
  return { lanes, left, right: left + room, locate }
}

function clamp(value: number, { min, max }: { min: number; max: number }): number {
  return Math.max(min, Math.min(max, value))
}

type Interval = readonly [left: number, right: number]

/** Estimates where arrows pass through a row, as if all rows were equally high. */
function listCrossings(routes: readonly Route[], row: number, { locate }: Columns): Interval[] {
  return routes
    .filter(({ first, last }) => first <= row && row <= last)
    .flatMap(({ message, first, last }) => {
      const [from, to] = [locate(message.from), locate(message.to)]
      const interpolate = (at: number) => from + ((to - from) * (at - first)) / (last - first)
      // A row's point is near its top.
      const ends = [Math.max(first, row - 0.3), Math.min(last, row + 0.8)].map(interpolate)
      const interval: Interval = [Math.min(...ends), Math.max(...ends)]
      // The row's own arrows count twice, since they tell what its label refers to.
      return row === first || row === last ? [interval, interval] : [interval]
    })
}

function placeLabels(
  { node, captions, isObserved }: Row,
  top: number,
  { left, right, locate }: Columns,
  crossings: readonly Interval[],
): Label[] {
  const x = locate(node)
  if (node === null) return stackLabels(captions, top, right - left, (width) => x - width / 2)
  const distance = isObserved ? clearance : clearance + shortfall
  const sides = [
    stackLabels(captions, top, right - x - distance, () => x + distance),
    stackLabels(captions, top, x - distance - left, (width) => x - distance - width),
  ]
  const computeCost = (labels: readonly Label[]) => {
    const isCovered = ([from, to]: Interval) =>
      labels.some((label) => from < label.x + label.width && label.x < to)
    const lineCount = sumBy(labels, ({ lines }) => lines.length)
    return lineCount + crossingCost * crossings.filter(isCovered).length
  }
  // Of equal sides, the outer one leaves the lanes clear.
  return sortBy(x < locate(null) ? sides.toReversed() : sides, computeCost)[0]!
}

function stackLabels(
  captions: readonly Caption[],
  top: number,
  room: number,
  align: (width: number) => number,
): Label[] {
  const textWidth = Math.min(room, labelWidthMax) - 2 * labelPadding
  const linesMax = Math.max(labelLinesMax, Math.round(labelLengthMin / textWidth))
  let bottom = top
  return captions.map((caption) => {
    const lines = wrapText(caption.text, textWidth, linesMax)
    const width = Math.max(...lines.map(measureText)) + 2 * labelPadding
    const height = lines.length * lineHeight
    bottom += height
    return { ...caption, lines, x: align(width), y: bottom - height, width, height }
  })
}

/** How far the control point of a node's message to itself is from its lane. */
const loopWidth = 18
/** The heights to try for a control point, as shares of the arrow's. The first is a straight line. */
const bends = [0.5, 0.7, 0.3, 0.9, 0.1]
const passingDistanceMin = 8

/** An arrow through another row's point would seem to start there, so it bends around it. */
function placeArrow({ message, first, last }: Route, rows: readonly PlacedRow[]): PlacedArrow {
  const start = rows[first]!.point
  const { point, isObserved } = rows[last]!
  const gap = isObserved ? 0 : shortfall * (point.x > start.x ? 1 : -1)
  const end = { x: point.x - gap, y: point.y }
  const [dx, dy] = [end.x - start.x, end.y - start.y]
  if (message.from === message.to)
    return { message, start, end, control: { x: start.x + loopWidth, y: start.y + dy / 2 } }
  const passed = rows
    .slice(first + 1, last)
    .filter((row) => row.isObserved)
    .map(({ point: { x, y } }) => ({ share: (x - start.x) / dx, y }))
    .filter(({ share }) => share > 0 && share < 1)
  const cosine = Math.abs(dx) / Math.sqrt(dx * dx + dy * dy)
  const measureDistance = (bend: number) => {
    const getHeight = (share: number) => start.y + dy * share * (2 * bend * (1 - share) + share)
    const distances = passed.map(({ share, y }) => cosine * Math.abs(getHeight(share) - y))
    return Math.min(passingDistanceMin, ...distances)
  }
  const best = sortBy(bends, (bend) => -measureDistance(bend))[0]!
  return { message, start, end, control: { x: start.x + dx / 2, y: start.y + best * dy } }
}

/** Returns the height of a moment's point or, if it has no row, of the border between two rows. */
function locateMoment(moment: Moment, rows: readonly PlacedRow[]): number {
  const next = rows[partitionPoint(rows, (row) => compareMoments(row, moment) < 0)]
  if (next === undefined) return rows.at(-1)!.bottom
  return compareMoments(next, moment) === 0 ? next.point.y : next.top
}
