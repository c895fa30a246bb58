import type { NodeKind } from '../node/context.ts'
import { refuseExtraArgument } from '../options/extra-arguments.ts'
import { validateProperty } from './arguments.ts'
import { DeferredViolations } from './deferred-violations.ts'
import {
  createEvaluator,
  type KindRecord,
  type KindStates,
  type Kinds,
  type NodeViewsOf,
  prepareEvaluation,
  type StatesByKind,
  type UnionPredicate,
} from './predicate.ts'
import {
  type CheckResult,
  type ClockedNodeView,
  type NodeView,
  type Property,
  requireAnswer,
  toViolationMessage,
} from './property.ts'

/**
 * An invariant: the predicate must hold in every state.
 *
 * It receives the states of all nodes of the kind, in declaration order, and returns a `CheckResult`:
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
  predicate: (states: KindStates<State>, nodes: readonly ClockedNodeView<State>[]) => CheckResult,
): Property
export function always<Kind extends NodeKind<unknown>>(
  name: string,
  kind: Kind,
  predicate: UnionPredicate<Kind, CheckResult>,
): Property
export function always<K extends KindRecord>(
  name: string,
  kinds: K,
  predicate: (states: StatesByKind<K>, nodes: NodeViewsOf<K>) => CheckResult,
): Property
// @__NO_SIDE_EFFECTS__
export function always(
  name: string,
  kinds: Kinds,
  predicate: (states: never, nodes: never) => CheckResult,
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
      const deferred = new DeferredViolations()
      const evaluate = (node: NodeView | null) =>
        toViolationMessage(requireAnswer(evaluation.answer(node), name))
      const changed = (node: NodeView | null) => {
        checkCount++
        const earlier = deferred.take(node)
        return evaluate(node) ?? earlier
      }
      return {
        changed,
        missed(node, now) {
          deferred.take(node)
          if (now === undefined) evaluation.missed?.(node)
          else deferred.add(node, evaluate(node))
        },
        /**
         * On a membership change; `isThere` is true for a joining node and false for one that left.
         */
        regrouped(node) {
          // Like a crash, a removal loses the pending write.
          deferred.take(node)
          evaluation = prepareEvaluation(kinds, predicate, nodes)
          return node.isThere ? null : changed(null)
        },
        // The number of checks that could have failed.
        exercised: () => checkCount,
      }
    },
  }
}
