import { refuseExtraArgument } from '../../options/extra-arguments.ts'
import { watchView } from '../arguments.ts'
import { IndexSet } from '../index-set.ts'
import type { Predicate } from '../predicate.ts'
import type { NodeView } from '../property.ts'
import { fingerprintState } from './replica-fingerprints.ts'

/**
 * A predicate that holds if `view` returns equal data for all nodes. Only changed nodes are
 * re-evaluated.
 *
 * @example
 * eventuallyAlways('all stores converge', store, allEqual(({ entries }) => entries))
 */
export function allEqual<State>(view: (state: State) => unknown): Predicate<State, true | string> {
  refuseExtraArgument('allEqual', 1, arguments)
  const watchedView = watchView(view)
  // Creates the incremental evaluator, which receives the indices of the changed nodes.
  const follow = (nodes: readonly NodeView<State>[]) => {
    const fingerprints: string[] = []
    /** The first node's fingerprint. `differing` holds the nodes that have another. */
    let firstFingerprint = ''
    const differing = new IndexSet(nodes.length)
    return (changed: readonly number[]) => {
      for (const index of changed) {
        const { state, id } = nodes[index]!
        fingerprints[index] = fingerprintState(
          watchedView(state),
          () => `what allEqual(…) reads of ${id}`,
        )
      }
      const hasFirstChanged = fingerprints[0] !== undefined && fingerprints[0] !== firstFingerprint
      if (hasFirstChanged) firstFingerprint = fingerprints[0]!
      for (const index of hasFirstChanged ? fingerprints.keys() : changed)
        differing.set(index, fingerprints[index] !== firstFingerprint)
      const other = differing.first()
      return (
        other < 0 ||
        `${nodes[0]!.id} has ${firstFingerprint}, and ${nodes[other]!.id} has ${fingerprints[other]}`
      )
    }
  }
  const evaluateAll = (_states: unknown, nodes: readonly NodeView<State>[]) =>
    follow(nodes)([...nodes.keys()])
  return Object.assign(evaluateAll, { follow, watchedView })
}
