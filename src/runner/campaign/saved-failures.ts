import { type SavedFailure, saveFailure } from '../../corpus/corpus.ts'
import { createFailureSource } from '../../corpus/host.ts'
import { findOtherRegion } from '../../corpus/region/region.ts'
import {
  createInconclusiveOutcome,
  isStillFailing,
  type SavedOutcome,
} from '../../corpus/replay-saved.ts'
import { formatCommand } from '../../corpus/shell-command.ts'
import { describeSkippedFault } from '../../corpus/skipped-fault.ts'
import { describeStaleFailure } from '../../corpus/stale-failure.ts'
import { type Failure, firstFailures } from '../../explore/batch.ts'
import { addSchedule } from '../../explore/regression/record-schedule.ts'
import { createFailureRecord } from '../../explore/replay/create-failure-record.ts'
import { formatRunSubject } from '../../explore/run-name.ts'
import { equal } from '../../simulator/data/equal.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { identifyFailure } from '../../simulator/simulation/properties/failure-identity.ts'
import { planOf } from '../../simulator/simulation/scenario/plan.ts'
import type { LoadedScenario } from '../loader/scenario-loader.ts'
import { runWithFreshState } from '../threads/thread-task.ts'
import type { CorpusTask } from '../workers/corpus-worker.ts'
import type { ScenarioOutcome } from './parallel-campaign.ts'

/** Replays a scenario's saved failures. `stall` is the watchdog timeout in ms. */
export async function replaySavedFailures(
  { file }: LoadedScenario,
  saved: readonly SavedFailure[],
  stall: number,
): Promise<SavedOutcome[]> {
  const outcomes: SavedOutcome[] = []
  // A thread has one region.
  const regions = saved.map(({ failure }) => findOtherRegion(failure))
  while (outcomes.length < saved.length) {
    const region = regions[outcomes.length]
    const end = regions.findIndex((it, index) => index > outcomes.length && !equal(it, region))
    const remaining = saved.slice(outcomes.length, end < 0 ? undefined : end)
    const completed: SavedOutcome[] = []
    // A task that is repeated on the main thread reports its first outcomes again.
    const onProgress = (outcome: SavedOutcome) => {
      completed[remaining.findIndex(({ path }) => path === outcome.path)] = outcome
    }
    try {
      const results = await runWithFreshState<CorpusTask, SavedOutcome, SavedOutcome[]>(
        'corpus-worker',
        { file, saved: remaining },
        { stall, onProgress, region },
      )
      outcomes.push(...results)
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      // The replay after the completed ones did not finish. Mark it undecided and continue with the
      // rest.
      outcomes.push(
        ...completed,
        createInconclusiveOutcome(remaining[completed.length]!, 'undecided', error),
      )
    }
  }
  return outcomes
}

/** Adds a diagnostic for each of the scenario's saved failures that is stale or skips a fault. */
export function addStaleFailures(
  outcome: ScenarioOutcome,
  replayed: readonly SavedOutcome[],
): ScenarioOutcome {
  const { file, batch } = outcome
  const found = replayed
    .filter(({ scenario }) => scenario === file.name)
    .flatMap(({ path, stale, skipped }) => {
      if (skipped) return describeSkippedFault(path, skipped)
      return stale ? describeStaleFailure(path, stale) : []
    })
  if (found.length === 0) return outcome
  return { ...outcome, batch: { ...batch, diagnostics: [...(batch.diagnostics ?? []), ...found] } }
}

/**
 * Saves the first failing seed of each unexpected violation, unless a saved failure already
 * reproduces it. Returns the lines to print.
 */
export function saveFailures(
  outcome: ScenarioOutcome,
  replayed: readonly SavedOutcome[],
  folder: string,
): string[] {
  return firstFailures(outcome.batch).flatMap((failure) =>
    saveIfNew(outcome, failure, replayed, folder),
  )
}

/** Returns true if a saved failure already reproduces this failure. */
export function isKnown(
  replayed: readonly SavedOutcome[],
  scenario: string,
  failure: Failure,
): boolean {
  return replayed.some(
    (entry) =>
      entry.scenario === scenario &&
      identifyFailure(entry) === identifyFailure(failure) &&
      isStillFailing(entry),
  )
}

/** Saves a failure unless a saved one already reproduces it. Returns the lines to print. */
export function saveIfNew(
  { file, scenario }: LoadedScenario,
  found: Failure,
  replayed: readonly SavedOutcome[],
  folder: string,
): string[] {
  if (isKnown(replayed, file.name, found)) return []
  // A failure has its own plan (the run's inputs) only if no seed reproduces it.
  const { seed, property, plan } = found
  const origin = createFailureSource(file.name)
  try {
    const failure = createFailureRecord(scenario, plan ?? planOf(scenario, seed), property, origin)
    const { path, isNew } = saveFailure(folder, addSchedule(scenario, failure))
    const commands = plan
      ? ['replay', 'explain'].map((name) => `  ${formatCommand(name, path)}`)
      : []
    return isNew
      ? ['', `Saved as ${path}, to be replayed first from now on.`, ...commands]
      : commands
  } catch (error) {
    // The seed failed in a worker but passes here, so the scenario is nondeterministic.
    if (!(error instanceof UsageError)) throw error
    return [`${formatRunSubject(seed)} of ${file.name} is not saved: ${error.message}`]
  }
}
