import { clone } from '../data/clone.ts'
import { createEvaluator, getKindFields, type KindRecord } from './predicate.ts'
import {
  type CheckResult,
  type NodeView,
  type Property,
  requireAnswer,
  toViolationMessage,
} from './property.ts'

/** `alwaysStep` for several kinds: it compares a view of all their nodes across each step of one. */
export function alwaysGlobalStep<View>(
  name: string,
  kinds: KindRecord,
  view: (states: unknown) => View,
  predicate: (before: View, after: View, node: NodeView) => CheckResult,
): Property {
  const capture = (states: unknown) => clone(view(states))
  // The predicate gets its own copy, which it may consume.
  const check = (before: View, after: View, node: NodeView) =>
    requireAnswer(predicate(before, clone(after), node), name)
  return {
    name,
    type: 'always',
    ...getKindFields(kinds),
    // The memory is the last view. It follows from the nodes' states, and so adds no states.
    rule: {
      type: 'memory',
      observesUnbooted: true,
      memory: () => [],
      observer(nodes) {
        return (memory, _state, node) => {
          const last = memory as View[]
          // Bound for each step, because a group of parts may have gained a member.
          const after = createEvaluator(kinds, capture, nodes)()
          const before = last.splice(0, 1, after)
          return before.length === 0 ? null : check(before[0]!, after, node)
        }
      },
    },
    monitor(nodes) {
      let evaluate = createEvaluator(kinds, capture, nodes)
      let last = evaluate()
      let checkCount = 0
      return {
        changed(node) {
          const before = last
          last = evaluate()
          checkCount++
          return toViolationMessage(check(before, last, node))
        },
        // A change of membership is no step.
        regrouped() {
          evaluate = createEvaluator(kinds, capture, nodes)
          last = evaluate()
          return null
        },
        exercised: () => checkCount,
      }
    },
  }
}
