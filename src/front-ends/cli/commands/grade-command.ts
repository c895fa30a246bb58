import { writeFileAtomically } from '../../../platform/corpus/atomic-write.ts'
import { fromKeys } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { ShownRun } from '../../learn/exercises/exercise.ts'
import { shippedCourse } from '../../learn/grading/bundled-course.ts'
import { findCopiedSolutions } from '../../learn/grading/copied-solution.ts'
import { readCourse, SITE_SELECTION, selectExercises } from '../../learn/grading/course-folder.ts'
import type { ExerciseFolder } from '../../learn/grading/exercise-folder.ts'
import { type GradedAnswer, listGrades } from '../../learn/grading/gradebook.ts'
import { type GradeOptions, Grader, type LabParts } from '../../learn/grading/grader.ts'
import { SandboxPool } from '../../learn/grading/sandbox-pool.ts'
import { readSubmissions, type Submission } from '../../learn/grading/submissions.ts'
import { createInterruptSignal, type ExitCode, exitCodes } from '../exit-codes.ts'
import { parseJobs } from '../options/jobs.ts'
import { requireOutputFile } from '../options/output-file.ts'
import { formatClassTable, formatStudentTable } from '../output/class-table.ts'
import { console, writeJsonLine } from '../output/console.ts'
import { ProgressLine } from '../output/progress-line.ts'
import {
  formatGradesAsCsv,
  formatGradesAsJunit,
  formatGradesForGradescope,
} from '../reporters/grade-files.ts'

interface GradeCommandOptions {
  readonly course?: string
  /** A secret from which the grading seeds are derived, instead of using the public seeds. */
  readonly salt?: string
  readonly jobs?: string
  /** The names of the exercises that count, separated by commas. */
  readonly only?: string
  readonly allowExternal?: true
  readonly json?: true
  /** The files to write the grades to. */
  readonly csv?: string
  readonly junit?: string
  readonly gradescope?: string
}

interface GradeAllOptions extends GradeOptions {
  readonly allowExternal: boolean
  /** Called after each answer, with all that are graded so far. */
  readonly onGraded: (answers: readonly GradedAnswer[]) => void
}

const UNFINISHED_MESSAGE =
  'Grading was stopped before it finished, perhaps by a limit on time or memory, so this score may be too low. Tell your teacher.'

const LABS_NOTE = `The total includes the labs, which the course's site omits. To count only what the site offers, add --only ${SITE_SELECTION}.`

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
  const exercises = selectExercises(course, options.only)
  const jobs = parseJobs(options.jobs)
  const { csv, junit, gradescope } = options
  checkOutputFiles(options)
  const expectsOne = gradescope !== undefined
  const { submissions, strayFiles } = readSubmissions(folder, course, exercises, { expectsOne })

  const sandboxes = new SandboxPool({ jobs })
  const grader = new Grader(sandboxes)
  const signal = createInterruptSignal()
  const parts = new Map<ExerciseFolder, LabParts>()
  const progressLine = new ProgressLine()
  // Gradescope needs a result even if this process is killed, so its file is always kept current.
  const updateGradescope = (answers: readonly GradedAnswer[], { isFinished = false } = {}) => {
    if (gradescope === undefined) return
    const submission = submissions[0]!
    const { items } = listGrades(submission, parts, answers)
    // Without the warning of a copy, which would tell the student when it is disguised well enough.
    const shown = submission.warnings.map((warning) => `Warning: ${warning}`)
    const messages = isFinished ? shown : [UNFINISHED_MESSAGE, ...shown]
    writeGrades(gradescope, formatGradesForGradescope(items, messages))
  }
  updateGradescope([])
  let graded: GradedAnswer[]
  const warnings: string[] = []
  try {
    progressLine.showIfSlow(() => 'loading the exercises')
    for (const exercise of exercises) parts.set(exercise, await grader.getParts(exercise))
    const { salt, allowExternal = false } = options
    graded = await gradeAll(submissions, grader, jobs, progressLine, {
      salt,
      signal,
      allowExternal,
      onGraded: updateGradescope,
    })
    progressLine.showIfSlow(() => 'checking that the solutions pass where no answer did')
    await checkJudges(graded, grader, { salt, signal, effort: 0 })
    for (const submission of signal.aborted ? [] : submissions)
      for (const warning of [...submission.warnings, ...(await listCopies(submission, grader))])
        warnings.push(`${submission.student}: ${warning}`)
  } finally {
    progressLine.clear()
    await sandboxes.end()
  }

  if (options.json) for (const answer of graded) writeJsonLine(toJsonRecord(answer))
  else console.log(formatClassTable(exercises, graded))
  // Points would be misleading, because the remaining answers would count as missing.
  if (signal.aborted) return exitCodes.interrupted
  const students = submissions.map((submission) => listGrades(submission, parts, graded))
  if (!options.json) console.log(`\n${formatStudentTable(students)}`)
  if (!options.json && options.only === undefined && lacksLabs(submissions, exercises))
    console.log(`\n${LABS_NOTE}`)
  if (csv !== undefined) writeGrades(csv, formatGradesAsCsv(students))
  if (junit !== undefined) writeGrades(junit, formatGradesAsJunit(students, Date.now() - startTime))
  updateGradescope(graded, { isFinished: true })
  for (const name of strayFiles)
    console.error(`Warning: ${name} is not graded: it is neither a folder nor a zip file.`)
  for (const warning of warnings) console.error(`Warning: ${warning}`)
  const isPassed = graded.length > 0 && graded.every(({ attempt }) => attempt.verdict.passed)
  return isPassed ? exitCodes.ok : exitCodes.violated
}

