// Finds the saved failures that no test replays any more. A failure belongs to the test after which
// its folder is named, `<corpus>/<test file>/<title>`, so moving the file is enough to reattach it.
//
// A call of `simulated` may choose its own title, which is known only once it has run. A folder is
// therefore reported only if no test that was skipped or cut short can own it.

import { basename, dirname, resolve } from 'node:path'
import type { FailureRecord } from '../../../failures/replay/failure-record.ts'
import { readCorpus, type SavedFailure } from '../../../platform/corpus/corpus.ts'
import { findCurrentTest, formatCallTitle } from '../../../platform/corpus/current-test.ts'
import { formatPath } from '../../../platform/corpus/project.ts'
import type { FailureToReplay } from '../../../platform/corpus/replay-notes.ts'
import { quoteShellArgument, toOperand } from '../../../platform/shell-command.ts'
import type { Diagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { editDistance } from '../../../simulator/kernel/nearest.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import { formatFolderName } from '../../testing/test-call.ts'
import {
  ignoreFileErrors,
  listStringLiterals,
  listUnusedFolders,
} from '../../testing/unused-folders.ts'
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

export function findOrphanedFailures(file: FinishedFile): Diagnostic[] {
  return ignoreFileErrors(() =>
    listUnusedFolders(file).flatMap(({ folder, isFileGone }) => {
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
    listUnusedFolders({ path, calls: [call] }).flatMap(({ folder, isFileGone }) =>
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
