import { formatTime, type Micros } from '../kernel/time.ts'
import type { NodeKind } from '../node/context.ts'
import * as is from '../options/checks.ts'
import { refuseExtraArgument } from '../options/extra-arguments.ts'
import { validateProperty } from './arguments.ts'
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

export interface EventuallyOptions {
  /**
   * How long after `healAt`, when faults stop, the goal may take to hold, in µs. A run that ends
   * earlier is undecided.
   * @defaultValue until the end of the run
   */
  readonly within?: Micros
}

export const checkEventuallyOptions = is.options<EventuallyOptions>({
  within: is.satisfying<number>(
    'a time in µs, 0 or more, such as seconds(5)',
    (time) => typeof time === 'number' && time >= 0,
  ),
})

/**
 * A liveness property: the predicate must hold at some moment after `healAt` (the time at which all
 * faults end), or at any moment if the scenario has no `healAt`. It may return a string that
 * describes what is still pending.
 *
 * Being true in the initial state does not satisfy it. Such a predicate must either stay true for
 * the whole run, or become true again after it was false.
 *
 * For a goal that must also last, such as convergence, use `eventuallyAlways`.
 *
 * @example
 * eventually('a leader is elected', server, (servers) => servers.some(({ leads }) => leads))
 */
export function eventually<State>(
  name: string,
  kind: NodeKind<State>,
  predicate: (states: KindStates<State>, nodes: readonly ClockedNodeView<State>[]) => CheckResult,
  options?: EventuallyOptions,
): Property
export function eventually<Kind extends NodeKind<unknown>>(
  name: string,
  kind: Kind,
  predicate: UnionPredicate<Kind, CheckResult>,
  options?: EventuallyOptions,
): Property
export function eventually<K extends KindRecord>(
  name: string,
  kinds: K,
  predicate: (states: StatesByKind<K>, nodes: NodeViewsOf<K>) => CheckResult,
  options?: EventuallyOptions,
): Property
export function eventually(
  name: string,
  kinds: Kinds,
  predicate: (states: never, nodes: never) => CheckResult,
  options: EventuallyOptions = {},
): Property {
  refuseExtraArgument('eventually', 4, arguments)
  const fields = validateProperty('eventually', name, kinds, { predicate })
  const { within } = checkEventuallyOptions(options, `eventually('${name}')`)
  return {
    ...fields,
    type: 'eventually',
    rule: { type: 'state', begin: (nodes) => createEvaluator(kinds, predicate, nodes) },
    monitor: (nodes) => createMonitor(() => prepareEvaluation(kinds, predicate, nodes), within),
  }
}

/** @param timeLimit how long the goal may take after faults end, in µs */
function createMonitor(createEvaluation: () => Evaluation, timeLimit: Micros | undefined): Monitor {
  /** `null` while changes are not being tracked. */
  let evaluation: Evaluation | null = null
  let healedAt: Micros | null = null
  /**
   * Whether the goal has held in every state so far. That counts only if it lasts the whole run.
   */
  let holdsSinceStart = false
  let heldAtStart = false
  let hasChanged = false
  /** When a goal that held since the start first failed, if that was after healing. */
  let lostAt: Micros | null = null
  let fulfilled = false
  // The number of checks that could have failed, which `exercised` reports; 0 marks the run as
  // vacuous.
  let checkCount = 0
  let failureReason: string | null = null

  // Evaluates the predicate after a node has changed. Returns why it is false, or `null`.
  const evaluate = (changed: NodeView | null) => {
    evaluation ??= createEvaluation()
    return toViolationMessage(evaluation.answer(changed))
  }
  const holdsIfDefined = (changed: NodeView | null) => {
    try {
      return evaluate(changed) === null
    } catch {
      // A predicate only has to be defined from healing until it is fulfilled.
      return false
    }
  }
  const check = (changed: NodeView | null, now: Micros) => {
    failureReason = evaluate(changed)
    if (hasChanged || !holdsSinceStart) checkCount++
    if (!holdsSinceStart) fulfilled = failureReason === null
    else if (failureReason !== null) {
      holdsSinceStart = false
      lostAt = now
    }
  }
  const getTimeWaited = (now: Micros) => now - (lostAt ?? healedAt!)
  const describeWait = (time: Micros) => {
    const span = formatTime(time)
    const text =
      lostAt !== null
        ? `true at the start, false from ${formatTime(lostAt)} on, and not true again in ${span}`
        : healedAt === 0
          ? `never true in ${span}`
          : `not true in the ${span} after healAt (${formatTime(healedAt!)})`
    return failureReason ? `${text}: ${failureReason}` : text
  }
  // Whether the monitor still needs `changed` calls.
  const isAttentive = () => holdsSinceStart || (healedAt !== null && !fulfilled)
  const changed = (node: NodeView | null, now: Micros) => {
    if (!isAttentive()) return null
    hasChanged = true
    if (healedAt === null) holdsSinceStart = holdsIfDefined(node)
    // The goal was false until this change, so the deadline passed without it.
    else if (!holdsSinceStart && timeLimit !== undefined && getTimeWaited(now) > timeLimit)
      return describeWait(timeLimit)
    else check(node, now)
    return null
  }
  return {
    started() {
      heldAtStart = holdsIfDefined(null)
      holdsSinceStart = heldAtStart
    },
    changed,
    // Records a change that is not checked now, because it is not yet durable.
    missed: (node) => evaluation?.missed?.(node),
    /** On a membership change; `isThere` is true for a joining node and false for one that left. */
    regrouped({ isThere }, now) {
      evaluation = null
      return isThere ? null : changed(null, now)
    },
    isAttentive,
    // Called once, when faults end.
    healed(now) {
      healedAt = now
      evaluation = null
      check(null, now)
      return null
    },
    ended({ at }) {
      if (healedAt === null) return undecided
      if (fulfilled && heldAtStart) {
        // True initially and briefly, but false at the end: the run shows no progress towards the
        // goal.
        evaluation = null
        if (!holdsIfDefined(null)) checkCount = 0
      }
      if (fulfilled || holdsSinceStart) return null
      if (timeLimit === undefined) return describeWait(getTimeWaited(at))
      return getTimeWaited(at) >= timeLimit ? describeWait(timeLimit) : undecided
    },
    exercised: () => checkCount,
  }
}
