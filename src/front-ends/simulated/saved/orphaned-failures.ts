// Finds the saved failures that no test replays any more. A failure belongs to the test after which
// its folder is named, `<corpus>/<test file>/<title>`, so moving the file is enough to reattach it.
//
// A call of `simulated` may choose its own title, which is known only once it has run. A folder is
// therefore reported only if no test that was skipped or cut short can own it.

import { existsSync, readFileSync } from 'node:fs'
import { basename, dirname, extname, join, resolve } from 'node:path'
import type { FailureRecord } from '../../../failures/replay/failure-record.ts'
import { readCorpus, type SavedFailure } from '../../../platform/corpus/corpus.ts'
import { findCurrentTest, formatCallTitle } from '../../../platform/corpus/current-test.ts'
import { defaultCorpusName, parseTestFileName } from '../../../platform/corpus/inline-failure.ts'
import {
  findPackageRoot,
  formatPath,
  getNameWithin,
  projectFolder,
} from '../../../platform/corpus/project.ts'
import type { FailureToReplay } from '../../../platform/corpus/replay-notes.ts'
import { quoteShellArgument, toOperand } from '../../../platform/shell-command.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { Diagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { editDistance } from '../../../simulator/kernel/nearest.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import { listFiles, listSubfolders, ProjectFiles } from '../../testing/project-files.ts'
import { formatFolderName } from '../../testing/test-call.ts'
import type { DeclaredTest } from '../jest/jest-state.ts'
import type { FailureFiles } from './failure-files.ts'

/** A test that has not run is taken to call `simulated` at most this often. */
const callsPerTestMax = 100
const suggestionsMax = 3

export interface FinishedFile {
  readonly path: string
  /** One for each call of `simulated`. */
  readonly calls: readonly FailureFiles[]
  /** `null` if the test runner does not reveal them. */
  readonly tests: readonly DeclaredTest[] | null
}

interface UnusedFolder {
  readonly folder: string
  /** Whether its test file has been renamed, moved or deleted. Otherwise that is the given file. */
  readonly isFileGone: boolean
}

/** By the run of a test file. */
const projects = new WeakMap<object, ProjectFiles>()

export function findOrphanedFailures(file: FinishedFile): Diagnostic[] {
  const listProject = () => new ProjectFiles(projectFolder())
  return ignoreFileErrors(() =>
    listUnusedFolders(file, listProject).flatMap(({ folder, isFileGone }) => {
      const saved = readInlineFailures(folder)
      const isOrphaned =
        saved.length > 0 && (isFileGone || !mayHaveOwner(file, basename(folder), saved))
      return isOrphaned ? describeOrphans(file, folder, saved, isFileGone) : []
    }),
  )
}

/** For a test that is running: the failures that it may have saved under a former name or path. */
export function listOrphansForTest(call: FailureFiles): FailureToReplay[] {
  const { testFile: path } = call
  const current = findCurrentTest()
  const listProject = () =>
    getOrCreate(projects, current?.fileRun ?? process, () => new ProjectFiles(projectFolder()))
  const findRole = (folder: string, failure: FailureRecord): FailureToReplay['role'] | null => {
    const { test, testTitle: title } = failure
    if (current !== undefined && title !== undefined) {
      // A test's further calls are numbered.
      const isDeclared = [title, title.replace(/ \(\d+\)$/, '')].some((it) =>
        current.titles.includes(it),
      )
      return isDeclared || formatFolderName(title) !== basename(folder) ? null : 'orphaned'
    }
    // The option `title` has named the folder, and another call may still pass it. The failure is
    // tried unless its test is known to be another, but searched for only if that title seems gone.
    const isOther =
      test && test !== call.test.name && current?.titles.some((it) => it.endsWith(test))
    if (isOther) return null
    return listStringLiterals(path).some((it) => formatFolderName(it) === basename(folder))
      ? 'uncertain'
      : 'orphaned'
  }
  return ignoreFileErrors(() =>
    listUnusedFolders({ path, calls: [call] }, listProject).flatMap(({ folder, isFileGone }) =>
      readInlineFailures(folder).flatMap((saved) => {
        const role = isFileGone ? 'orphaned' : findRole(folder, saved.failure)
        return role === null ? [] : { ...saved, role }
      }),
    ),
  )
}

