import type { NodeKind } from '../node/context.ts'
import { refuseExtraArgument } from '../options/extra-arguments.ts'
import { validateProperty } from './arguments.ts'
import { createEvaluator, type Kinds, prepareEvaluation, type StatesOf } from './predicate.ts'
import {
  type Answer,
  type NodeView,
  type Property,
  requireAnswer,
  toViolationMessage,
} from './property.ts'

/**
 * An invariant: the predicate must hold in every state.
 *
 * It receives the states of all nodes of the kind, in declaration order, and returns an `Answer`:
 * `true`, `false` or a message that describes the violation. A crashed node has the state it would
 * restart with. To read several kinds, pass a record such as `{ coordinator, participant }`; the
 * predicate then receives their states under the same keys.
 *
 * @example
 * always('mutual exclusion', client, (all) => all.filter(({ hasLock }) => hasLock).length <= 1)
 */
export function always<State>(
  name: string,
  kind: NodeKind<State>,
  predicate: (states: readonly State[], nodes: readonly NodeView<State>[]) => Answer,
): Property
export function always<K extends Readonly<Record<string, NodeKind<unknown>>>>(
  name: string,
  kinds: K,
  predicate: (states: StatesOf<K>) => Answer,
): Property
// @__NO_SIDE_EFFECTS__
export function always(
  name: string,
  kinds: Kinds,
  predicate: (states: never, nodes: never) => Answer,
): Property {
  refuseExtraArgument('always', 3, arguments)
  const fields = validateProperty('always', name, kinds, { predicate })
  return {
    ...fields,
    type: 'always',
    rule: {
      type: 'state',
      begin(nodes) {
        const evaluate = createEvaluator(kinds, predicate, nodes)
        return () => requireAnswer(evaluate(), name)
      },
    },
    monitor(nodes) {
      // `evaluation.answer(node)` evaluates the predicate after that node has changed.
      let evaluation = prepareEvaluation(kinds, predicate, nodes)
      let checkCount = 0
      // By node: a violation that is reported once its write is durable, unless it crashes first.
      const deferred = new Map<NodeView | null, string>()
      const evaluate = (node: NodeView | null) =>
        toViolationMessage(requireAnswer(evaluation.answer(node), name))
      const changed = (node: NodeView | null) => {
        checkCount++
        const message = evaluate(node)
        if (deferred.size === 0) return message
        const earlier = node?.up ? deferred.get(node) : null
        deferred.delete(node)
        return message ?? earlier ?? null
      }
      return {
        changed,
        // Another node may end the violation before this one's write is durable.
        missed(node, isWholeStep) {
          if (!isWholeStep) return evaluation.missed?.(node)
          const message = evaluate(node)
          if (message !== null)
            deferred.set(node, `${message || 'violated'}, when ${node.id} began its latest write`)
        },
        /**
         * On a membership change; `isThere` is true for a joining node and false for one that left.
         */
        regrouped(node) {
          // Like a crash, a removal loses the pending write.
          deferred.delete(node)
          evaluation = prepareEvaluation(kinds, predicate, nodes)
          return node.isThere ? null : changed(null)
        },
        // The number of checks that could have failed.
        exercised: () => checkCount,
      }
    },
  }
}
