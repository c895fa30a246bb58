import type { ReadonlySignal } from '@preact/signals'
import { useRef } from 'preact/hooks'
import { markAt } from '../model/marks.ts'
import type { ShownRun } from '../model/shown-run.ts'
import { useStudio } from '../studio-context.ts'
import { hideLane, moveLane, shiftLane, showAllLanes } from './arranging.ts'
import type { Lanes } from './lanes.ts'

/** The nodes' names beside their lanes, with what each is at the chosen moment; dragged, they order the lanes. */
export function LaneNames({
  run,
  lanes,
  zoom,
}: {
  run: ShownRun
  lanes: ReadonlySignal<Lanes>
  zoom: ReadonlySignal<number>
}) {
  const studio = useStudio()
  const list = useRef<HTMLUListElement>(null)
  const dragged = useRef<{ id: string; from: number; moves: boolean } | null>(null)
  const { nodes } = run.recording
  const marks = studio.colours.marksFor(run)
  const { y, height, order, pitch, headroom } = lanes.value
  const hidden = nodes.length - order.length
  const drag = (event: PointerEvent) => {
    const drags = dragged.current
    if (drags === null || Math.abs(event.clientY - drags.from) < 6) return
    drags.moves = true
    list.current!.setPointerCapture(event.pointerId)
    const at = (event.clientY - list.current!.getBoundingClientRect().top) / zoom.value - headroom
    moveLane(studio, drags.id, Math.floor(at / pitch))
  }
  const drop = () => {
    dragged.current = null
  }
  return (
    <ul
      ref={list}
      class="lane-names"
      style={{ height: `${height * zoom.value}px` }}
      aria-label="Nodes"
      onPointerMove={drag}
      onPointerUp={drop}
      onPointerCancel={drop}
    >
      {hidden > 0 && (
        <li class="hidden-lanes">
          <button type="button" title="Show all lanes (Shift+I)" onClick={() => showAllLanes(studio)}>
            {hidden} hidden
          </button>
        </li>
      )}
      {order.map((node) => {
        const { id, kind, client } = nodes[node]!
        const mark = marks && markAt(marks[node]!, studio.playhead.value)
        return (
          <li
            key={id}
            style={{ top: `${y[node]! * zoom.value}px` }}
            class={client ? 'client' : ''}
            title={`${id} (${kind}); drag it to order the lanes`}
            onPointerDown={(event) => {
              dragged.current = { id, from: event.clientY, moves: false }
            }}
          >
            <button type="button" onClick={(event) => studio.pointAtNode(node, event, run)}>
              <b>{id}</b>
              <small>{mark?.role ?? kind}</small>
            </button>
            <span class="lane-tools">
              <button type="button" aria-label={`Move ${id} up`} onClick={() => shiftLane(studio, id, -1)}>
                ↑
              </button>
              <button type="button" aria-label={`Move ${id} down`} onClick={() => shiftLane(studio, id, 1)}>
                ↓
              </button>
              <button type="button" aria-label={`Hide ${id}`} onClick={() => hideLane(studio, id)}>
                ×
              </button>
            </span>
          </li>
        )
      })}
    </ul>
  )
}
