import type { NodeKind } from '../node/context.ts'
import { validateProperty } from './arguments.ts'
import { evaluation, evaluator, kindsRead, type StatesOf } from './predicate.ts'
import { type Answer, type NodeView, type Property, requireAnswer, violation } from './property.ts'

/**
 * A safety property of single states: `always('AC1 agreement', participant, (participants) => …)`, or of several
 * kinds, `always('…', { coordinator, participant }, ({ coordinator, participant }) => …)`. The predicate gets the
 * states of all nodes of the kind, in the order of their declaration, and says whether they are as they must be; a
 * string says how they are not. Nodes that are down count with what they would restart with.
 */
export function always<State>(
  name: string,
  kind: NodeKind<State>,
  holds: (states: readonly State[], nodes: readonly NodeView<State>[]) => Answer,
): Property
export function always<K extends Readonly<Record<string, NodeKind<unknown>>>>(
  name: string,
  kinds: K,
  holds: (states: StatesOf<K>) => Answer,
): Property
export function always(
  name: string,
  kinds: NodeKind<unknown> | Readonly<Record<string, NodeKind<unknown>>>,
  holds: (states: never, nodes: never) => Answer,
): Property {
  validateProperty('always', name, kinds, { predicate: holds })
  return {
    name,
    type: 'always',
    kinds: kindsRead(kinds),
    rule: {
      type: 'state',
      begin(nodes) {
        const evaluate = evaluator(kinds, holds, nodes)
        return () => requireAnswer(evaluate(), name)
      },
    },
    monitor(nodes) {
      let asked = evaluation(kinds, holds, nodes)
      let exercised = 0
      return {
        changed(node) {
          exercised++
          return violation(requireAnswer(asked.answer(node), name))
        },
        missed: (node) => asked.missed?.(node),
        regrouped({ isThere }) {
          asked = evaluation(kinds, holds, nodes)
          if (isThere) return null
          exercised++
          return violation(requireAnswer(asked.answer(null), name))
        },
        exercised: () => exercised,
      }
    },
  }
}
