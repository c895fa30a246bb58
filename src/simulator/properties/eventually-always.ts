import { formatTime, type Micros } from '../kernel/time.ts'
import type { NodeKind } from '../node/context.ts'
import { refuseExtraArgument } from '../options/extra-arguments.ts'
import { validateProperty } from './arguments.ts'
import { DeferredViolations } from './deferred-violations.ts'
import { checkEventuallyOptions, type EventuallyOptions } from './eventually.ts'
import {
  createEvaluator,
  type Evaluation,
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
  type Monitor,
  type NodeView,
  type Property,
  toViolationMessage,
  undecided,
} from './property.ts'

/**
 * A liveness property: the predicate becomes true and stays true (◇□ in temporal logic). In a run
 * it must hold at the end; with the option `within` (µs), in every state from that long after
 * `healAt` (the time at which all faults end) to the end. So the workload has to stop early enough
 * for the system to settle.
 *
 * @example
 * eventuallyAlways('replicas converge', replica, allEqual(({ value }) => value))
 */
export function eventuallyAlways<State>(
  name: string,
  kind: NodeKind<State>,
  predicate: (states: KindStates<State>, nodes: readonly ClockedNodeView<State>[]) => CheckResult,
  options?: EventuallyOptions,
): Property
export function eventuallyAlways<Kind extends NodeKind<unknown>>(
  name: string,
  kind: Kind,
  predicate: UnionPredicate<Kind, CheckResult>,
  options?: EventuallyOptions,
): Property
export function eventuallyAlways<K extends KindRecord>(
  name: string,
  kinds: K,
  predicate: (states: StatesByKind<K>, nodes: NodeViewsOf<K>) => CheckResult,
  options?: EventuallyOptions,
): Property
export function eventuallyAlways(
  name: string,
  kinds: Kinds,
  predicate: (states: never, nodes: never) => CheckResult,
  options: EventuallyOptions = {},
): Property {
  refuseExtraArgument('eventuallyAlways', 4, arguments)
  const fields = validateProperty('eventuallyAlways', name, kinds, { predicate })
  const { within } = checkEventuallyOptions(options, `eventuallyAlways('${name}')`)
  return {
    ...fields,
    type: 'eventually',
    // The model checker's form of the property. `mustStay` requires it to remain true, and `begin`
    // binds the predicate to the nodes.
    rule: {
      type: 'state',
      mustStay: true,
      begin: (nodes) => createEvaluator(kinds, predicate, nodes),
    },
    monitor: (nodes) => {
      const createEvaluation = () => prepareEvaluation(kinds, predicate, nodes)
      return within === undefined
        ? monitorEnd(createEvaluation)
        : monitorDeadline(createEvaluation, within)
    },
  }
}

/** Without a deadline only the final state matters, so the predicate is evaluated once. */
function monitorEnd(createEvaluation: () => Evaluation): Monitor {
  let isHealed = false
  let hasChanged = false
  return {
    started() {
      hasChanged = false
    },
    changed() {
      hasChanged = true
      return null
    },
    // Requests `changed` calls only until the first one.
    isAttentive: () => !hasChanged,
    // Called once, when faults end.
    healed() {
      isHealed = true
      return null
    },
    ended({ at }) {
      if (!isHealed) return undecided
      // `answer` evaluates the predicate.
      const failureReason = toViolationMessage(createEvaluation().answer(null))
      return failureReason === null
        ? null
        : addReason(`the goal is not met when the run ends (${formatTime(at)})`, failureReason)
    },
    // The number of checks that could have failed: none unless some node changed.
    exercised: () => (hasChanged ? 1 : 0),
  }
}

/** Checks every state from `timeLimit` µs after faults end. */
function monitorDeadline(createEvaluation: () => Evaluation, timeLimit: Micros): Monitor {
  let evaluation: Evaluation | null = null
  /** The time from which the predicate must hold; `null` before faults stop at `healAt`. */
  let deadline: Micros | null = null
  let hasChanged = false
  let checkCount = 0
  let failureReason: string | null = null
  const deferred = new DeferredViolations()

  const findFailure = (changed: NodeView | null) => {
    evaluation ??= createEvaluation()
    return toViolationMessage(evaluation.answer(changed))
  }
  const evaluate = (changed: NodeView | null) => {
    const earlier = deferred.take(changed)
    failureReason = findFailure(changed) ?? earlier
    if (hasChanged) checkCount++
  }
  const describeFailure = (at: Micros) =>
    failureReason === null
      ? null
      : addReason(
          `false at ${formatTime(at)}, but must hold from ${formatTime(deadline!)} on`,
          failureReason,
        )
  const changed = (node: NodeView | null, now: Micros) => {
    hasChanged = true
    if (deadline === null) return null
    // The state before this change lasted through the deadline.
    if (now > deadline && failureReason !== null) return describeFailure(deadline)
    evaluate(node)
    return now > deadline ? describeFailure(now) : null
  }
  return {
    started() {
      hasChanged = false
    },
    changed,
    missed(node, now) {
      deferred.take(node)
      if (now === undefined || deadline === null || now <= deadline) evaluation?.missed?.(node)
      else deferred.add(node, findFailure(node))
    },
    /** On a membership change; `isThere` is true for a joining node and false for one that left. */
    regrouped(node, now) {
      deferred.take(node)
      evaluation = null
      return node.isThere ? null : changed(null, now)
    },
    isAttentive: () => deadline !== null || !hasChanged,
    healed(now) {
      deadline = now + timeLimit
      evaluate(null)
      return null
    },
    ended: ({ at }) => (deadline === null || at < deadline ? undecided : describeFailure(deadline)),
    exercised: () => checkCount,
  }
}

function addReason(text: string, failureReason: string): string {
  return failureReason === '' ? text : `${text}: ${failureReason}`
}
