import type { JSX } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import type { RecordedNode } from '../../../failures/recording/recording.ts'
import { Button } from '../controls/button.tsx'
import { findMarkAt } from '../model/lane-marks.ts'
import type { ShownRun } from '../model/shown-run.ts'
import { useViewer } from '../viewer-context.ts'
import { hideLane, moveLane, shiftLane, showAllLanes } from './lane-actions.ts'
import type { Lanes } from './lanes.ts'
import { measureText } from './paint/labels.ts'

/** Closer lanes have room for a node's name only. In pixels. */
const twoLineSpacingMin = 32

/** The page's font size in pixels, and that of a role below a name. */
const [rem, roleSize] = [14, 11]
/** In pixels. A longer name is wrapped at its hyphens. */
const namesWidth = { min: 64, max: 260, padding: 18 }

/** Returns the width in rem of a column in which no name is clipped. */
export function measureLaneNames(nodes: readonly RecordedNode[]): number {
  const measure = (text: string) => measureText(text, { isBold: true, size: rem })
  const widths = nodes.flatMap(({ id }) =>
    measure(id) <= namesWidth.max ? measure(id) : id.split(/(?<=-)/).map(measure),
  )
  return (Math.max(namesWidth.min, ...widths) + namesWidth.padding) / rem
}

/** Each node's name and current role beside its lane. Dragging reorders the lanes. */
export function LaneNames({
  run,
  lanes,
  zoom,
}: {
  run: ShownRun
  lanes: Lanes
  zoom: number
}): JSX.Element {
  const viewer = useViewer()
  const list = useRef<HTMLUListElement>(null)
  const dragged = useRef<{ id: string; startY: number } | null>(null)
  const { nodes } = run.recording
  // Each node's roles over time.
  const marks = viewer.colours.getLaneMarks(run)
  // In pixels: `laneSpacing` is the distance between lanes, `headroom` the space above the first.
  const { y, height, order, laneSpacing, headroom } = lanes
  const hiddenCount = nodes.length - order.length
  const roleWidthMax = measureLaneNames(nodes) * rem - namesWidth.padding
  const selected = run === viewer.run.value ? run.timeline.entryNodes[viewer.cursor.value]! : -1
  // The diagram follows the selection, unless playback moves it or a click there has opened a menu.
  useEffect(() => {
    if (viewer.isPlaying.value || viewer.menuAnchor.value || !lanes.isShown(selected)) return
    const track = list.current!.closest('.track')!
    const offset = y[selected]! * zoom - track.scrollTop - track.clientHeight / 2
    if (Math.abs(offset) > track.clientHeight / 2 - laneSpacing) track.scrollTop += offset
  }, [selected, height])
  const onDrag = (event: PointerEvent) => {
    const dragState = dragged.current
    if (dragState === null || Math.abs(event.clientY - dragState.startY) < 6) return
    list.current!.setPointerCapture(event.pointerId)
    const offsetY = (event.clientY - list.current!.getBoundingClientRect().top) / zoom - headroom
    moveLane(viewer, dragState.id, Math.floor(offsetY / laneSpacing))
  }
  const onDrop = () => {
    dragged.current = null
  }
  return (
    <ul
      ref={list}
      class={`lane-names ${laneSpacing < twoLineSpacingMin ? 'compact' : ''}`}
      style={{ height: `${height * zoom}px` }}
      aria-label="Nodes"
      onPointerMove={onDrag}
      onPointerUp={onDrop}
      onPointerCancel={onDrop}
    >
      {hiddenCount > 0 && (
        <li class="hidden-lanes">
          <Button title="Show all lanes (Shift+I)" onClick={() => showAllLanes(viewer)}>
            {hiddenCount} hidden
          </Button>
        </li>
      )}
      {order.map((node) => {
        const { id, kind, client } = nodes[node]!
        const mark = marks && findMarkAt(marks[node]!, viewer.playhead.value)
        const role = mark?.role ?? kind
        return (
          <li
            key={id}
            style={{ top: `${y[node]! * zoom}px` }}
            class={client ? 'client' : ''}
            title={`${id} (${kind}); drag it to order the lanes`}
            onPointerDown={(event) => {
              dragged.current = { id, startY: event.clientY }
            }}
          >
            <Button onClick={(event) => viewer.openNodeMenu(node, event, run)}>
              <b>{id}</b>
              {measureText(role, { size: roleSize }) <= roleWidthMax && <small>{role}</small>}
            </Button>
            <span class="lane-tools">
              <Button aria-label={`Move ${id} up`} onClick={() => shiftLane(viewer, id, -1)}>
                ↑
              </Button>
              <Button aria-label={`Move ${id} down`} onClick={() => shiftLane(viewer, id, 1)}>
                ↓
              </Button>
              <Button aria-label={`Hide ${id}`} onClick={() => hideLane(viewer, id)}>
                ×
              </Button>
            </span>
          </li>
        )
      })}
    </ul>
  )
}
