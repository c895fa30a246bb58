import type { Micros } from '../../kernel/time.ts'
import type { ClockedNodeView, NodeView } from '../property.ts'
import { overrideFields } from './node-view-fields.ts'

/**
 * Counts how often predicates have read a node's clock in a run. Only differences matter: if the count
 * rises during an evaluation, the result may change without any step.
 */
export const clockReads = { count: 0 }

/** Returns a view of a node that reports each reading of its clocks. */
export function watchClocks<View extends NodeView>(
  node: View,
  onRead: (clock: string, time: Micros) => void,
): View {
  const watch = (clock: 'now' | 'steadyNow') => () => {
    const time = (node as NodeView as ClockedNodeView)[clock]
    onRead(clock, time)
    return time
  }
  return overrideFields(node, { now: watch('now'), steadyNow: watch('steadyNow') })
}
