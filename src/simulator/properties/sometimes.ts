import type { NodeKind } from '../node/context.ts'
import { isThenable } from '../node/step.ts'
import * as is from '../options/checks.ts'
import { refuseExtraArgument } from '../options/extra-arguments.ts'
import { validateProperty } from './arguments.ts'
import {
  createEvaluator,
  getKindFields,
  type KindRecord,
  type KindStates,
  type Kinds,
  type NodeViewsOf,
  prepareEvaluation,
  type StatesByKind,
  type UnionPredicate,
} from './predicate.ts'
import type { ClockedNodeView, NodeView, Property } from './property.ts'

/**
 * A reachability property: at least one of the runs (seeds) must reach this goal. Use it to guard
 * against tests that pass vacuously. Pass a predicate over the states of a kind or, as for `always`,
 * of several. Or pass only a name, which must match a label that handlers pass to `ctx.note`.
 *
 * @example
 * sometimes('a second election', server, (servers) => servers.some(({ term }) => term > 1))
 */
export function sometimes(name: string): Property
export function sometimes<K extends KindRecord>(
  name: string,
  kinds: K,
  predicate: (states: StatesByKind<K>, nodes: NodeViewsOf<K>) => boolean,
): Property
export function sometimes<State>(
  name: string,
  kind: NodeKind<State>,
  predicate: (states: KindStates<State>, nodes: readonly ClockedNodeView<State>[]) => boolean,
): Property
export function sometimes<Kind extends NodeKind<unknown>>(
  name: string,
  kind: Kind,
  predicate: UnionPredicate<Kind, boolean>,
): Property
export function sometimes(
  name: string,
  kind?: Kinds,
  predicate?: (states: never, nodes: never) => boolean,
): Property {
  refuseExtraArgument('sometimes', 3, arguments)
  if (kind === undefined && predicate === undefined)
    is.name()(name, 'the argument of sometimes(name)')
  else validateProperty('sometimes', name, kind, { predicate })
  return {
    name,
    type: 'sometimes',
    ...getKindFields(kind ?? {}),
    rule:
      kind && predicate
        ? { type: 'state', begin: (nodes) => createEvaluator(kind, predicate, nodes) }
        : { type: 'note' },
    monitor(nodes) {
      let reachedCount = 0
      if (!kind || !predicate)
        return {
          ended({ notes }) {
            reachedCount = notes.get(name) ?? 0
            return null
          },
          // How often this run reached the goal.
          exercised: () => reachedCount,
        }
      // `goal.answer(node)` evaluates the predicate after that node has changed.
      let goal = prepareEvaluation(kind, predicate, nodes)
      // The nodes whose step has reached the goal. It counts once their write is durable.
      const pending = new Set<NodeView | null>()
      const changed = (node: NodeView | null) => {
        if (
          (pending.delete(node) && node!.up) ||
          (reachedCount === 0 && isReached(goal.answer(node)))
        )
          reachedCount = 1
        return null
      }
      return {
        changed,
        missed(node, now) {
          pending.delete(node)
          if (now === undefined || reachedCount > 0) goal.missed?.(node)
          else if (isReached(goal.answer(node))) pending.add(node)
        },
        /**
         * On a membership change; `isThere` is true for a joining node and false for one that left.
         */
        regrouped(node) {
          pending.delete(node)
          goal = prepareEvaluation(kind, predicate, nodes)
          return node.isThere ? null : changed(null)
        },
        // `changed` calls are needed only until the goal is reached.
        isAttentive: () => reachedCount === 0,
        exercised: () => reachedCount,
      }
    },
  }
}

/**
 * A string is a predicate's failure message, as in `always`, so it does not count as reached. Nor
 * does a list that has only `false` and nullish items, or none, as from `filter` or `map` in place
 * of `some`, or a function that was not called.
 * @throws UsageError for a promise.
 */
function isReached(result: unknown): boolean {
  if (typeof result === 'boolean') return result
  is.ensure(
    !isThenable(result),
    'The predicate of sometimes returned a promise. It must be synchronous.',
  )
  return Array.isArray(result)
    ? result.some((item) => (item ?? false) !== false)
    : typeof result !== 'string' && typeof result !== 'function' && Boolean(result)
}
