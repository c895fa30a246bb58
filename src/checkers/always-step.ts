import type { NodeKind } from '../node/context.ts'
import { validateProperty } from './arguments.ts'
import {
  type Answer,
  type NodeView,
  ofKind,
  type Property,
  type Rule,
  requireAnswer,
  violation,
} from './property.ts'

/**
 * A safety property of single steps of one node, from what it was to what it is. As handlers change the state in
 * place, `view` takes what is to be compared out of it (a plain value or a fresh object; never a part of the state
 * itself). A crash is a step too.
 */
export function alwaysStep<State, View>(
  name: string,
  kind: NodeKind<State>,
  view: (state: State) => View,
  holds: (before: View, after: View, node: NodeView<State>) => Answer,
): Property {
  validateProperty('alwaysStep', name, kind, { view, predicate: holds })
  const check: typeof holds = (before, after, node) => requireAnswer(holds(before, after, node), name)
  return {
    name,
    type: 'always',
    kinds: [kind.kind],
    // A search shows it nodes of this kind only.
    rule: { type: 'step', view, holds: check } as unknown as Rule,
    monitor(nodes) {
      const before = new Map(ofKind(nodes, kind).map((node) => [node.id, view(node.state)]))
      let exercised = 0
      return {
        changed(changed) {
          const node = changed as NodeView<State>
          const after = view(node.state)
          const answer = holds(before.get(node.id) as View, after, node)
          before.set(node.id, after)
          exercised++
          return violation(requireAnswer(answer, name))
        },
        // One that comes again has nothing to do with what it was.
        regrouped(node) {
          if (node.isThere) before.set(node.id, view(node.state as State))
          return null
        },
        exercised: () => exercised,
      }
    },
  }
}
