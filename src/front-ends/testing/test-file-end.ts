// Runs checks once the tests of a file have ended. The last fails the file if no test has taken the
// failure that the environment names, so that a replay of nothing does not pass.

import { realpathSync } from 'node:fs'
import { describeRunningTest } from '../../platform/corpus/current-test.ts'
import {
  listOwnerNames,
  locateOwnerFile,
  parseTestFileName,
  type ReplayRequest,
  readReplayRequest,
  replayVariable,
} from '../../platform/corpus/inline-failure.ts'
import { formatFailureName } from '../../platform/corpus/named-replay.ts'
import { isFile, projectFolder } from '../../platform/corpus/project.ts'
import { getOrCreate } from '../../simulator/data/collections.ts'
import { getErrorMessage, UsageError } from '../../simulator/kernel/errors.ts'
import { ProjectFiles } from './project-files.ts'

/** By the run of a test file. */
const checksByFile = new WeakMap<object, (() => void)[]>()
const takers = new WeakSet<object>()

/** The files from which a test function was called. mocha runs several in one process. */
const callingFiles = new Set<string>()

/** An error of `check` fails the file. Jest's environment has its own list. */
export function onTestFileEnd(check: () => void): void {
  watchTestFile().push(check)
}

/** If a filter names a test that has been renamed, nothing calls a test function. */
export function watchForSkippedReplay(callingFile?: string): void {
  if (!process.env[replayVariable] || describeRunningTest().runner === 'jest') return
  if (callingFile !== undefined) callingFiles.add(callingFile)
  watchTestFile()
}

export function noteRequestTaken(): void {
  takers.add(describeRunningTest().fileRun)
}

function watchTestFile(): (() => void)[] {
  const { fileRun, file } = describeRunningTest()
  return getOrCreate(checksByFile, fileRun, () => {
    const checks: (() => void)[] = []
    const hook = () => {
      for (const check of checks) check()
      // Under `node --test`, a shared module may call a test function in the process of each file.
      const isOneFile = fileRun !== process || process.env.NODE_TEST_CONTEXT
      requireRequestTaken(fileRun, isOneFile ? [file] : [...callingFiles, ...listStartedOwners()])
    }
    if (fileRun === process) onProcessEnd(hook)
    else onVitestFileEnd(fileRun as VitestFile, hook)
    return checks
  })
}

/** Under other test runners, the tests are known to have ended only when their process does. */
function onProcessEnd(hook: () => void): void {
  const listener = () => {
    try {
      hook()
    } catch (error) {
      console.error(getErrorMessage(error))
      process.exitCode ||= 1
    }
  }
  process.once('exit', listener)
  // By now, mocha has added a listener that sets the exit code, and this one must follow it.
  process.once('beforeExit', () => process.off('exit', listener).once('exit', listener))
}

interface VitestFile {
  readonly mode: string
}

function onVitestFileEnd(file: VitestFile, hook: () => void): void {
  // A file is queued until its tests have been declared and filtered. vitest has no event for that.
  if (file.mode === 'queued')
    Object.defineProperty(file, 'mode', {
      get: () => 'queued',
      set(value: string) {
        Object.defineProperty(file, 'mode', { value, writable: true })
        onVitestFileEnd(file, hook)
      },
    })
  else if (file.mode === 'skip') runWithoutTests(hook)
  // vitest runs these hooks in reverse.
  else
    Reflect.get(globalThis, '__vitest_index__')
      ?.TestRunner.getSuiteHooks(file)
      ?.afterAll.unshift(hook)
}

/** vitest runs no hook of a file whose tests are all skipped. */
function runWithoutTests(hook: () => void): void {
  try {
    hook()
  } catch (error) {
    const { name, message } = error as Error
    const { rpc } = Reflect.get(globalThis, '__vitest_worker__')
    rpc.onUnhandledError({ name, message }, 'Unhandled Error')
  }
}

/** Lists the requested failure's file if this process was started for it. It may have made no call. */
function listStartedOwners(): string[] {
  const request = readReplayRequest()
  const owner = request && locateOwnerFile(request)
  return process.argv
    .slice(1)
    .filter((path) => owner && isFile(path) && realpathSync(path) === realpathSync(owner))
}

/** @throws UsageError if neither these test files nor another can take the requested failure. */
export function requireRequestTaken(fileRun: object, paths: readonly string[]): void {
  const request = takers.has(fileRun) ? null : readReplayRequest()
  if (request === null || paths.every((path) => mayBelongElsewhere(request, path))) return
  const [owner] = listOwnerNames(request)
  const reason = owner
    ? `It belongs to ${owner}, and that test was skipped, renamed, changed or removed.`
    : `It is of the scenario '${request.failure.scenario}', whose property no test of this file has checked.`
  throw new UsageError(
    `No test took the ${formatFailureName(request)}, which ${replayVariable} names. ${reason}`,
  )
}

function mayBelongElsewhere(request: ReplayRequest, path: string): boolean {
  const fileNames = listOwnerNames(request).map((name) => parseTestFileName(name)!)
  if (fileNames.length === 0) return false
  const owner = locateOwnerFile(request)
  if (owner !== undefined) return realpathSync(owner) !== realpathSync(path)
  const project = new ProjectFiles(projectFolder(), Infinity)
  return fileNames.flatMap((name) => project.find(name)).some((other) => other !== path)
}
