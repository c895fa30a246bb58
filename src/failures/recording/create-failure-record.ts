import { listDatabases } from '../../search/fault-model/fault-templates.ts'
import { equal } from '../../simulator/data/equal.ts'
import { prepareReport } from '../../simulator/kernel/report-runs.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Explanation } from '../explain/explain.ts'
import {
  computeSavedPrefixHashes,
  type FailureRecord,
  failureFormat,
} from '../replay/failure-record.ts'
import { getOwnMessage, summarizeMessage } from '../replay/message-summary.ts'
import { noteRun } from '../replay/run-credentials.ts'
import type { RunCache } from '../shrink/run-cache.ts'
import { createRecurrenceError, restrictToProperty } from '../trials/trial-runner.ts'

/** Identifies where a failure was found. */
export interface FailureSource extends Pick<FailureRecord, 'host'> {
  /** The version of lightcone. */
  readonly engine: string
  /** The scenario's name, as `lightcone list` prints it. */
  readonly scenario: string
}

/** A failure's record, and the message that the record omits. */
export interface RecordedFailure {
  readonly record: FailureRecord
  readonly message: string
}

/**
 * Runs a failing plan and returns a record that can be saved or shared. Its `trail` holds hashes of
 * the run's prefixes, which locate the point where a later replay diverges.
 * @throws UsageError if the plan does not violate the property.
 */
export function createFailureRecord(
  scenario: Scenario,
  plan: Plan,
  property: string,
  source: FailureSource,
  cache?: RunCache,
): FailureRecord {
  return recordFailure(scenario, plan, property, source, cache).record
}

/** Like {@link createFailureRecord}, but also returns the violation's message. */
export function recordFailure(
  scenario: Scenario,
  plan: Plan,
  property: string,
  source: FailureSource,
  cache?: RunCache,
): RecordedFailure {
  const repeat = () => simulate(restrictToProperty(scenario, property), { plan, record: true })
  const run = prepareReport(() => cache?.get(plan).run ?? repeat())
  noteRun(scenario, run)
  const { violations, hash, trace } = run
  const violation = violations.find((candidate) => candidate.property === property)
  if (violation === undefined) throw createRecurrenceError(property)
  const trail = computeSavedPrefixHashes(trace!.events)
  const versions = listDatabases(scenario)
  const message = getOwnMessage(violation)
  const record = {
    format: failureFormat,
    ...source,
    property,
    plan,
    hash,
    ...summarizeMessage(message),
    trail,
    ...(versions.length > 0 && { versions }),
  } as const
  return { record, message }
}

/** Creates a failure record from an explanation, with the shrunk plan and the original. */
export function createRecordFromExplanation(
  { violation, plan, original, hash, trail, commands }: Explanation,
  source: FailureSource,
): FailureRecord {
  const record = {
    format: failureFormat,
    ...source,
    property: violation.property,
    plan,
    hash,
    ...summarizeMessage(getOwnMessage(violation)),
    trail,
    ...(commands && { versions: commands.map(({ version }) => version) }),
  } as const
  return equal(original, plan) ? record : { ...record, original }
}
