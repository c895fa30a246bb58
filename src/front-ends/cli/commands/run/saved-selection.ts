// Decides which saved failures `run` replays for a scenario.

import { realpathSync } from 'node:fs'
import { dirname } from 'node:path'
import { readCorpus, type UnreadableFile } from '../../../../platform/corpus/corpus.ts'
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

/**
 * Reads the corpora of the scenarios, and names each failure's scenario as this command does. A failure
 * is `orphaned` if no file of the user's has its name. A built-in scenario may have that name too.
 */
export function readCorpora(
  selected: readonly LoadedScenario[],
  corpus: string | false,
): { saved: CorpusEntry[]; unreadable: UnreadableFile[] } {
  const saved: CorpusEntry[] = []
  const unreadable: UnreadableFile[] = []
  if (corpus === false) return { saved, unreadable }
  const names = new Map(selected.map(({ file }) => [realpathSync(file.path), file.name]))
  const given = corpus === defaultCorpusFolder() ? undefined : corpus
  for (const [folder, roots] of listCorpora(listProjectRoots([...names.keys()]), given)) {
    const isOfProject = roots.includes(realpathSync(projectFolder()))
    const findFile = (name: string) => roots.flatMap((it) => findScenarioFile(it, name) ?? [])[0]
    const contents = readCorpus(folder)
    for (const { path, failure } of contents.saved) {
      const file = findFile(failure.scenario)
      const isNamedHere = isOfProject && findUserFile(failure.scenario) !== undefined
      const scenario = isNamedHere ? failure.scenario : file && names.get(file)
      if (scenario) saved.push({ path, failure: { ...failure, scenario }, role: 'own' })
      // Inline tests have no scenario file.
      else if (!file && !formatTestCommand(failure, ''))
        saved.push({ path, failure, role: 'orphaned' })
    }
    // Another project's folder of this name need not hold saved failures.
    for (const entry of contents.unreadable)
      if (isOfProject || names.has(findFile(formatPath(dirname(entry.path), folder)) ?? ''))
        unreadable.push(entry)
  }
  return { saved, unreadable }
}

/** Returns a warning for each name that no scenario has. */
export function describeOrphans(corpus: readonly CorpusEntry[]): string[] {
  const orphans = corpus.filter(({ role }) => role === 'orphaned')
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
  corpus: readonly CorpusEntry[],
  { file: { name, path, parameters }, scenario }: LoadedScenario,
): Promise<CorpusEntry[]> {
  const isBuiltIn = findUserFile(name) === undefined && hasScenarioFile(name)
  const saved = corpus.flatMap((entry): CorpusEntry[] => {
    const { failure, role } = entry
    if (failure.scenario === name && (isBuiltIn || role === 'own'))
      return [{ ...entry, role: 'own' }]
    return role === 'orphaned' && !isBuiltIn && hasFittingPlan(scenario, failure) ? [entry] : []
  })
  if (parameters === undefined) return saved
  const defaults = (await loadScenario({ name, path })).variable?.parameters
  return saved.filter(({ failure }) => {
    const values = { ...defaults, ...failure.plan.parameters }
    return Object.entries(parameters).every(([key, value]) => values[key] === value)
  })
}
