// The result of a replay as plain data, which passes between threads and is printed as JSON.

import type { ReplayOutcome } from '../../failures/replay/replay.ts'
import { noteRun } from '../../failures/replay/run-credentials.ts'
import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import type { UsageError } from '../../simulator/kernel/errors.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { isExpectedIn } from '../../simulator/simulation/scenario/swarm.ts'
import { isStillFailing } from './checked-failure.ts'
import type { SavedFailure } from './corpus.ts'
import { describeUndecidedReplay } from './replay-saved.ts'
import type { ReplayedFailure } from './replay-selected.ts'

/** The result of replaying a saved failure against the current code. */
export interface SavedOutcome {
  readonly path: string
  /** The scenario's name. */
  readonly scenario: string
  readonly property: string
  /** The property that the file names, if another one is violated in its place. */
  readonly savedProperty?: string
  /**
   * `reproduced`: it fails with the saved trace. `drifted`: it fails with a different trace.
   * `unfit`: its saved inputs no longer match the scenario. `undecided` also covers a
   * scenario that fails to load, a refused mistake in its code and a handler that never returns.
   */
  readonly outcome: ReplayOutcome | 'unfit'
  /** The violation message, or the reason why the replay was inconclusive. */
  readonly message: string | null
  /** If the replay throws, the error's type and source location. */
  readonly origin?: string
  /**
   * Names a fault that the scenario does not allow, or says which run fails, unless both plans do.
   * If none does, it names the step at which the failure ends.
   */
  readonly note?: string
  /** If it passes without reaching the saved situation, a clause that says what is missing. */
  readonly stale?: string
  /** If it passes without a fault that the scenario cannot have, a clause that says why not. */
  readonly skipped?: string
  /** Set if no handler throws, but the failure is that of an `assert` function. */
  readonly needsTest?: true
  /** If it passes, a property that its plan violates all the same. Only `corpus prune` looks. */
  readonly otherViolation?: string
  /** For a failure that names another scenario, the file of the one in which it fails. */
  readonly scenarioFile?: string
  /** True if the scenario expects this property to be violated. */
  readonly isExpected: boolean
  readonly diagnostics?: readonly Diagnostic[]
}

export function summarizeReplay(
  scenario: Scenario,
  replayed: ReplayedFailure<SavedFailure>,
): SavedOutcome {
  const { selected, status } = replayed
  if (status === 'foreign')
    return createInconclusiveOutcome(selected, 'unfit', { message: 'It names another scenario.' })
  if (status !== 'replayed')
    return createInconclusiveOutcome(
      selected,
      status === 'unfit' ? status : 'undecided',
      replayed.error,
    )
  const { path, failure } = selected
  const { property: checked, note, stale, skipped, diagnostics } = replayed
  const { outcome, run } = replayed.result
  const violation = run.violations.find((it) => it.property === checked)
  const property = violation?.property ?? failure.property
  if (violation) noteRun(scenario, run)
  const origin = violation?.origin
  return {
    path,
    scenario: failure.scenario,
    property,
    ...(property !== failure.property && { savedProperty: failure.property }),
    outcome,
    message: outcome === 'undecided' ? describeUndecidedReplay(run) : (violation?.message ?? null),
    ...(origin !== undefined && { origin }),
    ...(note !== null && { note }),
    ...(stale !== undefined && { stale }),
    ...(skipped !== undefined && { skipped }),
    ...(failure.failsAssertion && outcome === 'passes' && { needsTest: true }),
    ...(diagnostics.length > 0 && { diagnostics }),
    isExpected: isExpectedIn(scenario, failure.plan, property),
  }
}

/** Returns the outcome of a saved failure that could not be run. */
export function createInconclusiveOutcome(
  { path, failure: { scenario, property } }: SavedFailure,
  outcome: 'unfit' | 'undecided',
  { message }: Pick<UsageError, 'message'>,
): SavedOutcome {
  return { path, scenario, property, outcome, message, isExpected: false }
}

export function isInconclusive({ outcome }: SavedOutcome): boolean {
  return outcome === 'unfit' || outcome === 'undecided'
}

/** Returns true if a violation that the scenario does not expect still occurs. */
export function isUnexpectedFailure(saved: SavedOutcome): boolean {
  return isStillFailing(saved) && !saved.isExpected
}

/** Returns true if a fixed failure passes, or an expected violation still occurs. */
export function hasExpectedOutcome(saved: SavedOutcome): boolean {
  return !isInconclusive(saved) && (saved.outcome === 'passes') !== saved.isExpected
}
