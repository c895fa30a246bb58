import { commandText } from '../../corpus/command-text.ts'
import { type SavedFailure, saveFailure } from '../../corpus/corpus.ts'
import { failsStill, type SavedOutcome, unanswered } from '../../corpus/replay-saved.ts'
import { version } from '../../corpus/version.ts'
import { type Failure, firstFailures } from '../../explore/batch.ts'
import { failureOf } from '../../explore/replay/failure-of.ts'
import { UsageError } from '../../kernel/errors.ts'
import { planOf } from '../../simulation/plan.ts'
import type { LoadedScenario } from '../loader/scenario-loader.ts'
import { soonOrInThread } from '../threads/main-thread.ts'
import type { CorpusTask } from '../workers/corpus-worker.ts'
import type { ScenarioOutcome } from './campaign.ts'

/** Runs the saved failures of a scenario again; `stall` as in `run`, ms of real time. */
export async function replaySavedFailures(
  { file, scenario }: LoadedScenario,
  saved: readonly SavedFailure[],
  stall: number,
): Promise<SavedOutcome[]> {
  const outcomes: SavedOutcome[] = []
  while (outcomes.length < saved.length) {
    const left = saved.slice(outcomes.length)
    const told: SavedOutcome[] = []
    try {
      const answer = await soonOrInThread<CorpusTask, SavedOutcome, readonly SavedOutcome[]>(
        'corpus-worker',
        { file, saved: left },
        { stall, nodes: Object.keys(scenario.nodes), onNote: (outcome) => told.push(outcome) },
      )
      outcomes.push(...answer)
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      // The one after those that are told of never came to its end; the others are run without it.
      outcomes.push(...told, unanswered(left[told.length]!, 'undecided', error))
    }
  }
  return outcomes
}

/**
 * Saves the first failing seed of each violation that no scenario declares, unless one that is saved already shows the
 * same; says where.
 */
export function saveFailures(
  outcomes: readonly ScenarioOutcome[],
  replayed: readonly SavedOutcome[],
  folder: string,
): string[] {
  return outcomes.flatMap((outcome) =>
    firstFailures(outcome.batch).flatMap((failure) => saveIfNew(outcome, failure, replayed, folder)),
  )
}

/** Whether a failure that is saved already shows that this property does not hold. */
export function isKnown(replayed: readonly SavedOutcome[], scenario: string, property: string): boolean {
  return replayed.some((one) => one.scenario === scenario && one.property === property && failsStill(one))
}

/** Saves one failure, unless it is known; says where. */
export function saveIfNew(
  { file, scenario }: LoadedScenario,
  { seed, property, plan }: Failure,
  replayed: readonly SavedOutcome[],
  folder: string,
): string[] {
  if (isKnown(replayed, file.name, property)) return []
  const names = { engine: version, scenario: file.name }
  try {
    const failure = failureOf(scenario, plan ?? planOf(scenario, seed), property, names)
    const { path, isNew } = saveFailure(folder, failure)
    const commands = plan ? ['replay', 'explain'].map((name) => `  ${commandText(name, path)}`) : []
    return isNew ? ['', `Saved as ${path}, to be replayed first from now on.`, ...commands] : commands
  } catch (error) {
    // It failed in a worker and does not here: the scenario is no function of its seed.
    if (!(error instanceof UsageError)) throw error
    return [`Seed ${seed} of ${file.name} is not saved: ${error.message}`]
  }
}
