import { requireWritable, writeFileAtomically } from '../../corpus/atomic-write.ts'
import { shippedCourse } from '../../learn/grading/bundled-course.ts'
import { findExercise, readCourse } from '../../learn/grading/course-folder.ts'
import type { ExerciseFolder } from '../../learn/grading/exercise-folder.ts'
import { type GradedAnswer, listGrades, type StudentGrades } from '../../learn/grading/gradebook.ts'
import { type GradeOptions, Grader, type LabParts } from '../../learn/grading/grader.ts'
import { SandboxPool } from '../../learn/grading/sandbox-pool.ts'
import { readSubmissions, type Submission } from '../../learn/grading/submissions.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { createInterruptSignal } from '../interruption.ts'
import { parseJobs } from '../options/jobs.ts'
import { formatClassTable, formatStudentTable } from '../output/class-table.ts'
import { console } from '../output/console.ts'
import { ProgressLine } from '../output/progress-line.ts'
import {
  formatGradesAsCsv,
  formatGradesAsJunit,
  formatGradesForGradescope,
} from '../reporters/grade-files.ts'

export interface GradeCommandOptions {
  readonly course?: string
  /** A secret from which the grading seeds are derived, instead of using the public seeds. */
  readonly salt?: string
  readonly jobs?: string
  /** The names of the exercises that count, separated by commas. */
  readonly only?: string
  readonly json?: true
  /** The files to write the grades to. */
  readonly csv?: string
  readonly junit?: string
  readonly gradescope?: string
}

/**
 * `lightcone grade`: grades one student's answers to the course's exercises, or a class with one
 * folder per student.
 */
export async function gradeCommand(
  folder: string,
  options: GradeCommandOptions,
): Promise<ExitCode> {
  const startTime = Date.now()
  const course = readCourse(options.course ?? shippedCourse)
  const selected = options.only?.split(',').map((name) => findExercise(course, name.trim()))
  const exercises = course.exercises.filter((exercise) => selected?.includes(exercise) ?? true)
  const jobs = parseJobs(options.jobs)
  // Gradescope needs a result even for a student who has handed in nothing.
  const allowsEmpty = options.gradescope !== undefined
  const submissions = readSubmissions(folder, exercises, { allowsEmpty })
  checkOutputFiles(options, submissions)

  const sandboxes = new SandboxPool({ jobs })
  const grader = new Grader(sandboxes)
  const signal = createInterruptSignal()
  const parts = new Map<ExerciseFolder, LabParts>()
  let graded: GradedAnswer[]
  try {
    for (const exercise of exercises) parts.set(exercise, await grader.getParts(exercise))
    graded = await gradeAll(submissions, grader, jobs, { salt: options.salt, signal })
  } finally {
    await sandboxes.end()
  }

  if (options.json) for (const answer of graded) console.log(JSON.stringify(toJsonRecord(answer)))
  else console.log(formatClassTable(exercises, graded))
  // Points would be misleading, because the remaining answers would count as missing.
  if (signal.aborted) return exitCodes.interrupted
  const students = submissions.map(({ student }) => listGrades(student, parts, graded))
  if (!options.json) console.log(`\n${formatStudentTable(students)}`)
  writeOutputFiles(students, options, Date.now() - startTime)
  const isPassed = graded.length > 0 && graded.every(({ attempt }) => attempt.verdict.passed)
  return isPassed ? exitCodes.ok : exitCodes.violated
}

/** Grades all answers, `jobs` at a time. If interrupted, returns those that were finished. */
async function gradeAll(
  submissions: readonly Submission[],
  grader: Grader,
  jobs: number,
  options: GradeOptions,
): Promise<GradedAnswer[]> {
  const tasks = submissions.flatMap(({ student, answers }) =>
    [...answers].map(([exercise, files]) => ({ student, exercise, files })),
  )
  const progressLine = new ProgressLine(process.stderr)
  const results: (GradedAnswer | undefined)[] = []
  const remaining = tasks.entries()
  let done = 0
  const gradeRemaining = async () => {
    for (const [index, { student, exercise, files }] of remaining) {
      progressLine.show(() => `${done} of ${tasks.length} answers graded`)
      const attempt = await grader.grade(exercise, files, options)
      if (options.signal?.aborted) return
      results[index] = { student, exercise, attempt }
      done++
    }
  }
  try {
    await Promise.all(Array.from({ length: jobs }, gradeRemaining))
  } finally {
    progressLine.clear()
  }
  return results.filter((result) => result !== undefined)
}

/** @throws UsageError before any grading, if its results could not be written. */
function checkOutputFiles(options: GradeCommandOptions, submissions: readonly Submission[]): void {
  for (const option of ['csv', 'junit', 'gradescope'] as const)
    if (options[option] !== undefined) requireWritable(options[option], `--${option}`)
  if (options.gradescope !== undefined && submissions.length > 1)
    throw new UsageError(
      `Expected one student's answers for --gradescope, got ${submissions.length} students. Name one student's folder, or use --csv.`,
    )
}

function writeOutputFiles(
  students: readonly StudentGrades[],
  { csv, junit, gradescope }: GradeCommandOptions,
  elapsedMs: number,
): void {
  const write = (path: string, text: string) =>
    writeFileAtomically(path, [Buffer.from(text)], 'the grades')
  if (csv !== undefined) write(csv, formatGradesAsCsv(students))
  if (junit !== undefined) write(junit, formatGradesAsJunit(students, elapsedMs))
  if (gradescope !== undefined) write(gradescope, formatGradesForGradescope(students[0]!))
}

function toJsonRecord({ student, exercise, attempt: { verdict, printed } }: GradedAnswer) {
  // `found` is the feedback, `printed` the answer's console output, and `run` the run to show.
  const { passed, found, run, parts } = verdict
  return { student, exercise: exercise.name, passed, found, printed, run, parts }
}
