// Lays out the summary's diagram. Faults and the requests that are evidence must never be left
// out, so they get rows of their own, as many as their labels need: the faults above the lanes, and
// the requests below the lane of their client. The lanes share the height that remains.

import { groupBy, sortBy } from '../../../../simulator/data/collections.ts'
import { getEpoch } from '../../../../simulator/trace/epochs.ts'
import type { Colours } from '../../diagram/colours.ts'
import { layOutLanes } from '../../diagram/lanes.ts'
import { cutAtWord, measureText } from '../../diagram/paint/labels.ts'
import { formatRole } from '../../diagram/paint/paint-lanes.ts'
import { listOperationLabels } from '../../diagram/paint/paint-operations.ts'
import {
  endToX,
  entryToX,
  type FlightPath,
  type Scale,
  type Scene,
  timeToX,
} from '../../diagram/scene.ts'
import { isNotice, markerRadius } from '../../diagram/step-markers.tsx'
import type { LaneMark } from '../../model/lane-marks.ts'
import type { ShownOperation } from '../../model/operations.ts'
import { type Contents, findNode, type ShownFault, type StepFlight } from './contents.ts'
import { countRows, findRoom, type Interval, type PlacedInterval, packRows } from './rows.ts'

export interface Point {
  readonly x: number
  readonly y: number
}

/** A bar with its label. `y` is the middle of its row, and `step` an index in the summary, or −1. */
export type Bar = Interval & PlacedInterval & { readonly y: number; readonly step: number }

export interface Layout {
  readonly scene: Scene
  readonly contents: Contents
  readonly faults: readonly (Bar & ShownFault)[]
  readonly operations: readonly (Bar & { readonly shown: ShownOperation })[]
  readonly lines: readonly {
    readonly flight: StepFlight
    readonly path: FlightPath
    readonly colour: string
  }[]
  /** The position of each step. */
  readonly points: readonly Point[]
  /** Beyond this height, the diagram gains nothing. */
  readonly heightMax: number
}

/** What the layout needs to know of the page. Lengths are in diagram pixels. */
export type Appearance = Pick<Scene, 'width' | 'colours' | 'getColour' | 'marks'> & {
  readonly height: number
}

export const axisHeight = 17
export const rowHeight = 18
const margins = { left: 22, right: 44 }
/** The room around the label of a role. */
const rolePadding = 10
/** With more rows than these, labels are shortened. */
const rowsMax = { faults: 5, operations: 4 }
/** `usual` leaves a line of labels between the lanes. Many lanes do without it. */
const laneSpacings = { crowded: 18, usual: 28, max: 76 }
const uncrowdedLanesMax = 10
/** The lengths to which the text of a fault is cut, in characters. */
const faultLengths = [90, 44, 22]

export function layOutSummary(contents: Contents, appearance: Appearance): Layout {
  const marks = appearance.marks?.map((own) => cutMarks(own, contents.range[1])) ?? null
  const scale = fitScale(contents, { ...appearance, marks })
  const faults = layOutFaults(contents, scale, appearance.colours)
  const operations = layOutOperations(contents, scale, appearance.colours)
  const lanes = fitLanes(contents, appearance.height, countRows(faults), operations)
  const scene = createScene(contents, { ...appearance, ...scale, marks, lanes })
  const faultBars = faults.map((bar) => ({ ...bar, y: axisHeight + (bar.row + 0.5) * rowHeight }))
  const lines = contents.flights.map((flight) => ({
    flight,
    path: computePath(scene, flight),
    colour: getColour(scene, flight),
  }))
  return {
    scene,
    contents,
    faults: faultBars,
    operations: [...operations].flatMap(([node, bars]) =>
      bars.map((bar) => ({
        ...bar,
        y: lanes.y[node]! + markerRadius + 2 + (bar.row + 0.5) * rowHeight,
      })),
    ),
    lines,
    points: placeSteps(contents, scene, faultBars),
    heightMax: lanes.height + lanes.order.length * (laneSpacings.max - lanes.laneSpacing),
  }
}

