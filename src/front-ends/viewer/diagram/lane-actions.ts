import type { Viewer } from '../viewer.ts'
import { layOutLanes } from './lanes.ts'

/** Ids of the nodes with a visible lane, from top to bottom. */
function listVisibleNodes(viewer: Viewer): string[] {
  const { nodes } = viewer.run.value.recording
  return layOutLanes(nodes, 0, viewer.display.arrangement.value).order.map(
    (node) => nodes[node]!.id,
  )
}

/** Moves a node's lane to a position counted from the top. */
export function moveLane(viewer: Viewer, id: string, position: number): void {
  const shown = listVisibleNodes(viewer)
  const others = shown.filter((other) => other !== id)
  const index = Math.max(0, Math.min(others.length, position))
  if (shown.indexOf(id) === index) return
  const { hidden } = viewer.display.arrangement.value
  viewer.display.arrangement.value = {
    hidden,
    first: others.toSpliced(index, 0, id),
  }
}

/** Moves a node's lane up or down. */
export function shiftLane(viewer: Viewer, id: string, offset: number): void {
  moveLane(viewer, id, listVisibleNodes(viewer).indexOf(id) + offset)
}

/** Hides a node's lane, unless it is the only visible one. */
export function hideLane(viewer: Viewer, id: string): void {
  if (listVisibleNodes(viewer).length < 2) return
  const { first, hidden } = viewer.display.arrangement.value
  viewer.display.arrangement.value = { first, hidden: new Set([...hidden, id]) }
}

export function showAllLanes({ display }: Viewer): void {
  display.arrangement.value = { ...display.arrangement.value, hidden: new Set() }
}
