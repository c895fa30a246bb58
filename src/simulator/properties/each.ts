import { refuseExtraArgument } from '../options/extra-arguments.ts'
import { IndexSet } from './index-set.ts'
import type { Predicate } from './predicate.ts'
import type { CheckResult, ClockedNodeView, NodeView } from './property.ts'

/**
 * A predicate that checks each node separately and returns the result of the first node that fails.
 * Only changed nodes are re-evaluated, so its cost does not depend on the cluster size.
 *
 * @example
 * always('load is bounded', server, each(({ load }) => load < 9 || 'overloaded'))
 */
// @__NO_SIDE_EFFECTS__
export function each<State, Result extends CheckResult>(
  predicate: (state: State, node: ClockedNodeView<State>) => Result,
): Predicate<State, Result | true> {
  refuseExtraArgument('each', 1, arguments)
  const evaluateAll = (states: readonly State[], nodes: readonly NodeView<State>[]) => {
    for (const [index, node] of nodes.entries()) {
      const result = predicate(states[index]!, node as ClockedNodeView<State>)
      if (result !== true) return result
    }
    return true
  }
  return Object.assign(evaluateAll, {
    // Creates the incremental evaluator, which receives the indices of the changed nodes.
    follow: (nodes: readonly NodeView<State>[]) => {
      const failing = new IndexSet(nodes.length)
      const evaluateNode = (index: number) =>
        predicate(nodes[index]!.state, nodes[index] as ClockedNodeView<State>)
      return (changed: readonly number[]) => {
        for (const index of changed) failing.set(index, evaluateNode(index) !== true)
        const first = failing.first()
        return first < 0 ? true : evaluateNode(first)
      }
    },
  })
}
