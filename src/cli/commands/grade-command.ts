import { existsSync, readdirSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { isFolder } from '../../corpus/project.ts'
import { UsageError } from '../../kernel/errors.ts'
import { shippedCourse } from '../../learn/grading/bundled-course.ts'
import { type CourseFolder, type ExerciseFolder, readCourse } from '../../learn/grading/course-folder.ts'
import { Cells } from '../../learn/grading/sandbox-pool.ts'
import { Workspace } from '../../learn/grading/workspace.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { interruption } from '../interruption.ts'
import { parseJobs } from '../options/jobs.ts'
import { classTable, type Mark } from '../output/class-table.ts'
import { console } from '../output/console.ts'
import { ProgressLine } from '../output/progress-line.ts'

export interface GradeCommandOptions {
  readonly course?: string
  readonly salt?: string
  readonly jobs?: string
  readonly json?: true
}

/** What one attempt may take. */
const limits = { time: 30_000, memory: 1024 }

/** `lightcone grade`: judges the answers of one student, or of a class with a folder each. */
export async function gradeCommand(folder: string, options: GradeCommandOptions): Promise<ExitCode> {
  const course = readCourse(options.course ?? shippedCourse)
  const jobs = parseJobs(options.jobs)
  const tasks = answersIn(folder, course)
  const cells = new Cells(limits)
  const line = new ProgressLine(process.stderr)
  const signal = interruption()
  const marks: (Mark | undefined)[] = []
  let [next, done] = [0, 0]
  const work = async () => {
    while (next < tasks.length && !signal.aborted) {
      const index = next++
      const { student, exercise, answer } = tasks[index]!
      line.show(() => `${done} of ${tasks.length} answers judged`)
      const attempt = await cells.grade(exercise.judge, answer, options.salt ?? null)
      marks[index] = { student, exercise, attempt }
      done++
    }
  }
  try {
    await Promise.all(Array.from({ length: Math.min(jobs, tasks.length) }, work))
  } finally {
    line.clear()
    await cells.end()
  }
  const judged = marks.filter((mark) => mark !== undefined)
  if (options.json) for (const mark of judged) console.log(JSON.stringify(recordOf(mark)))
  else console.log(classTable(course.exercises, judged))
  if (signal.aborted) return exitCodes.interrupted
  return judged.every(({ attempt }) => attempt.verdict.passed) ? exitCodes.ok : exitCodes.violated
}

interface GivenAnswer {
  readonly student: string
  readonly exercise: ExerciseFolder
  readonly answer: string
}

/** The answers in a folder; where it has none, those in its folders, each of which is a student's. */
function answersIn(folder: string, course: CourseFolder): GivenAnswer[] {
  const path = resolve(folder)
  if (!isFolder(path)) {
    const what = existsSync(path) ? 'is a file' : 'is not there'
    throw new UsageError(`Expected a folder with answers, got '${folder}', which ${what}.`)
  }
  const own = answersOf(path, course)
  if (own.length > 0) return own
  const entries = readdirSync(path, { withFileTypes: true })
  const students = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name)
  const all = students.sort().flatMap((name) => answersOf(join(path, name), course))
  if (all.length > 0) return all
  throw new UsageError(
    `Expected '${folder}' to have answers, such as ${course.exercises[0]!.name}.ts, or a folder with answers for each student; it has none.`,
  )
}

function answersOf(path: string, { exercises }: CourseFolder): GivenAnswer[] {
  // As they are handed in: whole, or in the folder that the course made.
  const inner = join(path, 'lightcone-course')
  const workspace = new Workspace(existsSync(inner) ? inner : path)
  return exercises.flatMap((exercise) => {
    const answer = workspace.answerTo(exercise)
    // Who has opened an exercise and not touched it has given no answer.
    return answer === null || answer === exercise.start ? [] : [{ student: basename(path), exercise, answer }]
  })
}

function recordOf({ student, exercise, attempt: { verdict, printed } }: Mark) {
  const { passed, found, run } = verdict
  return { student, exercise: exercise.name, passed, found, printed, run }
}
