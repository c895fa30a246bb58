import type { Annotations, RecordedState } from '../../../failures/recording/annotations.ts'
import { listNamedChildren } from '../../../simulator/trace/named-children.ts'
import { firstAbove } from './timeline.ts'

/** A node's state; `undefined` if the page does not have it. */
export type State = RecordedState | undefined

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
