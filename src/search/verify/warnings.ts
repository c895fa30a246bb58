// What a search's properties record about their own checks, in the thread that runs them.

import type { DiagnosticCode } from '../../simulator/kernel/diagnostic-codes.ts'
import { createNotExercised, type Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import { markMisspeltHandlers } from '../../simulator/node/unhandled-message.ts'
import { listOriginals } from '../../simulator/properties/parts/part-properties.ts'
import type { Property } from '../../simulator/properties/property.ts'
import {
  describeIdleProperties,
  type IdleCause,
} from '../../simulator/simulation/properties/idle-properties.ts'
import {
  describeIdleCallback,
  formatCallbackKey,
} from '../../simulator/simulation/recording/callback-uses.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectCheckedVariant } from './requirements.ts'
import type { TransitionSystem } from './states/transition-system.ts'
import { listUnansweredCalls } from './unanswered-calls.ts'
import { describeIdleSearch, joinUnusedHandlers, listUnusedInShard } from './unused-handlers.ts'

/** Forgets what earlier searches and runs have recorded. */
export function resetWarnings(scenario: Scenario): void {
  const { holds } = selectCheckedVariant(scenario)
  for (const { rule, watchedView } of listWithOriginals(holds)) {
    delete watchedView?.hasValue
    if (rule?.usage) rule.usage.isExercised = false
  }
}

/** Returns a warning for each property that has been checked only vacuously, and each idle bound. */
export function listVacuityWarnings(
  { holds, verify }: Scenario,
  { local, budgets, handlerCoverage }: TransitionSystem,
): Diagnostic[] {
  const { timers, firedTimers } = local
  const { network, drops, crashes, synchronous, mayFire } = verify!
  const timerNames = new Set(
    synchronous ? timers.values.map((_, timer) => timers.getName(timer)) : [],
  )
  const warnings = listUnansweredCalls(local)
  for (const { name, rule, watchedView } of listWithOriginals(holds))
    if (watchedView?.hasValue === false)
      warnings.push(describeIdleCallback(formatCallbackKey('view', name)))
    else if (rule?.usage?.isExercised === false)
      warnings.push(createNotExercised(name, `'${name}'`))
  for (const name of timerNames)
    if (!firedTimers.has(name) && mayFire?.includes(name) !== false)
      warnings.push(
        createNotExercised(
          `${name}/timer`,
          `the timer '${name}' (if synchronous, it waits as long as a shorter one is set)`,
        ),
      )
  warnings.push(...listUnusedInShard(handlerCoverage, local))
  if (network === 'duplicating' && drops === undefined)
    warnings.push(
      createNotExercised('drops', "drops (network: 'duplicating' needs the bound drops)"),
    )
  if (crashes && !budgets.crashable.includes(true))
    warnings.push(
      createNotExercised('crashes', 'crashes (clients crash only if mayCrash lists them)'),
    )
  return warnings
}

/**
 * Applies the rules of campaigns to a search that has found no failure.
 * @param warnings Those of `listVacuityWarnings` that all shards have in common.
 * @param emitted What handlers and properties emitted.
 */
export function judgeVacuity(
  scenario: Scenario,
  warnings: readonly Diagnostic[],
  emitted: readonly Diagnostic[],
  {
    isComplete,
    hasOtherCheck,
    depth,
  }: { isComplete: boolean; hasOtherCheck: boolean; depth: number },
): Diagnostic[] {
  const variant = selectCheckedVariant(scenario)
  const listSubjects = (code: DiagnosticCode) =>
    warnings.filter((warning) => warning.code === code).map(({ subject }) => subject)
  const subjects = listSubjects('not-exercised')
  const idle = new Map<string, IdleCause>()
  for (const { name } of variant.holds)
    if (subjects.includes(`${name}/view`)) idle.set(name, 'empty-view')
    else if (subjects.includes(name)) idle.set(name, 'unexercised')
  // An ignored message was delivered, and has its own diagnostic.
  const hasIgnoredMessage = emitted.some(({ code }) => code === 'unhandled-message')
  return [
    ...joinUnusedHandlers(warnings, isComplete),
    ...describeIdleProperties(variant.holds, { idle, hasOtherCheck, where: 'the search' }),
    ...(!hasOtherCheck && !hasIgnoredMessage
      ? describeIdleSearch(variant, listSubjects('never-ran'), depth)
      : []),
    ...markMisspeltHandlers(emitted, variant, listSubjects('never-ran')),
  ]
}

/** A property that reads parts records its own usage, apart from that of its original. */
function listWithOriginals(holds: readonly Property[]): Property[] {
  return [...holds.flatMap(listOriginals), ...holds]
}
