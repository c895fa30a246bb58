import { replayWithOriginal } from '../explore/replay/original-plan.ts'
import { type ReplayOutcome, replayWithAllProperties } from '../explore/replay/replay.ts'
import { UsageError } from '../simulator/kernel/errors.ts'
import type { Violation } from '../simulator/simulation/properties/violation.ts'
import { expectsViolation, type Scenario } from '../simulator/simulation/scenario/scenario.ts'
import type { SimulationOptions } from '../simulator/simulation/simulation.ts'
import type { SavedFailure } from './corpus.ts'

/** The result of replaying a saved failure against the current code. */
export interface SavedOutcome {
  readonly path: string
  /** The scenario's name. */
  readonly scenario: string
  readonly property: string
  /**
   * `reproduced`: it fails with the saved trace. `drifted`: it fails with a different trace.
   * `unfit`: its saved inputs or property no longer matches the scenario. `undecided` also covers a
   * scenario that fails to load and a handler that never returns.
   */
  readonly outcome: ReplayOutcome | 'unfit'
  /** The violation message, or the reason why the replay was inconclusive. */
  readonly message: string | null
  /** If the replay throws, the error's type and source location. */
  readonly origin?: string
  /** Says that only one of the shrunk plan and the original still fails. */
  readonly note?: string
  /** True if the scenario expects this property to be violated. */
  readonly declared: boolean
}

/** Replays a saved failure. */
export function replaySaved(
  scenario: Scenario,
  { path, failure }: SavedFailure,
  options: SimulationOptions = {},
): SavedOutcome {
  const { property, scenario: name } = failure
  const common = { path, scenario: name, property }
  const declared = expectsViolation(scenario, property)
  try {
    const { result, note } = replayWithOriginal(
      failure,
      (record) => replayWithAllProperties(scenario, record, options),
      isStillFailing,
      ({ run }) => run.violations.length > 0,
    )
    const { outcome, run } = result
    const message =
      run.violations.map((violation) => describeViolation(violation, property))[0] ?? null
    const origin = run.violations.find((violation) => violation.property === property)?.origin
    const details = { ...(origin !== undefined && { origin }), ...(note !== null && { note }) }
    return { ...common, outcome, message, ...details, declared }
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    return { ...common, outcome: 'unfit', message: error.message, declared }
  }
}

/** Returns the outcome of a saved failure that could not be run. */
export function createInconclusiveOutcome(
  { path, failure: { scenario, property } }: SavedFailure,
  outcome: 'unfit' | 'undecided',
  { message }: UsageError,
): SavedOutcome {
  return { path, scenario, property, outcome, message, declared: false }
}

export function isInconclusive({ outcome }: SavedOutcome): boolean {
  return outcome === 'unfit' || outcome === 'undecided'
}

function describeViolation({ property, message }: Violation, savedProperty: string): string {
  return property === savedProperty
    ? message
    : `the run ends in another violation, ${property}: ${message}`
}

export function isStillFailing({ outcome }: Pick<SavedOutcome, 'outcome'>): boolean {
  return outcome === 'reproduced' || outcome === 'drifted'
}

/** Returns true if a fixed failure passes, or an expected violation still occurs. */
export function hasExpectedOutcome(saved: SavedOutcome): boolean {
  return !isInconclusive(saved) && (saved.outcome === 'passes') !== saved.declared
}
