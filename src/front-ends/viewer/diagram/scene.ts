import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { Axis } from '../model/axis.ts'
import type { Flight } from '../model/flights.ts'
import type { Folding } from '../model/folds.ts'
import type { LaneMark } from '../model/lane-marks.ts'
import type { ShownRun } from '../model/shown-run.ts'
import type { Timeline } from '../model/timeline.ts'
import type { VisibleRange } from '../viewport.ts'
import type { Colours } from './colours.ts'
import type { Lanes } from './lanes.ts'
import type { Labels } from './paint/labels.ts'

/**
 * Everything needed to paint one run. An entry is an index into the run's event log. A light cone
 * is an event's causal past or future.
 */
export interface Scene {
  readonly run: ShownRun
  readonly axis: Axis
  readonly view: VisibleRange
  readonly lanes: Lanes
  /** In diagram pixels, before the projector zoom. */
  readonly width: number
  readonly colours: Colours
  /** Each entry's causal relation to the selected one; `null` if light cones are off. */
  readonly cone: Uint8Array | null
  /** Whether entries outside the light cones are hidden rather than dimmed. */
  readonly hidesOutside: boolean
  /** Per entry, 1 if it belongs to the explanation; `null` if routine events are shown too. */
  readonly focus: Uint8Array | null
  readonly isHidden: (flight: Flight) => boolean
  /** The colour of a message. */
  readonly getColour: (flight: Flight) => string
  /** The groups of similar messages that are drawn as one box. */
  readonly folding: Folding
  /** Each node's roles over time; `null` until computed. */
  readonly marks: readonly (readonly LaneMark[])[] | null
  /** The first entry at which a what-if run differs from its baseline. */
  readonly divergence: number | null
}

/** A scene that is being painted, with its canvas and the labels placed so far. */
export interface Painting extends Scene {
  readonly context: CanvasRenderingContext2D
  readonly labels: Labels
}

/** The part of a scene that determines horizontal positions. */
export type Scale = Pick<Scene, 'axis' | 'view' | 'width'>

/** Converts an axis position to pixels. */
export function positionToX({ view, width }: Scale, position: number): number {
  return ((position - view.from) / (view.to - view.from)) * width
}

export function timeToX(scene: Scene, time: number): number {
  return positionToX(scene, scene.axis.timePosition(time))
}

export function entryToX(scale: Scale, entry: number): number {
  return positionToX(scale, scale.axis.entryPosition(entry))
}

/** Where an interval ends: at an entry, or else with the run. */
export function endToX(scale: Scale, entry: number | null): number {
  return entry === null ? positionToX(scale, scale.axis.end) : entryToX(scale, entry)
}

/** An entry without a node lies above the lanes. */
export function entryToY({ run, lanes }: Scene, entry: number): number {
  return lanes.y[run.timeline.entryNodes[entry]!] ?? 40
}

/** Entries outside the light cones are dimmed or hidden. */
export function getOpacity({ cone, hidesOutside }: Scene, entry: number): number {
  if (cone === null || (entry >= 0 && cone[entry] !== 0)) return 1
  return hidesOutside ? 0 : 0.13
}

/** The visible entries, plus a margin for markers that overlap the edge. */
export function* entriesInView(scene: Scene): Generator<number> {
  const { axis, view, width, run } = scene
  const margin = ((view.to - view.from) / width) * 12
  const { length } = run.timeline
  for (let entry = axis.firstEntryFrom(view.from - margin); entry < length; entry++) {
    if (axis.entryPosition(entry) > view.to + margin) return
    yield entry
  }
}

/** The geometry of a message's line, in pixels. */
export interface FlightPath {
  readonly x0: number
  readonly y0: number
  /** The point of arrival or loss. */
  readonly x1: number
  readonly y1: number
  /** The end of its wait in the receiver's queue; `x1` if it does not wait. */
  readonly x2: number
  /** If set, the line is a curve that bends towards this point. */
  readonly control?: { readonly x: number; readonly y: number }
}

/** The fraction of the line that is drawn for a message dropped on sending. */
const lostFraction = 0.45

/**
 * The median latency of each run, in µs. A dropped message has no latency, so it is drawn with the
 * median.
 */
const medianLatencies = new WeakMap<Timeline, number>()

/** Computes the line of a flight: one copy of a message, from sending to delivery or loss. */
export function computeFlightPath(scene: Scene, flight: Flight): FlightPath {
  const { lanes, run, axis } = scene
  // `origin` and `end` index the events that sent and ended it, or are -1.
  const { from, to, sentAt, due, endedAt, origin, end, status } = flight
  const startsAtEvent = origin >= 0 && run.timeline.times[origin] === sentAt
  const x0 = startsAtEvent ? entryToX(scene, origin) : timeToX(scene, sentAt)
  const y0 = lanes.y[from]!
  const target = lanes.y[to]!
  // Lifts a message to oneself off its lane.
  const bulge = from === to ? -lanes.laneSpacing * 0.3 : 0
  if (status === 'lost' && endedAt <= sentAt) {
    const x1 = timeToX(scene, sentAt + lostFraction * getMedianLatency(run))
    const minLength = axis.kind === 'time' ? 0 : 6
    return {
      x0,
      y0,
      x1: Math.max(x1, x0 + minLength),
      y1: y0 + (target - y0) * lostFraction + bulge,
      x2: x1,
    }
  }
  if (status === 'flying' || endedAt < due) {
    const progress = Math.min(1, (endedAt - sentAt) / Math.max(1, due - sentAt))
    const x1 = timeToX(scene, endedAt)
    return { x0, y0, x1, y1: y0 + (target - y0) * progress + bulge, x2: x1 }
  }
  const x2 = end >= 0 ? entryToX(scene, end) : positionToX(scene, axis.end)
  const x1 = due < endedAt ? timeToX(scene, due) : x2
  return { x0, y0, x1: Math.min(x1, x2), y1: target + bulge, x2 }
}

function getMedianLatency({ timeline, flights }: ShownRun): number {
  return getOrCreate(medianLatencies, timeline, () => {
    const latencies = flights
      .filter(({ status }) => status === 'delivered')
      .map(({ due, sentAt }) => due - sentAt)
      .sort((a, b) => a - b)
    return latencies[latencies.length >> 1] ?? timeline.end / 50
  })
}

/** The inverse of `positionToX`. */
export function xToPosition({ view, width }: Scene, x: number): number {
  return view.from + (x / width) * (view.to - view.from)
}

/** The flights in view that are neither hidden nor part of a fold. */
export function listUnfoldedFlights({ run, isHidden, folding, view, axis }: Scene): Flight[] {
  return run.flightIndex
    .between(axis.timeAt(view.from), axis.timeAt(view.to) + 1)
    .filter((flight) => !folding.isFolded(flight) && !isHidden(flight))
}