/** Spreads the lanes over the height that the rows of faults and operations leave. */
function fitLanes(
  { run, firstLanes, steps, flights, faults }: Contents,
  height: number,
  faultRows: number,
  operations: ReturnType<typeof layOutOperations>,
) {
  const { nodes } = run.recording
  const isCrowded = nodes.length > uncrowdedLanesMax
  const active = new Set([
    ...steps.flatMap(({ node, event }) => [findNode(run, node), run.timeline.entryNodes[event]]),
    ...flights.flatMap(({ from, to }) => [from, to]),
    ...faults.flatMap(({ band, entry }) => band?.nodes ?? run.timeline.entryNodes[entry]),
  ])
  const idle = nodes.filter((_, node) => !active.has(node) && !operations.has(node))
  return layOutLanes(
    nodes,
    height,
    { first: firstLanes, hidden: new Set(isCrowded ? idle.map(({ id }) => id) : []) },
    {
      headroom: axisHeight + faultRows * rowHeight + 7,
      spacingMin: isCrowded ? laneSpacings.crowded : laneSpacings.usual,
      below: nodes.map((_, node) => countRows(operations.get(node) ?? []) * rowHeight),
      bottomMargin: 0,
    },
  )
}

/** Completes a scene in which nothing is hidden, folded or compared. */
function createScene(
  { run, violation = Infinity }: Contents,
  parts: Appearance & Scale & Pick<Scene, 'lanes'>,
): Scene {
  return {
    ...parts,
    // The node that fails a test stops afterwards, which is no fault.
    run: { ...run, bands: run.bands.filter(({ startEntry }) => startEntry < violation) },
    divergence: null,
    cone: null,
    hidesOutside: false,
    focus: null,
    isHidden: () => false,
    folding: { folds: [], entries: new Uint8Array(), isFolded: () => false },
  }
}

function placeSteps(contents: Contents, scene: Scene, faultBars: readonly Bar[]): Point[] {
  const { run, steps } = contents
  const { lanes } = scene
  return steps.map((step, index) => {
    const x = isNotice(step, scene)
      ? timeToX(scene, step.at)
      : getEventX(contents, scene, step.event)
    const isAtEvent = step.kind !== 'fault' && !isNotice(step, scene)
    const node = isAtEvent ? run.timeline.entryNodes[step.event]! : -1
    const bar = faultBars.find((fault) => fault.step === index)
    const laneY =
      lanes.y[node] ?? (step.kind === 'fault' ? undefined : lanes.y[findNode(run, step.node)])
    return { x, y: laneY ?? bar?.y ?? lanes.headroom }
  })
}

/** A run may go on after its failure. The roles at the failure are the last that are drawn. */
function cutMarks(marks: readonly LaneMark[], lastEntry: number): LaneMark[] {
  return marks
    .filter(({ entry }) => entry <= lastEntry)
    .map(({ end, ...mark }) => (end && end.entry <= lastEntry ? { ...mark, end } : mark))
}

/** Spreads the events that are drawn over the width, with room for the labels of the last roles. */
function fitScale({ axis, range }: Contents, appearance: Appearance): Scale {
  const { width, marks } = appearance
  const [first, last] = [axis.entryPosition(range[0]), axis.entryPosition(range[1])]
  const getUnit = (position: number, margin: number) =>
    (position - first) / (width - margins.left - Math.min(margin, width / 4))
  const roleUnits = (marks ?? []).flatMap((own) => {
    const mark = own.at(-1)
    if (mark === undefined) return []
    const { texts, style } = formatRole(mark, appearance)
    return getUnit(axis.entryPosition(mark.entry), measureText(texts[0]!, style) + rolePadding)
  })
  const unit = Math.max(getUnit(Math.max(first + 1, last), margins.right), ...roleUnits)
  const from = first - margins.left * unit
  return { axis, width, view: { from, to: from + width * unit } }
}

/** The loss of a message is a step at the node that misses it, near the end of its line. */
function getEventX({ flights }: Contents, scale: Scale, entry: number): number {
  const lost = flights.find(({ end, status }) => end === entry && status === 'lost')
  const x = entryToX(scale, entry)
  return lost
    ? Math.max(x, entryToX(scale, Math.max(0, lost.origin)) + getStubWidth(scale) / stubFraction)
    : x
}

function layOutFaults(contents: Contents, scale: Scale, colours: Colours) {
  const intervals = contents.faults.map((fault) => {
    const x = getEventX(contents, scale, fault.entry)
    const end = fault.band ? Math.min(scale.width, endToX(scale, fault.band.endEntry)) : x
    const style = fault.isRecovery
      ? { colour: colours.muted, hasBackground: false }
      : { colour: colours.bad, isBold: true, hasBackground: false }
    // Details do not justify a label before the fault, over a time in which all was well.
    const detailed = cutAtWord(fault.detailedText ?? fault.text, faultLengths[0]!)
    const hasRoom = x + 2 * markerRadius + measureText(detailed, style) <= scale.width
    const texts = faultLengths.map((length) => cutAtWord(fault.text, length))
    return {
      ...fault,
      // The number of the step starts the bar.
      left: x - markerRadius,
      right: Math.max(x + markerRadius, end),
      texts: [hasRoom ? detailed : texts[0]!, ...texts.slice(1), ''],
      style,
      indent: 2 * markerRadius + 5,
      hasOutline: false,
    }
  })
  return packRows(intervals, scale.width, rowsMax.faults)
}

