// Repeats the search's handler executions and property evaluations, for all parts of the audit.

import { equal } from '../../../simulator/data/equal.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { CheckedModel } from '../states/checked-model.ts'
import { type Draw, isChoice } from '../states/nodes/draws.ts'
import type { LocalStates } from '../states/nodes/local-states.ts'
import type { StepOutcome } from '../states/nodes/node-runner.ts'
import type { Call, CallLog } from './calls.ts'
import { adoptLog } from './log-orders.ts'

/** Whether an outcome equals that of a transition. Records its layouts as a side effect. */
export function isSameOutcome(
  local: LocalStates,
  transition: number,
  { next, sent, effects, violations }: StepOutcome,
): boolean {
  const expected = local.transitionEffects[transition]!
  const listPropertyNames = (all: StepOutcome['violations']) => all.map(({ property }) => property)
  const listCounts = (draws: readonly Draw[]) => draws.filter(isChoice).map(({ count }) => count)
  const envelopes = sent.map((envelope) => local.envelopes.intern(envelope))
  const expectedNext = local.transitions.next(transition)
  return (
    local.locals.intern(adoptLog(local, next, local.locals.values[expectedNext]!)) ===
      expectedNext &&
    local.internHistorySteps(next.node, effects.history) ===
      local.transitions.history(transition) &&
    equal(
      local.envelopes.sortForDelivery(envelopes),
      local.envelopes.sortForDelivery(expected.sent),
    ) &&
    !local.rules.targets?.some(
      ({ name }) => effects.notes.includes(name) !== expected.notes.includes(name),
    ) &&
    (!local.rules.observesPostponement ||
      equal(effects.settings.toSorted(), expected.settings.toSorted())) &&
    equal(listPropertyNames(violations), listPropertyNames(expected.violations)) &&
    equal(listCounts(effects.draws), listCounts(expected.draws))
  )
}

export function findInvalidCall(
  model: CheckedModel,
  isValid: (call: Call) => boolean,
): string | null {
  const isValidLog = (log: CallLog) => {
    for (const call of log.calls()) {
      model.system.local.heartbeat()
      if (!isValid(call)) return false
    }
    return true
  }
  const log = model.callLogs.find((candidate) => !passes(() => isValidLog(candidate)))
  return log === undefined ? null : `'${log.name}'`
}

/**
 * A check fails if user code throws in it, since it did not throw in the search. If the arguments
 * are reachable, the search without the reduction raises the error again.
 */
export function passes(check: () => boolean): boolean {
  try {
    return check()
  } catch (error) {
    if (error instanceof UsageError) return false
    throw error
  }
}
