import { mapValues } from '../data/collections.ts'
import { identical } from '../data/equal.ts'
import { type Fields, isFlatRecord, isObject } from '../data/kind.ts'
import { RetainedValue } from '../data/retained-value.ts'
import type { NodeKind } from '../node/context.ts'
import { refuseExtraArgument } from '../options/extra-arguments.ts'
import { alwaysGlobalStep } from './always-global-step.ts'
import { validateProperty, watchView } from './arguments.ts'
import { HiddenStateGuard } from './guards/hidden-state-guard.ts'
import { isKind, type KindRecord, type Kinds, type StatesByKind } from './predicate.ts'
import {
  type CheckResult,
  type ClockedNodeView,
  filterByKind,
  type NodeView,
  type Property,
  type Rule,
  requireAnswer,
  toViolationMessage,
} from './property.ts'

/**
 * A safety property of one node's state transitions. A crash counts as a transition. A node that is
 * removed and added again starts afresh, even with its disk.
 *
 * `view` selects what to compare, and is copied, so compare objects by value. The predicate returns
 * a `CheckResult`: `true`, `false` or a message that describes the violation.
 *
 * Given a record of kinds, as for `always`, `view` receives the states of all their nodes, and must
 * return plain data. The predicate then checks each step of the whole system, as in a refinement.
 *
 * @throws UsageError during the run if the predicate uses a part of `before` that cannot be copied,
 *   such as an object with private fields, and the run sees that part change in place.
 * @example
 * alwaysStep('terms never decrease', server, ({ term }) => term, (old, next) => next >= old)
 */
export function alwaysStep<K extends KindRecord, View>(
  name: string,
  kinds: K,
  view: (states: StatesByKind<K>) => View,
  predicate: (before: View, after: View, node: ClockedNodeView) => CheckResult,
): Property
export function alwaysStep<State, View>(
  name: string,
  kind: NodeKind<State>,
  view: (state: State) => View,
  predicate: (before: View, after: View, node: ClockedNodeView<State>) => CheckResult,
): Property
export function alwaysStep<View>(
  name: string,
  kind: Kinds,
  userView: (state: never) => View,
  userPredicate: (before: View, after: View, node: ClockedNodeView) => CheckResult,
): Property {
  refuseExtraArgument('alwaysStep', 4, arguments)
  const view = userView as (state: unknown) => View
  validateProperty('alwaysStep', name, kind, { predicate: userPredicate })
  const watchedView = watchView(view)
  const guard = new HiddenStateGuard(name)
  const guardedView = (state: unknown) => guard.inspect(watchedView(state))
  const predicate = (before: View, after: View, node: NodeView) =>
    guard.check(before, (earlier) => userPredicate(earlier, after, node as ClockedNodeView))
  if (!isKind(kind)) return { ...alwaysGlobalStep(name, kind, guardedView, predicate), watchedView }
  const compare: typeof predicate = (before, after, node) =>
    predicate(shareUnchanged(before, after, () => view(node.state)) as View, after, node)
  return {
    ...alwaysStepUncopied(name, kind, guardedView, compare, (value, state) => {
      // A record of primitives that each call creates cannot be part of the state.
      const isSnapshot = !isObject(value) || (isFlatRecord(value) && view(state) !== value)
      return isSnapshot ? value : new RetainedValue(value)
    }),
    watchedView,
  }
}

/**
 * Makes an unchanged flat record of the state, such as a ballot, `===` in both views, if it is the
 * view or one of its fields. A view with deeper or repeated objects is left alone, since replacing
 * one reference would separate it from the others.
 * @param viewAgain What a second view does not share with `after` is not part of the state, and the
 *   predicate may mutate it.
 */
function shareUnchanged(before: unknown, after: unknown, viewAgain: () => unknown): unknown {
  if (
    before === after ||
    !isObject(before) ||
    !isObject(after) ||
    Object.getPrototypeOf(before) !== Object.prototype
  )
    return before
  if (isFlatRecord(before))
    return identical(before, after) && viewAgain() === after ? after : before
  const objects = Object.values(before).filter(isObject)
  if (!objects.every(isFlatRecord) || new Set(objects).size < objects.length) return before
  const share = (value: unknown, key: string) =>
    shareUnchanged(value, (after as Fields)[key], () => (viewAgain() as Fields)[key])
  return { ...before, ...mapValues(before as Fields, share) }
}

/** A faster {@link alwaysStep}, for a view that contains nothing that a handler will mutate. */
export function alwaysStepUncopied<State, View>(
  name: string,
  kind: NodeKind<State>,
  view: (state: State) => View,
  predicate: (before: View, after: View, node: NodeView<State>) => CheckResult,
  retain = (value: View, _state: State): View | RetainedValue<View> => value,
): Property {
  const fields = validateProperty('alwaysStep', name, kind, { view, predicate })
  const check: typeof predicate = (before, after, node) =>
    requireAnswer(predicate(before, after, node), name)
  return {
    ...fields,
    type: 'always',
    // The model checker's form of the property, which receives only nodes of this kind.
    rule: { type: 'step', view, holds: check } as unknown as Rule,
    monitor(nodes) {
      const capture = (state: State) => retain(view(state), state)
      const views = new Map(filterByKind(nodes, kind).map(({ id, state }) => [id, capture(state)]))
      let checkCount = 0
      return {
        changed(changed) {
          const node = changed as NodeView<State>
          const after = view(node.state)
          const retained = views.get(node.id)
          const before = retained instanceof RetainedValue ? retained.read() : retained
          // Before the check, which may consume a view, as by deleting from a Set.
          views.set(node.id, retain(after, node.state))
          checkCount++
          return toViolationMessage(check(before as View, after, node))
        },
        // On a membership change. A node that joins (`isThere`) starts afresh, so it is not
        // compared with its old state.
        regrouped(node) {
          if (node.isThere) views.set(node.id, capture(node.state as State))
          return null
        },
        // The number of checks that could have failed.
        exercised: () => checkCount,
      }
    },
  }
}
