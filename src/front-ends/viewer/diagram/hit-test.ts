import { isNodeEvent } from '../../../simulator/trace/message-order.ts'
import type { Fold } from '../model/folds.ts'
import type { MenuTarget } from '../model/what-if/change-options.ts'
import { landmarkKinds } from './paint/paint-events.ts'
import { layOutFolds } from './paint/paint-folds.ts'
import {
  computeFlightPath,
  entryToX,
  type FlightPath,
  getOpacity,
  listUnfoldedFlights,
  type Scene,
  xToPosition,
} from './scene.ts'

/**
 * The object under the pointer: an event (`entry` is its index in the run's log), a message
 * (`flight`), or a group of messages drawn as one box (`fold`).
 */
export type Hit =
  Exclude<MenuTarget, { readonly type: 'moment' }> | { readonly type: 'fold'; readonly fold: Fold }

/** In pixels; larger on touch screens. */
const hitRadius = globalThis.matchMedia?.('(pointer: coarse)').matches ? 18 : 9

/** The fold, event or message nearest to a point (in pixels), in that order of preference. */
export function hitTest(scene: Scene, x: number, y: number): Hit | null {
  return findFoldAt(scene, x, y) ?? findNearestEvent(scene, x, y) ?? findNearestFlight(scene, x, y)
}

function findFoldAt(scene: Scene, x: number, y: number): Hit | null {
  const found = layOutFolds(scene).find(
    ({ left, top, width, height }) =>
      x >= left - 2 && x <= left + width + 2 && y >= top - 1 && y <= top + height + 2,
  )
  return found ? { type: 'fold', fold: found.fold } : null
}

/** The simulated time and the lane at a point, in pixels. */
export function getTimeAndNodeAt(scene: Scene, x: number, y: number): MenuTarget {
  const { axis, lanes } = scene
  const at = axis.timeAt(xToPosition(scene, x))
  const node = lanes.y.findIndex((middle) => Math.abs(middle - y) <= lanes.laneSpacing / 2)
  return { type: 'moment', at, node }
}

function findNearestEvent(scene: Scene, x: number, y: number): Hit | null {
  const { run, lanes, axis } = scene
  const { timeline } = run
  let best: Hit | null = null
  let distance = hitRadius
  for (
    let entry = axis.entryAt(xToPosition(scene, x - hitRadius));
    entry < timeline.length;
    entry++
  ) {
    const dx = entryToX(scene, entry) - x
    if (dx > hitRadius) break
    const node = timeline.entryNodes[entry]!
    const kind = timeline.kind(entry)
    const isAboveLanes = (kind === 'fault' || kind === 'violation') && y < lanes.headroom
    if (
      getOpacity(scene, entry) === 0 ||
      scene.folding.entries[entry] !== 0 ||
      (scene.focus?.[entry] === 0 && !landmarkKinds.has(kind)) ||
      (node < 0 && !isAboveLanes) ||
      !isNodeEvent(kind)
    )
      continue
    const dy = isAboveLanes ? 0 : lanes.y[node]! - y
    const candidateDistance = Math.hypot(dx, dy)
    if (candidateDistance < distance || (candidateDistance === distance && kind === 'deliver')) {
      distance = candidateDistance
      best = { type: 'event', entry }
    }
  }
  return best
}

function findNearestFlight(scene: Scene, x: number, y: number): Hit | null {
  let best: Hit | null = null
  let distance = 6
  for (const flight of listUnfoldedFlights(scene)) {
    const candidateDistance = distanceToSegment(x, y, computeFlightPath(scene, flight))
    if (candidateDistance < distance) {
      distance = candidateDistance
      best = { type: 'flight', flight }
    }
  }
  return best
}

export function distanceToSegment(x: number, y: number, { x0, y0, x1, y1 }: FlightPath): number {
  const dx = x1 - x0
  const dy = y1 - y0
  const squared = dx * dx + dy * dy
  const fraction =
    squared === 0 ? 0 : Math.max(0, Math.min(1, ((x - x0) * dx + (y - y0) * dy) / squared))
  return Math.hypot(x - x0 - fraction * dx, y - y0 - fraction * dy)
}
