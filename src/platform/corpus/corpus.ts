// The corpus is a folder of saved failures, one JSON file each, which `run` replays before any
// seed.

import { existsSync, mkdirSync, readdirSync, realpathSync, rmSync } from 'node:fs'
import { dirname, join, sep } from 'node:path'
import { type FailureRecord, parseFailure } from '../../failures/replay/failure-record.ts'
import { digestMessage } from '../../failures/replay/message-summary.ts'
import { groupBy } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import { writeFileAtomically } from './atomic-write.ts'
import { formatFailureJson } from './failure-json.ts'
import { isFile, isFolder } from './project.ts'
import { readTextFile } from './text-file.ts'

/** A failure record and the corpus file that holds it. */
export interface SavedFailure {
  readonly path: string
  readonly failure: FailureRecord
}

/** A corpus file that is not a failure record, or has a newer format. It is never modified. */
export interface UnreadableFile {
  readonly path: string
  readonly reason: string
}

export interface Corpus {
  /** Sorted by path. */
  readonly saved: readonly SavedFailure[]
  readonly unreadable: readonly UnreadableFile[]
}

/**
 * Reads all failures saved under a folder. A missing folder is an empty corpus.
 * @throws UsageError if `folder` is a file.
 */
export function readCorpus(folder: string): Corpus {
  if (!existsSync(folder)) return { saved: [], unreadable: [] }
  if (!isFolder(folder))
    throw new UsageError(
      `Expected the corpus to be a folder of saved failures, got the file '${folder}'.`,
    )
  const saved: SavedFailure[] = []
  const unreadable: UnreadableFile[] = []
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
    (name) => name.endsWith('.json') && isFile(join(folder, name)),
  )
  for (const path of names.map((name) => joinWithSlashes(folder, name)).sort()) {
    try {
      saved.push({ path, failure: readFailure(path) })
    } catch (error) {
      // A concurrent test may have just replaced the file by a shrunk one.
      if (!existsSync(path)) continue
      if (!(error instanceof UsageError)) throw error
      unreadable.push({ path, reason: error.message })
    }
  }
  return { saved, unreadable }
}

/** @throws UsageError unless the file is a saved failure. */
export function readFailure(path: string): FailureRecord {
  if (!isFile(path))
    throw new UsageError(`Expected a saved failure at '${path}', got no such file.`)
  return parseFailure(readTextFile(path), path, Buffer)
}

/** Returns a failure's path in the corpus, derived from its scenario, property and trace hash. */
export function corpusPath(folder: string, failure: FailureRecord): string {
  return formatPath(folder, failure, failure.suiteProperty ?? failure.property)
}

function formatPath(folder: string, { scenario, hash }: FailureRecord, property: string): string {
  const slug = property
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/^-|-$/g, '')
  return joinWithSlashes(corpusSubfolder(folder, scenario), `${slug}-${hash.slice(0, 8)}.json`)
}

/**
 * Returns the file that holds a failure, or would hold it. This is its `corpusPath`, unless that
 * file is damaged or holds another failure with the same trace hash.
 */
export function locateFailure(folder: string, failure: FailureRecord): string {
  const listCandidates = (path: string) => {
    const stem = `${path.replace(/\.json$/, '')}-${failure.messageDigest ?? digestMessage('')}`
    const paths = [path, `${stem}.json`]
    while (existsSync(paths.at(-1)!)) paths.push(`${stem}-${paths.length}.json`)
    return paths
  }
  // In files saved up to 0.8.0, a suite's failure is named like any other thrown error.
  const paths = new Set([
    corpusPath(folder, failure),
    formatPath(folder, failure, failure.property),
  ])
  const candidates = [...paths].flatMap(listCandidates)
  const holdsFailure = (candidate: string) => {
    const saved = tryReadFailure(candidate)
    return saved !== null && isSameFailure(saved, failure)
  }
  return candidates.find(holdsFailure) ?? candidates.find((candidate) => !existsSync(candidate))!
}

function tryReadFailure(path: string): FailureRecord | null {
  try {
    return readFailure(path)
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    return null
  }
}

