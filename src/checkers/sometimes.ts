import type { NodeKind } from '../node/context.ts'
import * as is from '../options/checks.ts'
import { validateProperty } from './arguments.ts'
import { evaluation, evaluator } from './predicate.ts'
import type { NodeView, Property } from './property.ts'

/**
 * An interesting situation that a batch of runs must reach, lest its passing mean little: either a predicate over
 * the states of a kind, or, by name alone, a label that handlers `note`.
 */
export function sometimes(name: string): Property
export function sometimes<State>(
  name: string,
  kind: NodeKind<State>,
  holds: (states: readonly State[], nodes: readonly NodeView<State>[]) => boolean,
): Property
export function sometimes<State>(
  name: string,
  kind?: NodeKind<State>,
  holds?: (states: readonly State[], nodes: readonly NodeView<State>[]) => boolean,
): Property {
  if (kind === undefined && holds === undefined) is.name()(name, 'the argument of sometimes(name)')
  else validateProperty('sometimes', name, kind, { predicate: holds })
  return {
    name,
    type: 'sometimes',
    kinds: kind ? [kind.kind] : [],
    rule:
      kind && holds ? { type: 'state', begin: (nodes) => evaluator(kind, holds, nodes) } : { type: 'note' },
    monitor(nodes) {
      let reached = 0
      if (!kind || !holds)
        return {
          ended({ notes }) {
            reached = notes.get(name) ?? 0
            return null
          },
          exercised: () => reached,
        }
      let asked = evaluation(kind, holds, nodes)
      return {
        changed(node) {
          if (reached === 0 && asked.answer(node)) reached = 1
          return null
        },
        missed: (node) => asked.missed?.(node),
        regrouped({ isThere }) {
          asked = evaluation(kind, holds, nodes)
          if (reached === 0 && !isThere && asked.answer(null)) reached = 1
          return null
        },
        isAttentive: () => reached === 0,
        exercised: () => reached,
      }
    },
  }
}
