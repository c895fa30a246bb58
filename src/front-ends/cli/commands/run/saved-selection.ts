// Decides which saved failures `run` replays for a scenario.

import type { SavedFailure } from '../../../../platform/corpus/corpus.ts'
import { formatTestCommand } from '../../../../platform/corpus/inline-failure.ts'
import { hasFittingPlan } from '../../../../platform/corpus/replay-saved.ts'
import { findUserFile, hasScenarioFile } from '../../../../platform/runner/loader/scenario-files.ts'
import {
  type LoadedScenario,
  loadScenario,
} from '../../../../platform/runner/loader/scenario-loader.ts'
import type { CorpusEntry } from '../../../../platform/runner/workers/corpus-worker.ts'

/**
 * Returns the failures whose scenario may have been renamed, because no file of the user's has its
 * name. A built-in scenario may have that name too.
 */
export function listOrphans(corpus: readonly SavedFailure[]): SavedFailure[] {
  // Inline tests have no scenario file.
  return corpus.filter(
    ({ failure }) =>
      findUserFile(failure.scenario) === undefined && !formatTestCommand(failure, ''),
  )
}

/** Returns a warning for each name that no scenario has. */
export function describeOrphans(orphans: readonly SavedFailure[]): string[] {
  return [...new Set(orphans.map(({ failure }) => failure.scenario))]
    .filter((name) => !hasScenarioFile(name))
    .map(
      (name) =>
        `Warning: the saved failures of '${name}' count only where they still fail, because no such scenario exists. If it was renamed, change "scenario" in their files; otherwise delete them.`,
    )
}

/**
 * Returns a scenario's saved failures and the orphans that fit it, except those found with other
 * values than `--param` sets.
 */
export async function selectSavedFailures(
  corpus: readonly SavedFailure[],
  orphans: readonly SavedFailure[],
  { file: { name, path, parameters }, scenario }: LoadedScenario,
): Promise<CorpusEntry[]> {
  const isOwn = ({ failure }: SavedFailure) => failure.scenario === name
  const isBuiltIn = findUserFile(name) === undefined && hasScenarioFile(name)
  const tentative = (isBuiltIn ? [] : orphans)
    .filter((entry) => !isOwn(entry) && hasFittingPlan(scenario, entry.failure))
    .map((entry) => ({ ...entry, role: 'orphaned' as const }))
  const saved = [
    ...corpus.filter(isOwn).map((entry) => ({ ...entry, role: 'own' as const })),
    ...tentative,
  ]
  if (parameters === undefined) return saved
  const defaults = (await loadScenario({ name, path })).variable?.parameters
  return saved.filter(({ failure }) => {
    const values = { ...defaults, ...failure.plan.parameters }
    return Object.entries(parameters).every(([key, value]) => values[key] === value)
  })
}
