// Replays saved failures in tests. Each has a plan (the run's inputs), and they are kept in a
// folder called the corpus.

import { hasProperty } from '../../failures/replay/adapt-failure.ts'
import type { CheckedFailure } from '../../platform/corpus/checked-failure.ts'
import { formatFailureName } from '../../platform/corpus/named-replay.ts'
import { withRegion } from '../../platform/corpus/region/region.ts'
import type { FailureToReplay } from '../../platform/corpus/replay-notes.ts'
import { createReplayError, replaySavedFailures } from '../../platform/corpus/replay-selected.ts'
import type { FailureOrigin } from '../../platform/runner/reports/ending-text.ts'
import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import {
  contradictsFixedParameters,
  isExpectedIn,
} from '../../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { type SelectedFailure, selectSavedFailures } from './corpus-selection.ts'
import { getPropertyOutcome } from './property-under-test.ts'
import { reportDiagnostics } from './report-diagnostics.ts'
import { describeSavedOrigin } from './report-ending.ts'
import type { ScenarioLocation } from './scenario-file.ts'

/**
 * A saved failure that does not pass: either its run, with where it came from
 * (`found`), or a message that says why it could not be run or decided.
 */
type FailingSavedFailure =
  | (Pick<CheckedFailure, 'region'> & {
      readonly run: Run
      readonly found: FailureOrigin
      readonly selected: SelectedFailure
    })
  | { readonly message: string }

/**
 * Replays the saved failures of the properties that must hold (`scenario.holds`), and those of
 * handlers that threw. Returns the first that does not pass, or `null`. Reports the stale ones.
 * @param corpus the user's `corpus` option
 * @param failsTest whether a run that does not pass should fail the test
 */
export function findFailingSavedFailure(
  scenario: Scenario,
  location: ScenarioLocation,
  corpus: string | false | undefined,
  failsTest: (run: Run) => boolean = () => true,
): FailingSavedFailure | null {
  const { saved, unreadable } = selectSavedFailures(scenario, location, corpus)
  const failures = saved
    .filter((selected) => concernsTest(scenario, selected))
    .map((selected) => ({ ...selected, role: getRole(selected) }))
  const diagnostics: Diagnostic[] = []
  for (const replayed of replaySavedFailures(scenario, failures)) {
    if (replayed.status === 'foreign') continue
    if (replayed.status !== 'replayed') return { message: createReplayError(replayed).message }
    const { selected, region, property } = replayed
    const { failure, isCertain } = selected
    if (isExpectedIn(scenario, failure.plan, property)) continue
    diagnostics.push(...replayed.diagnostics)
    const { run } = replayed.result
    const finding = getPropertyOutcome(run)
    if (finding === 'upheld' || !withRegion(region, () => failsTest(run))) continue
    if (finding === 'undecided')
      return { message: formatUndecided(`The ${formatFailureName(selected)}`) }
    const caveat =
      !isCertain &&
      `It was saved for '${failure.scenario}'. If that is another scenario, pass { corpus: false } or another corpus.`
    const found = describeSavedOrigin(selected, caveat, replayed.note)
    return { ...replayed, run, found, selected }
  }
  if (diagnostics.length > 0) reportDiagnostics(scenario, diagnostics)
  const [broken] = unreadable
  if (broken === undefined) return null
  return {
    message: `The saved failure ${broken.path} cannot be read: ${broken.reason}\nRestore it from version control, or delete it.`,
  }
}

function concernsTest(
  scenario: Scenario,
  { failure, isCertain, isRequested, isOrphaned, declared }: SelectedFailure,
): boolean {
  if (isRequested) return !failure.failsAssertion
  if (contradictsFixedParameters(scenario, failure.plan)) return false
  const hasLostProperty = (isCertain || isOrphaned) && !hasProperty(declared, failure)
  return (
    hasLostProperty || [...scenario.holds, noCrash].some(({ name }) => name === failure.property)
  )
}

function getRole({ isCertain, isRequested, isOrphaned }: SelectedFailure): FailureToReplay['role'] {
  if (isRequested) return 'requested'
  if (isCertain) return 'own'
  return isOrphaned ? 'orphaned' : 'uncertain'
}

export function formatUndecided(subject: string): string {
  return `${subject} could not be decided: nothing was violated, but the run stopped early or a checker ran out of budget.`
}
