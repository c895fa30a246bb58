import { existsSync, readdirSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { isFolder } from '../../corpus/project.ts'
import { UsageError } from '../../kernel/errors.ts'
import { shippedCourse } from '../../learn/grading/bundled-course.ts'
import {
  type CourseFolder,
  type ExerciseFolder,
  readCourse,
} from '../../learn/grading/course-folder.ts'
import { SandboxPool } from '../../learn/grading/sandbox-pool.ts'
import { Workspace } from '../../learn/grading/workspace.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { createInterruptSignal } from '../interruption.ts'
import { parseJobs } from '../options/jobs.ts'
import { formatClassTable, type GradedAnswer } from '../output/class-table.ts'
import { console } from '../output/console.ts'
import { ProgressLine } from '../output/progress-line.ts'

export interface GradeCommandOptions {
  readonly course?: string
  /** A secret from which the grading seeds are derived, instead of using the public seeds. */
  readonly salt?: string
  readonly jobs?: string
  readonly json?: true
}

/** Time (ms) and memory (MB) limits for one submission. */
const limits = { time: 30_000, memory: 1024 }

/**
 * `lightcone grade`: grades one student's answers to the course's exercises, or a class with one
 * folder per student.
 */
export async function gradeCommand(
  folder: string,
  options: GradeCommandOptions,
): Promise<ExitCode> {
  const course = readCourse(options.course ?? shippedCourse)
  const jobs = parseJobs(options.jobs)
  const tasks = findSubmissions(folder, course)
  const sandboxes = new SandboxPool(limits)
  const progressLine = new ProgressLine(process.stderr)
  const signal = createInterruptSignal()
  const gradedAnswers: (GradedAnswer | undefined)[] = []
  let [nextIndex, done] = [0, 0]
  const gradeRemaining = async () => {
    while (nextIndex < tasks.length && !signal.aborted) {
      const index = nextIndex++
      const { student, exercise, answer } = tasks[index]!
      progressLine.show(() => `${done} of ${tasks.length} answers graded`)
      const attempt = await sandboxes.grade(exercise.checkerPath, answer, options.salt ?? null)
      gradedAnswers[index] = { student, exercise, attempt }
      done++
    }
  }
  try {
    await Promise.all(Array.from({ length: Math.min(jobs, tasks.length) }, gradeRemaining))
  } finally {
    progressLine.clear()
    await sandboxes.end()
  }
  const graded = gradedAnswers.filter((gradedAnswer) => gradedAnswer !== undefined)
  if (options.json)
    for (const gradedAnswer of graded) console.log(JSON.stringify(toJsonRecord(gradedAnswer)))
  else console.log(formatClassTable(course.exercises, graded))
  if (signal.aborted) return exitCodes.interrupted
  return graded.every(({ attempt }) => attempt.verdict.passed) ? exitCodes.ok : exitCodes.violated
}

interface Submission {
  readonly student: string
  readonly exercise: ExerciseFolder
  readonly answer: string
}

/** Returns the answers in `folder`. If it has none, treats each subfolder as one student's. */
function findSubmissions(folder: string, course: CourseFolder): Submission[] {
  const path = resolve(folder)
  if (!isFolder(path)) {
    const problem = existsSync(path) ? 'is a file' : 'is not there'
    throw new UsageError(`Expected a folder with answers, got '${folder}', which ${problem}.`)
  }
  const directSubmissions = readStudentSubmissions(path, course)
  if (directSubmissions.length > 0) return directSubmissions
  const entries = readdirSync(path, { withFileTypes: true })
  const students = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name)
  const all = students.sort().flatMap((name) => readStudentSubmissions(join(path, name), course))
  if (all.length > 0) return all
  throw new UsageError(
    `Expected '${folder}' to have answers, such as ${course.exercises[0]!.name}.ts, or a folder with answers for each student; it has none.`,
  )
}

function readStudentSubmissions(path: string, { exercises }: CourseFolder): Submission[] {
  // Students may submit the answer files directly, or the workspace folder that the course created.
  const nestedWorkspace = join(path, 'lightcone-course')
  const workspace = new Workspace(existsSync(nestedWorkspace) ? nestedWorkspace : path)
  return exercises.flatMap((exercise) => {
    const answer = workspace.readAnswer(exercise)
    // Unmodified starter code does not count as an answer.
    return answer === null || answer === exercise.start
      ? []
      : [{ student: basename(path), exercise, answer }]
  })
}

function toJsonRecord({ student, exercise, attempt: { verdict, printed } }: GradedAnswer) {
  // `found` is the checker's message, `printed` the answer's console output, and `run` the run to
  // show.
  const { passed, found, run } = verdict
  return { student, exercise: exercise.name, passed, found, printed, run }
}
