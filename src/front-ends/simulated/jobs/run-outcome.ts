// The outcome of a run that was executed before its turn, and its encoding for another process.

import { isDeepStrictEqual } from 'node:util'
import { deserialize, serialize } from 'node:v8'
import { constants, deflateRawSync, inflateRawSync } from 'node:zlib'
import type { RunChecks } from '../../../real-code/inline/checks/run-checks.ts'
import { mapValues } from '../../../simulator/data/collections.ts'
import type { Diagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { Series } from '../../../simulator/metrics/series.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import type { ReachedChecks } from '../checks/assertion-coverage.ts'
import type { RunIdentity } from '../checks/determinism-check.ts'
import type { RunObservations } from '../checks/test-observations.ts'

/** A passing run, with all that it adds to the coverage and the diagnostics of its test. */
export interface PassingRun {
  readonly run: Run
  readonly checks: RunChecks
  readonly observations: RunObservations
  readonly reached: ReachedChecks
  readonly handlers: readonly string[]
  readonly diagnostics: readonly Diagnostic[]
}

export interface RunOutcome {
  /** Absent if the run was refused, or depends on the machine. */
  readonly identity?: RunIdentity
  /** If this is absent, the first process executes the run again in its turn. */
  readonly passing?: PassingRun
}

/** Compressed, because the rest of a message that fills the pipe waits for both processes' runs. */
export function encodeOutcome(outcome: RunOutcome): Uint8Array {
  const { passing: _, ...withoutRun } = outcome
  const bytes = serializeExactly(outcome) ?? serialize(withoutRun)
  return deflateRawSync(bytes, { level: constants.Z_BEST_SPEED })
}

export function decodeOutcome(bytes: Uint8Array): RunOutcome {
  const outcome: RunOutcome = deserialize(inflateRawSync(bytes))
  const { passing } = outcome
  if (passing === undefined) return outcome
  const measures = mapValues(
    passing.run.measures,
    (series) => new Series(series, series.times, series.values, series.places),
  )
  return { ...outcome, passing: { ...passing, run: { ...passing.run, measures } } }
}

/** Returns `null` if the user's values include functions, or would lose their classes. */
function serializeExactly(outcome: RunOutcome): Uint8Array | null {
  const values = [outcome.passing?.run.states, outcome.passing?.run.history]
  try {
    return isDeepStrictEqual(deserialize(serialize(values)), values) ? serialize(outcome) : null
  } catch {
    return null
  }
}
