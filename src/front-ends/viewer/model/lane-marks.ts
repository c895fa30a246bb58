import type { RecordedNode } from '../../../failures/recording/recording.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import { findEpochName } from '../../../simulator/trace/epochs.ts'
import type { NodeStatus } from '../../../simulator/trace/node-status.ts'
import type { ShownRun } from './shown-run.ts'

/** A node's role from a given time on, as shown on its lane (its line in the diagram). */
export interface LaneMark extends NodeStatus {
  readonly from: Micros
  /** The index of the event at which the node took the role. */
  readonly entry: number
  /** Set if no role follows it at once: the node has none then, or its state was not recorded. */
  readonly end?: { readonly at: Micros; readonly entry: number; readonly isUnrecorded: boolean }
  /** What the node's protocol calls its epochs, such as `term`. */
  readonly epochName?: string | null
  /** Hue index. Defaults to the epoch's hue. */
  readonly colour?: number
}

/** Each node's roles over time, found by replaying the whole run once, or in its recorded states. */
export function computeLaneMarks(
  { timeline, rewinder, recording, flights }: ShownRun,
  getStatus: (node: RecordedNode, state: unknown) => NodeStatus | null,
): LaneMark[][] {
  const marks: LaneMark[][] = recording.nodes.map(() => [])
  const epochNames = recording.nodes.map(({ kind }) => {
    const sent = flights.filter(({ from }) => recording.nodes[from]?.kind === kind)
    // The message of a nested protocol is wrapped in one of its host.
    return findEpochName(sent.flatMap(({ message }) => [message, Object(message).message]))
  })
  /** @param status `undefined` if the node's state was not recorded. */
  const update = (node: number, entry: number, status: NodeStatus | null | undefined) => {
    const own = marks[node]!
    const at = timeline.times[entry]!
    const current = own.at(-1)?.end ? undefined : own.at(-1)
    if (status) {
      if (current?.role !== status.role || current.epoch !== status.epoch)
        own.push({ ...status, from: at, entry, epochName: epochNames[node] ?? null })
    } else if (current !== undefined)
      own[own.length - 1] = { ...current, end: { at, entry, isUnrecorded: status === undefined } }
  }
  const { nodes, annotations } = recording
  if (rewinder !== null) {
    let lastKey = -1
    for (const [entry, node] of timeline.entryNodes.entries()) {
      const step = timeline.entrySteps[entry]!
      const key = step * nodes.length + node
      if (node < 0 || key === lastKey) continue
      lastKey = key
      // Re-executes the run up to the step, and reads the node's state there.
      const status = rewinder.peek(step, node, (state) => getStatus(nodes[node]!, state))
      update(node, entry, status)
    }
  } else if (annotations !== undefined)
    for (const entry of annotations.handled)
      for (const [index, node] of nodes.entries()) {
        const recorded = annotations.states[annotations.stateIndexes.get(entry)?.get(node.id) ?? -1]
        if (recorded) update(index, entry, recorded.up ? getStatus(node, recorded.state) : null)
        else if (timeline.entryNodes[entry] === index) update(index, entry, undefined)
      }
  return marks
}

export function findMarkAt(marks: readonly LaneMark[], time: Micros): LaneMark | null {
  const mark = marks.findLast(({ from }) => from <= time)
  return mark === undefined || (mark.end !== undefined && mark.end.at <= time) ? null : mark
}
