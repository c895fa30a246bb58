import { existsSync, lstatSync, readdirSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { isFolder } from '../../../platform/corpus/project.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { ENTRY_FILE } from '../answers/answer-expression.ts'
import { OVERSIZED_TEXT } from '../answers/answer-limits.ts'
import { findOwners, getAnswerPath, IGNORED_PATH, ZIP_FILE } from '../answers/answer-paths.ts'
import type { CourseFolder } from './course-folder.ts'
import type { AnswerFiles, ExerciseFolder } from './exercise-folder.ts'
import { SOURCE_FILE, Uploads } from './uploads.ts'
import { WORKSPACE_FOLDER } from './workspace.ts'

const LISTED_PATHS_MAX = 10

/** What one student handed in. */
export interface Submission {
  readonly student: string
  /** Each answer's files, or the error that occurred while reading them. */
  readonly answers: ReadonlyMap<ExerciseFolder, AnswerFiles | Error>
  /** The folder of each answer. The path may lead through a zip file. */
  readonly folders: ReadonlyMap<ExerciseFolder, string>
  /** Reasons why the grade may be too low. The student may read them. */
  readonly warnings: readonly string[]
}

/**
 * Reads one student's answers from a folder or zip file, or those of a class from a folder with one
 * of these for each student. `strayFiles` are in a class's folder, and belong to no student.
 * @param exercises those of the course that count
 * @param expectsOne whether the folder is one student's, whatever it contains
 * @throws UsageError if there is no answer at all, unless `expectsOne`.
 */
export function readSubmissions(
  folder: string,
  course: CourseFolder,
  exercises: readonly ExerciseFolder[],
  { expectsOne = false } = {},
): { submissions: Submission[]; strayFiles: string[] } {
  const root = resolve(folder)
  if (!(isFolder(root) || (ZIP_FILE.test(root) && existsSync(root)))) {
    const problem = existsSync(root) ? 'is a file' : 'is not there'
    throw new UsageError(`Expected a folder with answers, got '${folder}', which ${problem}.`)
  }
  const names = isFolder(root) ? readdirSync(root).filter((name) => !IGNORED_PATH.test(name)) : []
  const read = (path: string) => {
    const name = basename(path).replace(ZIP_FILE, '')
    const student = names.includes(name) ? basename(path) : name
    return { student, ...findAnswers(path, course, exercises) }
  }
  const isStudent = (name: string) => {
    const stats = lstatSync(join(root, name))
    if (stats.isSymbolicLink()) return !SOURCE_FILE.test(name)
    return stats.isDirectory() || ZIP_FILE.test(name)
  }
  const single = read(root)
  const students = single.isWorkspace || expectsOne ? [] : names.filter(isStudent).sort()
  const submissions = students.map((name) => read(join(root, name)))
  if (submissions.some(({ answers }) => answers.size > 0))
    return { submissions, strayFiles: names.filter((name) => !isStudent(name)) }
  if (single.answers.size > 0 || expectsOne) return { submissions: [single], strayFiles: [] }
  throw new UsageError(
    `Expected '${folder}' to have answers, such as ${getAnswerPath(exercises[0]!)}, or a folder with answers for each student; it has none.`,
  )
}

/** Matches files to exercises. `isWorkspace`: an answer is where only one student's can be. */
function findAnswers(root: string, course: CourseFolder, exercises: readonly ExerciseFolder[]) {
  const uploads = new Uploads(root)
  const folders = new Map<ExerciseFolder, string>()
  const answers = new Map<ExerciseFolder, AnswerFiles | Error>()
  const warnings: string[] = []
  let isWorkspace = false
  const sources = uploads.listSources()
  const owners = new Map(sources.map((path) => [path, findOwner(path, course)]))
  const unused = new Set(sources.filter((path) => owners.get(path) === undefined))
  for (const exercise of exercises) {
    const { name, isLab, start } = exercise
    // If one lab is graded alone, its folder may have any name.
    const isOnlyLab = isLab && exercises.length === 1
    const usualPaths = [`${WORKSPACE_FOLDER}/${getAnswerPath(exercise)}`, getAnswerPath(exercise)]
    if (isOnlyLab) usualPaths.push(ENTRY_FILE)
    const rank = (path: string) =>
      usualPaths.includes(path) ? usualPaths.indexOf(path) : usualPaths.length + path.length
    const getPrefix = (entry: string) => entry.slice(0, -ENTRY_FILE.length)
    const listPaths = (entry: string) =>
      isLab ? sources.filter((path) => path.startsWith(getPrefix(entry))) : [entry]
    const entries = sources.filter(
      (path) =>
        owners.get(path) === exercise ||
        (isOnlyLab && unused.has(path) && basename(path) === ENTRY_FILE),
    )
    const texts = uploads.read(entries.flatMap(listPaths))
    for (const path of texts.keys()) unused.delete(path)
    const readFiles = (entry: string) => {
      const toName = (path: string) =>
        path === entry ? ENTRY_FILE : path.slice(getPrefix(entry).length)
      return Object.fromEntries(listPaths(entry).map((path) => [toName(path), texts.get(path)]))
    }
    const [chosen, ...others] = entries
      // Unmodified starter code does not count as an answer.
      .filter((path) => !equal(readFiles(path), start))
      .sort((a, b) => rank(a) - rank(b))
    if (chosen === undefined) continue
    const files = readFiles(chosen)
    const error = Object.values(files).find((text) => text instanceof Error)
    answers.set(exercise, error ?? (files as AnswerFiles))
    folders.set(exercise, join(root, dirname(chosen)))
    isWorkspace ||= usualPaths.includes(chosen)
    if (files[ENTRY_FILE] === OVERSIZED_TEXT)
      warnings.push(`cannot read ${chosen}: It is larger than 1 MB.`)
    if (others.length > 0)
      warnings.push(`for ${name}, ${chosen} is graded and not ${others.join(', ')}.`)
  }
  for (const [path, { message }] of uploads.errors)
    warnings.push(`cannot read ${path || 'the submission'}: ${message}`)
  if (answers.size === 0) warnings.push('no answer was found.')
  if (answers.size < exercises.length && unused.size > 0)
    warnings.push(`these files are not graded: ${formatPaths([...unused])}.`)
  return { answers, folders, warnings, isWorkspace }
}

/** A whole student copy has over a thousand files, so the likely answers come first. */
function formatPaths(paths: readonly string[]): string {
  const rank = (path: string) =>
    path.includes(`${WORKSPACE_FOLDER}/`) ? 0 : path.split('/').length
  const listed = paths.toSorted((a, b) => rank(a) - rank(b)).slice(0, LISTED_PATHS_MAX)
  const omitted = paths.length - listed.length
  return `${listed.join(', ')}${omitted > 0 ? ` and ${omitted} more` : ''}`
}

/** Returns the exercise that a path ends in, with its topic or, if that is unambiguous, without. */
function findOwner(path: string, { exercises }: CourseFolder): ExerciseFolder | undefined {
  const owners = findOwners(path, exercises)
  return owners.length === 1 ? owners[0] : undefined
}