/** The tests of scenarios find their own failures. */
function readInlineFailures(folder: string): SavedFailure[] {
  return readCorpus(formatPath(folder)).saved.filter(({ failure }) => !failure.testCall)
}

function ignoreFileErrors<Item>(list: () => Item[]): Item[] {
  try {
    return list()
  } catch (error) {
    // An unreadable file or a deleted working directory must not fail tests that have passed.
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error
    return []
  }
}

function listUnusedFolders(
  file: Omit<FinishedFile, 'tests'>,
  listProject: () => ProjectFiles,
): UnusedFolder[] {
  const usedCorpora = file.calls.flatMap(({ workingDirectory, corpus }) =>
    corpus === null ? [] : resolve(workingDirectory, corpus),
  )
  if (usedCorpora.length === 0) return []
  const project = listProject()
  const ownDefault = join(dirname(file.path), defaultCorpusName)
  const ownFolders = new Set(
    file.calls.map(({ workingDirectory, folder }) => folder && resolve(workingDirectory, folder)),
  )
  const ownPackage = findPackageRoot(file.path)
  const isInOwnPackage = (path: string) => findPackageRoot(path) === ownPackage

  /** Which test file a folder belongs to. One that is unknown counts as another. */
  const classify = (corpus: string, fileName: string, title: string): 'own' | 'gone' | 'other' => {
    const listNamesakes = () => project.find(fileName).filter((path) => path !== file.path)
    // Tests in any folder may share a corpus that the option `corpus` names.
    if (corpus !== ownDefault && usedCorpora.includes(corpus)) {
      const isKnown = project.isComplete && getNameWithin(projectFolder(), corpus) !== null
      if (!isKnown || listNamesakes().length > 0) return 'other'
      return fileName === basename(file.path) ? 'own' : 'gone'
    }
    const neighbour = join(dirname(corpus), fileName)
    if (existsSync(neighbour)) return neighbour === file.path ? 'own' : 'other'
    if (!isInOwnPackage(corpus)) return 'other'
    const call = file.calls.find(({ name }) => basename(name) === title)
    if (call)
      return corpus !== ownDefault && hasTestBeside(corpus, fileName, call) ? 'other' : 'gone'
    const isRelated = corpus === ownDefault || fileName === basename(file.path)
    return isRelated && !listNamesakes().some(isInOwnPackage) ? 'gone' : 'other'
  }

  const unused: UnusedFolder[] = []
  for (const corpus of new Set([
    ownDefault,
    ...usedCorpora,
    ...project.find(defaultCorpusName, 'folder'),
  ]))
    for (const fileName of listSubfolders(corpus))
      for (const title of listSubfolders(join(corpus, fileName))) {
        const folder = join(corpus, fileName, title)
        if (ownFolders.has(folder) || parseTestFileName(`${fileName}/${title}`) === null) continue
        const owner = classify(corpus, fileName, title)
        if (owner !== 'other') unused.push({ folder, isFileGone: owner === 'gone' })
      }
  return unused
}

/** Whether the file was rather renamed within its folder than moved to that of `call`. */
function hasTestBeside(corpus: string, fileName: string, { test, title }: FailureFiles): boolean {
  return listFiles(dirname(corpus)).some(
    (path) =>
      extname(path) === extname(fileName) && listStringLiterals(path).includes(test.name ?? title),
  )
}