/** Returns the bars of each client. An operation that is not evidence has one only if there is room. */
function layOutOperations(contents: Contents, scale: Scale, colours: Colours) {
  const { run, evidence } = contents
  const isRoomy = run.recording.nodes.length <= uncrowdedLanesMax
  const intervals = run.operations.flatMap((shown, index) => {
    const { invoked, returned, isCited } = shown
    const left = entryToX(scale, invoked)
    const end = endToX(scale, returned < 0 ? null : returned)
    if (left < 0 || left > scale.width) return []
    return {
      shown,
      step: findOperationStep(contents, index),
      left,
      right: Math.min(scale.width - 2, Math.max(left + 6, end)),
      texts: listOperationLabels([shown]),
      style: { colour: evidence.has(shown) ? colours.ink : colours.muted, isBold: isCited },
      indent: 8,
      hasOutline: true,
    }
  })
  return new Map(
    [...groupBy(intervals, ({ shown }) => shown.node)].map(([node, own]) => {
      const required = own.filter(({ shown }) => evidence.has(shown))
      const placed = packRows(required, scale.width, rowsMax.operations)
      const rows = Math.max(countRows(placed), required.length === 0 && isRoomy ? 2 : 1)
      // Those that are steps come first, and bare bars take the room that labels leave.
      const others = sortBy(own, ({ step }) => Number(step < 0))
      for (const isBare of [false, true])
        for (const other of others) {
          if (placed.some(({ shown }) => shown === other.shown)) continue
          const bar = findRoom(other, isBare ? [''] : other.texts, placed, scale.width, rows)
          if (bar) placed.push(bar)
        }
      return [node, placed]
    }),
  )
}

/** Returns the step that shows an operation, or else the one that ends or begins it, or −1. */
function findOperationStep({ run, steps }: Contents, index: number): number {
  const { invoked, returned } = run.operations[index]!
  const findCause = (entry: number) =>
    steps.findIndex(
      // The end of one operation may begin the next.
      ({ event, operation }) =>
        operation === undefined && event === run.timeline.entryCauses[entry],
    )
  const own = steps.findLastIndex(({ operation }) => operation === index)
  return [own, findCause(returned), findCause(invoked)].find((step) => step >= 0) ?? -1
}

/** The colours of types say nothing about real code, whose messages are all packets or calls. */
function getColour(scene: Scene, flight: StepFlight): string {
  if (flight.isHit) return scene.colours.bad
  const isTyped = getEpoch(flight.message) !== '' || flight.name === flight.message.type
  return isTyped ? scene.getColour(flight) : scene.colours.hues[0]!
}

/** The fraction of the way to its recipient that is drawn of a message that does not arrive. */
const stubFraction = 0.6
/** The height of the control point of a message to oneself, in pixels. */
const loopHeight = 26

/** Returns the least width of a line that ends early, in pixels: a share of a step's. */
function getStubWidth({ width, view }: Scale): number {
  return Math.min(24, Math.max(12, width / (view.to - view.from) / 4))
}

function computePath(scene: Scene, { from, to, origin, end, status }: StepFlight): FlightPath {
  const [x0, y0] = [entryToX(scene, Math.max(0, origin)), scene.lanes.y[from]!]
  const x = end < 0 ? x0 : entryToX(scene, end)
  const y = scene.lanes.y[to]!
  if (status === 'lost' || status === 'flying') {
    const x1 = x0 + Math.max(getStubWidth(scene), (x - x0) * stubFraction)
    const y1 = from === to ? y0 + loopHeight / 2 : y0 + (y - y0) * stubFraction
    return { x0, y0, x1, y1, x2: x1 }
  }
  const control = from === to ? { x: (x0 + x) / 2, y: y + loopHeight } : undefined
  // The arrowhead stops short of the number of the step.
  const [dx, dy] = [x - (control?.x ?? x0), y - (control?.y ?? y0)]
  const shortening = 3 / Math.max(3, Math.hypot(dx, dy))
  const x1 = x - dx * shortening
  return { x0, y0, x1, y1: y - dy * shortening, x2: x1, ...(control && { control }) }
}
