// What a search's properties record about their own checks, in the thread that runs them.

import { resetAssumptions } from '../simulator/checkers/assumption-warnings.ts'
import { listOriginals } from '../simulator/checkers/parts/part-properties.ts'
import type { Property } from '../simulator/checkers/property.ts'
import type { Scenario } from '../simulator/simulation/scenario/scenario.ts'
import { selectCheckedVariant } from './requirements.ts'
import type { TransitionSystem } from './states/transition-system.ts'

/** Forgets what earlier searches and runs have recorded. */
export function resetWarnings(scenario: Scenario): void {
  const { holds } = selectCheckedVariant(scenario)
  resetAssumptions(holds)
  for (const { rule, watchedView } of listWithOriginals(holds)) {
    delete watchedView?.hasValue
    if (rule?.usage) rule.usage.isExercised = false
  }
}

/** Returns a warning for each property that has been checked only vacuously, and each idle bound. */
export function listVacuityWarnings(
  { holds, verify }: Scenario,
  { local, budgets }: TransitionSystem,
): string[] {
  const { timers, firedTimers } = local
  const { network, drops, crashes, synchronous, mayFire } = verify!
  const timerNames = new Set(
    synchronous ? timers.values.map((_, timer) => timers.getName(timer)) : [],
  )
  const warnings = listWithOriginals(holds)
    .flatMap(({ name, rule, watchedView, predicates }) =>
      watchedView?.hasValue === false
        ? `not exercised: the view of '${name}' (always undefined or empty)`
        : rule?.usage?.isExercised === false
          ? `not exercised: '${name}'`
          : rule?.type === 'outputs' && /\b(invoked|returned)At\b/.test(`${predicates}`)
            ? `not exercised: the times in '${name}' (verify has none; compare invoked and returned)`
            : [],
    )
    .concat(
      [...timerNames]
        .filter((name) => !firedTimers.has(name) && mayFire?.includes(name) !== false)
        .map(
          (name) =>
            `not exercised: the timer '${name}' (if synchronous, it waits as long as a shorter one is set)`,
        ),
      network === 'duplicating' && drops === undefined
        ? "not exercised: drops (network: 'duplicating' needs the bound drops)"
        : [],
      crashes && !budgets.crashable.includes(true)
        ? 'not exercised: crashes (clients crash only if mayCrash lists them)'
        : [],
    )
  return [...new Set(warnings)]
}

/** A property that reads parts records its own usage, apart from that of its original. */
function listWithOriginals(holds: readonly Property[]): Property[] {
  return [...holds.flatMap(listOriginals), ...holds]
}