/** For a folder that none of the file's calls has used. */
function mayHaveOwner(
  { path, calls, tests }: FinishedFile,
  folderName: string,
  saved: readonly SavedFailure[],
): boolean {
  if (tests === null) return true
  // The option `corpus: false` ignores the files on purpose.
  if (calls.some(({ name, corpus }) => corpus === null && basename(name) === folderName))
    return true
  // A test may also pass by returning early.
  const idleTests = tests.filter(({ hasPassed, hasCalled }) => !(hasPassed && hasCalled))
  if (idleTests.some(({ title }) => listFolderNames(title).includes(folderName))) return true
  const haveAllPassed = tests.every(({ hasPassed }) => hasPassed)
  return saved.some(({ failure: { test, testTitle } }) => {
    const isNamedAfterTest = testTitle !== undefined && formatFolderName(testTitle) === folderName
    // A renamed test may have kept its former name as the option `title`.
    if (isNamedAfterTest) return !haveAllPassed && listStringLiterals(path).includes(testTitle)
    return !haveAllPassed || idleTests.some(({ name }) => name === test)
  })
}

function listFolderNames(title: string): string[] {
  return Array.from({ length: callsPerTestMax }, (_, index) =>
    formatFolderName(formatCallTitle(title, index + 1)),
  )
}

function listStringLiterals(path: string): string[] {
  const literals = readFileSync(path, 'utf8').matchAll(/(['"`])((?:\\.|(?!\1)[^\\\n])*)\1/g)
  return Array.from(literals, ([, , text]) => text!.replaceAll('\\', ''))
}

function describeOrphans(
  file: FinishedFile,
  folder: string,
  saved: readonly SavedFailure[],
  isFileGone: boolean,
): Diagnostic {
  const fileName = basename(dirname(folder))
  const paths = saved.map(({ path }) => path)
  const reason = isFileGone
    ? `the test file ${fileName} has been renamed, moved or deleted`
    : `no test of ${fileName} uses the folder ${basename(folder)} now`
  const candidates = file.calls.filter((call) => call.folder !== null)
  const sameTitle = candidates.filter(({ name }) => basename(name) === basename(folder))
  const owners =
    isFileGone || sameTitle.length > 0 ? sameTitle : listSimilarTests(candidates, folder, saved)
  const moves = owners.map(
    (call) =>
      `If its test is now '${call.title}', run:\n  ${formatMove(paths, formatPath(resolve(call.workingDirectory, call.folder!)))}`,
  )
  const otherMove = isFileGone
    ? `If that file has a new name, give the folder ${formatPath(dirname(folder))} the same name.`
    : 'For another test, pass its former name as the option title.'
  // The commands have the paths.
  const files = moves.length > 0 ? pluralize(paths.length, 'saved failure') : paths.join(', ')
  return {
    code: 'orphaned-failure',
    subject: `${fileName}/${basename(folder)}`,
    message: [
      `no test replays ${files}, because ${reason}.`,
      ...new Set(moves),
      ...(sameTitle.length === 0 && owners.length < candidates.length ? [otherMove] : []),
      'If the test is gone, delete its saved failures.',
    ].join('\n'),
  }
}

function listSimilarTests(
  calls: readonly FailureFiles[],
  folder: string,
  saved: readonly SavedFailure[],
): FailureFiles[] {
  const sameName = calls.filter(({ test: { name } }) =>
    saved.some(({ failure }) => name !== undefined && failure.test === name),
  )
  const getDistance = ({ name }: FailureFiles) => editDistance(basename(name), basename(folder))
  return [...(sameName.length > 0 ? sameName : calls)]
    .sort((a, b) => getDistance(a) - getDistance(b))
    .slice(0, suggestionsMax)
}

/** The command overwrites no file. */
function formatMove(paths: readonly string[], folder: string): string {
  const sources = paths.map((path) => quoteShellArgument(toOperand(path)))
  const target = quoteShellArgument(toOperand(folder))
  return process.platform === 'win32'
    ? `mkdir -Force ${target}; mv ${sources.join(', ')} ${target}`
    : `mkdir -p ${target} && mv -n ${sources.join(' ')} ${target}`
}
