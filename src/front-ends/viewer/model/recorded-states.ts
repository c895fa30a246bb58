import type { Annotations, RecordedState } from '../../../failures/recording/annotations.ts'
import { listNamedChildren } from '../../../simulator/trace/named-children.ts'
import type { ShownRun } from './shown-run.ts'
import { firstAbove } from './timeline.ts'

type State = RecordedState | undefined

/** Returns a node's state after an event, or before it if `back` is 1. A page with code reruns. */
export function findState(run: ShownRun, node: string, event: number, back: 0 | 1 = 0): State {
  const { rewinder, recording, timeline } = run
  if (rewinder === null) return findRecordedState(recording.annotations!, node, event - back)
  const step = (timeline.entrySteps[event] ?? 0) - back
  return step < 0 ? undefined : rewinder.getSnapshots(step).find(({ id }) => id === node)
}

/** Returns a node's state after an event, if it was recorded. */
export function findRecordedState(annotations: Annotations, node: string, event: number): State {
  const { handled, stateIndexes, states } = annotations
  const latest = handled[firstAbove(handled, event) - 1] ?? -1
  return states[stateIndexes.get(latest)?.get(node) ?? -1]
}

/** Lists the nodes that have a field at any time. */
export function listNodesWithFields(annotations: Annotations | undefined): Set<string> {
  const nodes = new Set<string>()
  for (const indexes of annotations?.stateIndexes.values() ?? [])
    for (const [node, index] of indexes)
      if (!nodes.has(node) && listNamedChildren(annotations!.states[index]!.state)?.size !== 0)
        nodes.add(node)
  return nodes
}
