/** A student's answers as the files that `lightcone learn` creates and `lightcone grade` reads. */

import { legacyHookDecode } from '@exodus/bytes/encoding-browser.js'
import { strToU8, unzipSync, zipSync } from 'fflate'
import { sortBy } from '../../../simulator/data/collections.ts'
import { FILE_BYTES_MAX } from '../answers/answer-limits.ts'
import {
  endsIn,
  findOwners,
  getAnswerPath,
  IGNORED_PATH,
  removeCopyNumber,
  toMemberPath,
  ZIP_FILE,
} from '../answers/answer-paths.ts'
import { type Progress, progressFormat } from '../exercises/progress.ts'
import type { AnswerStore } from './storage/answer-store.ts'
import { type Version, versionReasons } from './storage/stored-format.ts'

const folder = 'lightcone-course'
const progressFileName = 'progress.json'
/**
 * What follows the exercise in the name of an earlier version: its digest, why it was kept, and when.
 * `grade` and `learn` read no `.txt` file.
 */
const versionSuffix = /-[\da-f]{16}(?:-([a-z-]+)-(\d{1,15}))?\.txt$/i

/** Answers and progress from elsewhere. Of two answers to one exercise, the first is preferred. */
export interface Work {
  readonly answers: readonly { readonly name: string; readonly text: string }[]
  readonly versions?: readonly (Version & { readonly name: string })[]
  readonly progress: readonly Pick<Progress, 'done' | 'hints'>[]
}

/** Zips the progress and every text, including those of exercises that the course has dropped. */
export function zipAnswers(store: AnswerStore, names: readonly string[]): Uint8Array<ArrayBuffer> {
  const { storage } = store
  const progress: Progress = {
    format: progressFormat,
    done: names.filter((name) => store.isDone(name)),
    hints: Object.fromEntries(storage.list('hints').map(({ name, value }) => [name, value])),
  }
  const files = new Map([[progressFileName, `${JSON.stringify(progress, null, 2)}\n`]])
  for (const { name, value } of storage.list('answer'))
    if (value.text !== null) files.set(getAnswerPath({ name }), value.text)
  for (const { name, detail, value } of storage.list('version')) {
    const reason = store.hasEverPassed(name, detail) ? 'passed' : value.reason
    if (value.text !== store.getAnswer(name))
      files.set(`earlier-versions/${name}-${detail}-${reason}-${value.at}.txt`, value.text)
  }
  for (const { detail, value } of storage.list('damaged'))
    files.set(`damaged/${detail}.txt`, value.raw)
  return zipSync(
    Object.fromEntries([...files].map(([path, text]) => [`${folder}/${path}`, strToU8(text)])),
  )
}

/**
 * Reads zip files and loose files. `problems` has a message for each file that cannot be used, and
 * `unknownPaths` the files that belong to no exercise.
 */
export async function readAnswerFiles(
  uploads: readonly File[],
  names: readonly string[],
): Promise<Work & { readonly problems: string[]; readonly unknownPaths: string[] }> {
  const problems: string[] = []
  const unknownPaths: string[] = []
  const isWanted = (path: string, size: number) => {
    if (IGNORED_PATH.test(path) || path.endsWith('/')) return false
    const owners = listOwners(path, names)
    if (ZIP_FILE.test(path)) problems.push(`${path} is a zip file in a zip file: unpack it first.`)
    else if (owners.length === 0 && !isProgress(path)) unknownPaths.push(path)
    else if (owners.length > 1)
      problems.push(`${path} may be ${owners.join(' or ')}: import a zip file with its folder.`)
    else if (size > FILE_BYTES_MAX) problems.push(`${path} is larger than 1 MB.`)
    else return true
    return false
  }
  const files: { path: string; bytes: Uint8Array; zip?: File }[] = []
  for (const upload of uploads) {
    const isZip = ZIP_FILE.test(upload.name)
    try {
      if (!isZip && !isWanted(upload.name, upload.size)) continue
      const bytes = new Uint8Array(await upload.arrayBuffer())
      if (isZip) files.push(...unzip(bytes, isWanted).map((file) => ({ ...file, zip: upload })))
      else files.push({ path: upload.name, bytes })
    } catch (error) {
      problems.push(`${upload.name} cannot be read: ${(error as Error).message}.`)
    }
  }
  const answers = []
  const versions = []
  const progress: (Work['progress'][number] & { zip: File | undefined })[] = []
  // A copy in a folder such as `backup` has the longer path.
  for (const { path, bytes, zip } of sortBy(files, (file) => file.path.length)) {
    const text = normalizeText(legacyHookDecode(bytes))
    const name = listOwners(path, names)[0]!
    const version = parseVersionPath(path)
    try {
      if (isProgress(path)) progress.push({ ...requireCourse(parseProgress(text), names), zip })
      else if (version !== null) versions.push({ ...version, name, text })
      else answers.push({ name, text, zip })
    } catch (error) {
      problems.push(`${path} cannot be read: ${(error as Error).message}.`)
    }
  }
  // Of an older and a newer download, prefer the one in which the exercise was done.
  const doneFirst = sortBy(answers, ({ name, zip }) =>
    progress.some((each) => each.zip === zip && each.done.includes(name)) ? 0 : 1,
  )
  return { answers: doneFirst, versions, progress, problems, unknownPaths }
}

/** Returns a text as the editor holds it. */
export function normalizeText(text: string): string {
  return text.replace(/^\uFEFF/, '').replace(/\r\n?/g, '\n')
}

/** @throws Error if the text is not a progress file. */
export function parseProgress(text: string): Pick<Progress, 'done' | 'hints'> {
  const { format = progressFormat, done, hints = {} } = JSON.parse(text) ?? {}
  if (format !== progressFormat)
    throw new Error(`expected the format '${progressFormat}', got '${format}'`)
  if (!Array.isArray(done) || !done.every((name) => typeof name === 'string'))
    throw new Error("expected 'done' to list exercises")
  if (typeof hints !== 'object' || hints === null || !Object.values(hints).every(Number.isInteger))
    throw new Error("expected 'hints' to have a number for each exercise")
  return { done, hints }
}

function requireCourse(progress: Work['progress'][number], names: readonly string[]) {
  const listed = [...progress.done, ...Object.keys(progress.hints)]
  if (listed.length === 0 || listed.some((name) => names.includes(name))) return progress
  throw new Error(`it lists no exercise of this site, but others such as ${listed[0]}`)
}

function unzip(zip: Uint8Array, isWanted: (path: string, size: number) => boolean) {
  const files = unzipSync(zip, {
    filter: ({ name, originalSize }) => isWanted(toMemberPath(name), originalSize),
  })
  return Object.entries(files).map(([name, bytes]) => ({ path: toMemberPath(name), bytes }))
}

function isProgress(path: string): boolean {
  return endsIn(removeCopyNumber(path), progressFileName)
}

/** `null` unless the path is that of an earlier version. */
export function parseVersionPath(path: string): Omit<Version, 'text'> | null {
  const match = versionSuffix.exec(path)
  if (match === null) return null
  const reason = versionReasons.find((each) => each === match[1]) ?? 'imported'
  return { reason, at: Number(match[2] ?? Date.now()) }
}

/** The exercises that a file may be an answer to, or an earlier version of. */
function listOwners(path: string, names: readonly string[]): string[] {
  const exercises = names.map((name) => ({ name }))
  return findOwners(path.replace(versionSuffix, '.ts'), exercises).map(({ name }) => name)
}
