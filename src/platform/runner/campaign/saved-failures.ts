import type { Failure } from '../../../search/campaign/batch.ts'
import { formatRunSubject } from '../../../search/runs/run-name.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { identifyFailure } from '../../../simulator/simulation/properties/failure-identity.ts'
import { isStillFailing } from '../../corpus/checked-failure.ts'
import { findOtherRegion } from '../../corpus/region/region.ts'
import { isTentative } from '../../corpus/replay-selected.ts'
import {
  createInconclusiveOutcome,
  isUnexpectedFailure,
  type SavedOutcome,
} from '../../corpus/saved-outcome.ts'
import type { LoadedScenario } from '../loader/scenario-loader.ts'
import { runWithFreshState } from '../threads/thread-task.ts'
import type { CorpusEntry, CorpusTask } from '../workers/corpus-worker.ts'
import type { FailureSaver } from './failure-saver.ts'
import type { ScenarioOutcome } from './parallel-campaign.ts'

/**
 * Replays a scenario's saved failures. A tentative one has an outcome only if it fails.
 * @param stall The watchdog timeout in ms.
 */
export async function replayInThreads(
  { file }: LoadedScenario,
  saved: readonly CorpusEntry[],
  stall: number,
  checksAllProperties = false,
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
        { file, saved: remaining, checksAllProperties },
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
  return outcomes.filter((it, index) => !isTentative(saved[index]!) || isUnexpectedFailure(it))
}

/** Adds the diagnostics of the scenario's saved failures. */
export function addReplayNotes(
  outcome: ScenarioOutcome,
  replayed: readonly SavedOutcome[],
): ScenarioOutcome {
  const { file, batch } = outcome
  const found = replayed
    .filter(({ scenario }) => scenario === file.name)
    .flatMap(({ diagnostics = [] }) => diagnostics)
  if (found.length === 0) return outcome
  return { ...outcome, batch: { ...batch, diagnostics: [...(batch.diagnostics ?? []), ...found] } }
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

interface SaveOptions {
  readonly saver: FailureSaver
  readonly folder: string
  readonly replayed: readonly SavedOutcome[]
  /** See `FailureSaver.prepare`. */
  readonly needsNewThread: boolean
}

/** The file of a failure, or else why it has none. A failure that is known has neither. */
export interface SaveResult {
  readonly path?: string
  readonly isNew?: boolean
  readonly problem?: string
}

/** Saves a failure unless a saved one already reproduces it. */
export async function saveIfNew(
  loaded: LoadedScenario,
  failure: Failure,
  { saver, folder, replayed, needsNewThread }: SaveOptions,
): Promise<SaveResult> {
  const { name } = loaded.file
  if (isKnown(replayed, name, failure)) return {}
  // A failure has its own plan (the run's inputs) only if no seed reproduces it.
  const { seed, property, plan } = failure
  const found = { seed, property, ...(plan && { plan }) }
  try {
    const record = await saver.prepare(loaded, { found }, needsNewThread)
    return saver.save(loaded, record, folder)
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    return { problem: `${formatRunSubject(seed)} of ${name} is not saved: ${error.message}` }
  }
}
