import type { Studio } from '../studio.ts'
import { lanesOf } from './lanes.ts'

/** The names of the nodes that have a lane, from top to bottom. */
function shownIn(studio: Studio): string[] {
  const { nodes } = studio.run.value.recording
  return lanesOf(nodes, 0, studio.display.arrangement.value).order.map((node) => nodes[node]!.id)
}

/** Puts a node's lane at a place, counted from the top; the others keep their order. */
export function moveLane(studio: Studio, id: string, place: number): void {
  const shown = shownIn(studio)
  const others = shown.filter((other) => other !== id)
  const at = Math.max(0, Math.min(others.length, place))
  if (shown.indexOf(id) === at) return
  const { hidden } = studio.display.arrangement.value
  studio.display.arrangement.value = { hidden, first: [...others.slice(0, at), id, ...others.slice(at)] }
}

/** Moves a node's lane up or down. */
export function shiftLane(studio: Studio, id: string, by: number): void {
  moveLane(studio, id, shownIn(studio).indexOf(id) + by)
}

/** Takes a node's lane out of the picture; the last one stays. */
export function hideLane(studio: Studio, id: string): void {
  if (shownIn(studio).length < 2) return
  const { first, hidden } = studio.display.arrangement.value
  studio.display.arrangement.value = { first, hidden: new Set([...hidden, id]) }
}

export function showAllLanes(studio: Studio): void {
  studio.display.arrangement.value = { ...studio.display.arrangement.value, hidden: new Set() }
}