function writeGrades(path: string, text: string): void {
  writeFileAtomically(path, text, 'the grades')
}

/** Grades all answers, `jobs` at a time. If interrupted, returns those that were finished. */
async function gradeAll(
  submissions: readonly Submission[],
  grader: Grader,
  jobs: number,
  progressLine: ProgressLine,
  { allowExternal, onGraded, ...options }: GradeAllOptions,
): Promise<GradedAnswer[]> {
  const tasks = submissions.flatMap(({ student, answers, folders }) =>
    [...answers].map(([exercise, files]) => ({
      student,
      exercise,
      files,
      folder: folders.get(exercise),
    })),
  )
  const results: (GradedAnswer | undefined)[] = []
  const remaining = tasks.entries()
  const listGraded = () => results.filter((result) => result !== undefined)
  let done = 0
  let hasFailed = false
  const gradeRemaining = async () => {
    for (const [index, { student, exercise, files, folder }] of remaining) {
      progressLine.show(() => `${done} of ${tasks.length} answers graded`)
      const answerOptions = { ...options, programFolder: allowExternal ? folder : undefined }
      const attempt = await grader.grade(exercise, files, answerOptions).catch((error) => {
        hasFailed = true
        if (!(error instanceof UsageError)) throw error
        throw new UsageError(`Grading stopped at ${student}, without grades. ${error.message}`)
      })
      if (hasFailed || options.signal?.aborted) return
      results[index] = { student, exercise, attempt }
      done++
      onGraded(listGraded())
    }
  }
  await Promise.all(Array.from({ length: jobs }, gradeRemaining))
  return listGraded()
}

/**
 * Tells a broken judge from wrong answers, by running the solution wherever no student passed.
 * @throws UsageError if that fails too.
 */
async function checkJudges(
  graded: readonly GradedAnswer[],
  grader: Grader,
  options: GradeOptions,
): Promise<void> {
  for (const exercise of new Set(graded.map((answer) => answer.exercise))) {
    const [solution] = exercise.solutions
    const results = graded
      .filter((answer) => answer.exercise === exercise)
      .flatMap<{ name?: string; passed: boolean }>(
        ({ attempt: { verdict } }) => verdict.parts ?? verdict,
      )
    for (const part of new Set(results.map(({ name }) => name))) {
      if (!solution || results.some(({ name, passed }) => name === part && passed)) continue
      const { verdict } = await grader.grade(exercise, solution.files, { ...options, part })
      if (verdict.passed || options.signal?.aborted) continue
      throw new UsageError(
        `Grading stopped without grades, because the judge of ${exercise.name} rejects its own solution: ${verdict.found}`,
      )
    }
  }
}

async function listCopies({ answers }: Submission, grader: Grader): Promise<string[]> {
  const copies: string[] = []
  for (const [exercise, files] of answers) {
    if (!exercise.isLab || files instanceof Error) continue
    // The search parses in this process, so it gets only files that are within the compiler's limits.
    const answer = await grader.compile(exercise, files)
    if (answer instanceof Error) continue
    copies.push(
      ...findCopiedSolutions(
        exercise,
        fromKeys(answer.paths, (path) => files[path]!),
      ),
    )
  }
  return copies
}

/** Whether someone answered no lab, as on a site, although labs count. */
function lacksLabs(
  submissions: readonly Submission[],
  exercises: readonly ExerciseFolder[],
): boolean {
  const hasLab = (list: Iterable<ExerciseFolder>) => [...list].some(({ isLab }) => isLab)
  return (
    hasLab(exercises) &&
    submissions.some(({ answers }) => answers.size > 0 && !hasLab(answers.keys()))
  )
}

/** @throws UsageError before any grading, if its results could not be written. */
function checkOutputFiles(options: GradeCommandOptions): void {
  const formats = { csv: 'CSV', junit: 'XML', gradescope: 'Gradescope' } as const
  for (const option of ['csv', 'junit', 'gradescope'] as const)
    if (options[option] !== undefined)
      requireOutputFile(options[option], `--${option}`, formats[option])
}

function toJsonRecord({ student, exercise, attempt: { verdict, printed } }: GradedAnswer) {
  const { passed, found, run, parts } = verdict
  return {
    student,
    exercise: exercise.name,
    passed,
    found,
    printed: [...printed, ...(run?.printed ?? [])],
    run: omitInternalFields(run),
    parts: parts?.map((part) => ({ ...part, run: omitInternalFields(part.run) })),
  }
}

/** The data of the site's pictures is not a stable format. */
function omitInternalFields(run: ShownRun | null) {
  return run && { ...run, drawing: undefined, frames: undefined, printed: undefined }
}
