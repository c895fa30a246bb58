/**
 * Decides which saved failures a test replays.
 *
 * A saved failure names its scenario by file, but a test has only the scenario object. To avoid
 * skipping a failure silently, it is excluded only if there is evidence that it belongs to another
 * scenario. Without evidence either way, it is replayed tentatively and counts only if it
 * reproduces.
 */

import { realpathSync } from 'node:fs'
import { dirname, relative, sep } from 'node:path'
import { corpusSubfolder, readCorpus, type UnreadableFile } from '../../platform/corpus/corpus.ts'
import { listCorpora, listProjectRoots } from '../../platform/corpus/corpus-folders.ts'
import { formatTestCommand } from '../../platform/corpus/inline-failure.ts'
import type { NamedFailure } from '../../platform/corpus/named-replay.ts'
import { findScenarioFile, isFolder, projectFolder } from '../../platform/corpus/project.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { findExportedScenarios } from './exported-scenarios.ts'
import { readDefinition, type ScenarioLocation } from './scenario-file.ts'

/** A saved failure that belongs, or may belong, to the scenario under test. */
export interface SelectedFailure extends NamedFailure {
  /** False if the failure may belong to another scenario and is replayed tentatively. */
  readonly isCertain: boolean
  /** Set if the environment names it. It is then the only one. */
  readonly isRequested?: true
  /** Whether the scenario file or the test that it names has gone. */
  readonly isOrphaned: boolean
  /** The default export of that file if it is loaded, and otherwise the test's whole scenario. */
  readonly declared: Scenario
}

interface Selection {
  readonly saved: readonly SelectedFailure[]
  readonly unreadable: readonly UnreadableFile[]
}

/**
 * The saved failures to replay for a scenario.
 * @param location where the scenario is defined: `file` is the user's option as written, `paths`
 *   the real paths of the files known to export it, and `name` its name on the command line and in
 *   saved failures
 * @param corpus the folder of saved failures, if the user named one
 */
export function selectSavedFailures(
  scenario: Scenario,
  location: ScenarioLocation,
  corpus: string | false | undefined,
): Selection {
  const saved: SelectedFailure[] = []
  const unreadable: UnreadableFile[] = []
  const { call, declared } = location
  if (call?.request) {
    saved.push({ ...call.request, isCertain: true, isRequested: true, isOrphaned: false, declared })
    return { saved, unreadable }
  }
  if (corpus === false) return { saved, unreadable }
  const allRoots = listProjectRoots([...location.paths, ...(location.test ? [location.test] : [])])
  const loaded = findExportedScenarios()
  const { file: fileOption } = location
  // The files that the user's `file` option resolves to, from each project root.
  const givenPaths =
    fileOption === undefined
      ? []
      : allRoots.flatMap((root) => findScenarioFile(root, fileOption) ?? [])
  // All files that are taken to define this scenario.
  const ownPaths = [...location.paths, ...givenPaths]

  // Whether there is evidence that the file defines another scenario.
  const isForeign = (path: string): boolean => {
    const exported = loaded.get(path)
    // A copy under another title, `{ ...scenario, title }`, still has the same `nodes` object.
    if (exported !== undefined)
      return (
        ownPaths.length > 0 ||
        (exported.title !== scenario.title && exported.nodes !== scenario.nodes)
      )
    const { isInline = false, title = null } = readDefinition(path) ?? {}
    return isInline && (ownPaths.length > 0 || (title !== null && title !== scenario.title))
  }

  const corpora = listCorpora(allRoots, corpus)
  if (call && corpus === undefined && isFolder(call.ownCorpus)) corpora.set(call.ownCorpus, [])
  for (const [folder, roots] of corpora) {
    const ownName = roots.includes(realpathSync(projectFolder())) ? location.name : null
    const classify = (name: string) => {
      const paths = roots.flatMap((root) => findScenarioFile(root, name) ?? [])
      const own = paths.find((path) => ownPaths.includes(path))
      const isCertain = own !== undefined || name === ownName || name === call?.name
      const path = own ?? paths[0]
      return { path, isCertain, isSelected: isCertain || path === undefined || !isForeign(path) }
    }
    const contents = readCorpus(folder)
    for (const entry of contents.saved) {
      const { path, isCertain, isSelected } = classify(entry.failure.scenario)
      const isOfTest = formatTestCommand(entry.failure, '') !== null
      if (isOfTest && !isCertain && !call?.mayInherit(entry.failure)) continue
      const isOrphaned = isOfTest ? entry.failure.test !== call?.test.name : path === undefined
      if (isSelected)
        saved.push({
          ...entry,
          isCertain,
          isOrphaned,
          declared: loaded.get(path ?? '') ?? declared,
        })
    }
    // An unreadable file can be attributed only by its folder, and may not be a saved failure at
    // all.
    for (const entry of contents.unreadable) {
      const { path, isSelected } = classify(
        relative(folder, dirname(entry.path)).split(sep).join('/'),
      )
      const isInOwnFolder = [ownName, call?.name].some(
        (name) => name && dirname(entry.path) === corpusSubfolder(folder, name),
      )
      if (isInOwnFolder || (isSelected && path !== undefined)) unreadable.push(entry)
    }
  }
  if (call && corpus === undefined)
    for (const entry of call.readLeftBehind())
      saved.push({ ...entry, isCertain: false, isOrphaned: true, declared })
  return { saved, unreadable }
}