/** The trace hash covers neither what a handler throws nor the names of routes and queries. */
function isSameFailure(a: FailureRecord, b: FailureRecord): boolean {
  const agree = <Part>(one?: Part, other?: Part) => !one || !other || equal(one, other)
  return (
    a.scenario === b.scenario &&
    equal(a.sameTitle, b.sameTitle) &&
    agree(a.assertion, b.assertion) &&
    (!a.assertion || !b.assertion || (a.testPath === b.testPath && a.testTitle === b.testTitle)) &&
    a.property === b.property &&
    a.hash === b.hash &&
    (a.property !== noCrash.name || agree(a.messageDigest, b.messageDigest)) &&
    agree(a.schedule?.milestones, b.schedule?.milestones)
  )
}

/** Lists the files that can all be removed without loss, because another has all that they hold. */
export function listDuplicates(saved: readonly SavedFailure[]): SavedFailure[] {
  const remaining = new Set(saved)
  const byFile = groupBy(saved, ({ path }) => realpathSync(path))
  for (const copy of [...saved].reverse()) {
    // A symbolic link is not a second copy, and needs its target.
    if (byFile.get(realpathSync(copy.path))!.length > 1) continue
    const hasSameContents = ({ path, failure }: SavedFailure) =>
      isSameFailure(failure, copy.failure) &&
      (['plan', 'original', 'schedule', 'steps'] as const).every(
        (part) => copy.failure[part] === undefined || equal(copy.failure[part], failure[part]),
      ) &&
      path !== copy.path
    if ([...remaining].some(hasSameContents)) remaining.delete(copy)
  }
  return saved.filter((entry) => !remaining.has(entry))
}

/** Whether `shrunkPath` is another file that keeps the unshrunk plan of the failure at `path`. */
export function isReplacedBy(path: string, shrunkPath: string): boolean {
  const [failure, shrunk] = [path, shrunkPath].map(tryReadFailure)
  if (!failure || !shrunk || path === shrunkPath) return false
  return (
    failure.property === shrunk.property &&
    equal(failure.original ?? failure.plan, shrunk.original ?? shrunk.plan)
  )
}

/**
 * The folder for the failures of a scenario. It is always inside the corpus and valid on Windows,
 * even if the scenario is outside the project (`../lock`) or on another drive (`D:/lock`).
 */
export function corpusSubfolder(folder: string, scenario: string): string {
  const parts = scenario.split('/').map((part) => part.replace(/^\.*$|[<>:"\\|?*]/g, '_'))
  return joinWithSlashes(folder, ...parts)
}

/** These paths are printed and sorted, which must give the same result on every system. */
function joinWithSlashes(...parts: readonly string[]): string {
  return join(...parts).replaceAll(sep, '/')
}

/**
 * Atomically saves a failure. `isNew` is false if it was already saved.
 * @throws UsageError if it cannot be written.
 */
export function saveFailure(
  folder: string,
  failure: FailureRecord,
): { readonly path: string; readonly isNew: boolean } {
  const path = locateFailure(folder, failure)
  if (existsSync(path)) return { path, isNew: false }
  try {
    mkdirSync(dirname(path), { recursive: true })
  } catch (error) {
    throw new UsageError(
      `Expected to save a failure in the folder '${folder}', but that failed: ${(error as Error).message}; name another with --corpus, or none with --no-corpus.`,
    )
  }
  try {
    writeFailure(path, failure)
  } catch (error) {
    // Windows refuses to replace a file that another writer has just saved and still has open.
    if (isFile(path)) return { path, isNew: false }
    throw error
  }
  return { path, isNew: true }
}

/** @throws UsageError if it cannot be written. The previous file is then unchanged. */
export function writeFailure(path: string, failure: FailureRecord): void {
  writeFileAtomically(path, formatFailureJson(failure), 'a failure', { isShared: true })
}

/**
 * Replaces a failure that this process has saved, unless its file has been changed or removed since.
 * @throws UsageError if it cannot be written.
 */
export function updateFailure({ path, failure }: SavedFailure, updated: FailureRecord): void {
  if (isFile(path) && readTextFile(path) === formatFailureJson(failure)) writeFailure(path, updated)
}

export function removeFailure(path: string): void {
  rmSync(path)
}
