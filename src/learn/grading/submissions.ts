import { existsSync, readdirSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { isFolder } from '../../corpus/project.ts'
import { equal } from '../../simulator/data/equal.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { type AnswerFiles, readSourceFolder } from './answer-files.ts'
import type { ExerciseFolder } from './exercise-folder.ts'
import { toError } from './grader.ts'
import { readAnswer } from './workspace.ts'

/** What one student handed in. */
export interface Submission {
  readonly student: string
  /** Each answer's files, or the error that occurred while reading them. */
  readonly answers: ReadonlyMap<ExerciseFolder, AnswerFiles | Error>
}

/**
 * Reads one student's answers from `folder`. If it has none, each subfolder is one student's.
 * @param allowsEmpty whether a folder without any answer is one student's empty submission
 * @throws UsageError if there is no answer at all, unless that is allowed.
 */
export function readSubmissions(
  folder: string,
  exercises: readonly ExerciseFolder[],
  { allowsEmpty = false } = {},
): Submission[] {
  const path = resolve(folder)
  if (!isFolder(path)) {
    const problem = existsSync(path) ? 'is a file' : 'is not there'
    throw new UsageError(`Expected a folder with answers, got '${folder}', which ${problem}.`)
  }
  const single = readSubmission(path, exercises)
  if (single.answers.size > 0) return [single]
  const submissions = readdirSync(path, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !/^(?:\.|node_modules$|__MACOSX$)/.test(entry.name))
    .map(({ name }) => name)
    .sort()
    .map((name) => readSubmission(join(path, name), exercises))
  if (submissions.some(({ answers }) => answers.size > 0)) return submissions
  if (allowsEmpty) return [single]
  const { name, isLab } = exercises[0]!
  throw new UsageError(
    `Expected '${folder}' to have answers, such as ${name}${isLab ? '/index' : ''}.ts, or a folder with answers for each student; it has none.`,
  )
}

function readSubmission(path: string, exercises: readonly ExerciseFolder[]): Submission {
  // Students may submit the answer files directly, or the workspace folder that the course created.
  const nestedWorkspace = join(path, 'lightcone-course')
  const workspace = isFolder(nestedWorkspace) ? nestedWorkspace : path
  const answers = new Map<ExerciseFolder, AnswerFiles | Error>()
  for (const exercise of exercises)
    try {
      // If one lab is graded alone, its files may also be at the top of the submission.
      const isOnlyLab = exercise.isLab && exercises.length === 1
      const files = readAnswer(workspace, exercise) ?? (isOnlyLab ? readSourceFolder(path) : null)
      // Unmodified starter code does not count as an answer.
      if (files !== null && !equal(files, exercise.start)) answers.set(exercise, files)
    } catch (error) {
      answers.set(exercise, toError(error))
    }
  return { student: basename(path), answers }
}
