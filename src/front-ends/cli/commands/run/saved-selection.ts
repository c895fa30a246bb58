// Decides which saved failures `run` replays for a scenario.

import { realpathSync } from 'node:fs'
import { dirname } from 'node:path'
import {
  type Corpus,
  readCorpus,
  type SavedFailure,
  type UnreadableFile,
} from '../../../../platform/corpus/corpus.ts'
import { listCorpora, listProjectRoots } from '../../../../platform/corpus/corpus-folders.ts'
import { formatTestCommand } from '../../../../platform/corpus/inline-failure.ts'
import {
  defaultCorpusFolder,
  findScenarioFile,
  formatPath,
  projectFolder,
} from '../../../../platform/corpus/project.ts'
import { hasFittingPlan } from '../../../../platform/corpus/replay-saved.ts'
import { findUserFile, hasScenarioFile } from '../../../../platform/runner/loader/scenario-files.ts'
import {
  type LoadedScenario,
  loadScenario,
} from '../../../../platform/runner/loader/scenario-loader.ts'
import type { CorpusEntry } from '../../../../platform/runner/workers/corpus-worker.ts'

interface Corpora extends Corpus {
  /**
   * The failures whose scenario may have been renamed, because no file of the user's has its name. A
   * built-in scenario may have that name too.
   */
  readonly orphans: readonly SavedFailure[]
}

/** Reads the corpora of the scenarios. `saved` names each scenario as this command does. */
export function readCorpora(selected: readonly LoadedScenario[], corpus: string | false): Corpora {
  const saved: SavedFailure[] = []
  const orphans: SavedFailure[] = []
  const unreadable: UnreadableFile[] = []
  if (corpus === false) return { saved, orphans, unreadable }
  const names = new Map(selected.map(({ file }) => [realpathSync(file.path), file.name]))
  const allRoots = listProjectRoots(selected.map(({ file }) => file.path))
  const given = corpus === defaultCorpusFolder() ? undefined : corpus
  for (const [folder, roots] of listCorpora(allRoots, given)) {
    const isOfProject = roots.includes(realpathSync(projectFolder()))
    const findFile = (name: string) =>
      (isOfProject && findUserFile(name)) ||
      roots.flatMap((it) => findScenarioFile(it, name) ?? [])[0]
    const contents = readCorpus(folder)
    for (const entry of contents.saved) {
      const { failure } = entry
      const file = findFile(failure.scenario)
      const keepsName =
        isOfProject && (!file || selected.some((it) => it.file.name === failure.scenario))
      const scenario = keepsName ? failure.scenario : file && names.get(realpathSync(file))
      if (scenario) saved.push({ ...entry, failure: { ...failure, scenario } })
      // Inline tests have no scenario file.
      if (!file && !formatTestCommand(failure, '')) orphans.push(entry)
    }
    // Another project's folder of this name need not hold saved failures.
    for (const entry of contents.unreadable)
      if (isOfProject || names.has(findFile(formatPath(dirname(entry.path), folder)) ?? ''))
        unreadable.push(entry)
  }
  return { saved, orphans, unreadable }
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
  { saved: corpus, orphans }: Corpora,
  { file: { name, path, parameters }, scenario }: LoadedScenario,
): Promise<CorpusEntry[]> {
  const own = corpus
    .filter(({ failure }) => failure.scenario === name)
    .map((entry) => ({ ...entry, role: 'own' as const }))
  const isBuiltIn = findUserFile(name) === undefined && hasScenarioFile(name)
  const tentative = (isBuiltIn ? [] : orphans)
    .filter(
      (entry) =>
        !own.some((it) => it.path === entry.path) && hasFittingPlan(scenario, entry.failure),
    )
    .map((entry) => ({ ...entry, role: 'orphaned' as const }))
  const saved = [...own, ...tentative]
  if (parameters === undefined) return saved
  const defaults = (await loadScenario({ name, path })).variable?.parameters
  return saved.filter(({ failure }) => {
    const values = { ...defaults, ...failure.plan.parameters }
    return Object.entries(parameters).every(([key, value]) => values[key] === value)
  })
}
