import { emitKeypressEvents } from 'node:readline'
import { commandText } from '../../corpus/command-text.ts'
import { shippedCourse } from '../../learn/grading/bundled-course.ts'
import {
  type CourseFolder,
  type ExerciseFolder,
  exerciseOf,
  readCourse,
} from '../../learn/grading/course-folder.ts'
import { complaintsAbout } from '../../learn/grading/course-validation.ts'
import { nextExercise } from '../../learn/grading/exercise-order.ts'
import { type Attempt, Cells } from '../../learn/grading/sandbox-pool.ts'
import { typeErrorsIn } from '../../learn/grading/type-errors.ts'
import { Workspace } from '../../learn/grading/workspace.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { watchSaves } from '../file-watcher.ts'
import { paint } from '../output/colors.ts'
import { console } from '../output/console.ts'
import {
  afterwardsText,
  contentsText,
  lessonText,
  type Standing,
  standingText,
} from '../output/lesson-text.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { showAttempt } from '../pages/attempt-page.ts'
import { siteCommand } from './site-command.ts'

export interface LearnCommandOptions {
  readonly course?: string
  readonly folder?: string
  readonly fast?: true
  readonly list?: true
  readonly check?: true
  readonly site?: string
}

/** What one attempt may take. */
const limits = { time: 30_000, memory: 1024 }

/**
 * `lightcone learn`: shows an exercise, judges its file whenever it is saved, and goes on to the next. Without a terminal,
 * the file is judged once.
 */
export async function learnCommand(
  name: string | undefined,
  options: LearnCommandOptions,
): Promise<ExitCode> {
  const course = readCourse(options.course ?? shippedCourse)
  if (options.check) return await checkCourse(course)
  if (options.site !== undefined) return await siteCommand(course, options.site)
  const workspace = Workspace.at(options.folder)
  const first =
    name === undefined
      ? nextExercise(course, workspace, { fast: options.fast ?? false })
      : exerciseOf(course, name)
  if (options.list) {
    console.log(contentsText(course, workspace, first))
    return exitCodes.ok
  }
  workspace.open()
  const lesson = new Lesson(course, workspace, options.fast ?? false)
  try {
    if (!(process.stdin.isTTY && process.stdout.isTTY)) return await lesson.judgeOnce(first)
    return await lesson.attend(first)
  } finally {
    await lesson.end()
  }
}

/** For who writes exercises: whether all of a course are as they say. */
async function checkCourse(course: CourseFolder): Promise<ExitCode> {
  const cells = new Cells(limits)
  const line = new ProgressLine(process.stderr)
  let [done, wrong] = [0, 0]
  try {
    for await (const complaints of complaintsAbout(course, cells)) {
      done++
      line.clear()
      if (complaints.length > 0) wrong++
      for (const complaint of complaints) console.log(`✗ ${complaint}`)
      line.show(() => `${done} of ${course.exercises.length} exercises checked`)
    }
  } finally {
    line.clear()
    await cells.end()
  }
  console.log(`${done - wrong} of ${done} exercises are as they say.`)
  return wrong === 0 ? exitCodes.ok : exitCodes.violated
}

const keys = {
  n: 'next',
  h: 'hint',
  r: 'run again',
  o: 'open the run as a page',
  s: 'see the solution',
  l: 'list',
  x: 'begin it anew',
  q: 'quit',
} as const

/** Somebody before a terminal, who works on one exercise at a time. */
class Lesson {
  private readonly course: CourseFolder
  private readonly workspace: Workspace
  private readonly fast: boolean
  private readonly cells = new Cells(limits)
  private exercise: ExerciseFolder | null = null
  private standing: Standing = { attempt: null, typeErrors: [] }
  /** Counts attempts, so that what comes late of an older one is not shown. */
  private attempts = 0
  private unwatch: (() => void) | null = null

  constructor(course: CourseFolder, workspace: Workspace, fast: boolean) {
    this.course = course
    this.workspace = workspace
    this.fast = fast
  }

  /** Judges the file of an exercise, and says what came of it. */
  async judgeOnce(exercise: ExerciseFolder | null): Promise<ExitCode> {
    const { course, workspace } = this
    if (exercise === null) {
      console.log(contentsText(course, workspace, null))
      return exitCodes.ok
    }
    workspace.begin(exercise)
    console.log(lessonText(course, workspace, exercise))
    const [attempt, typeErrors] = await Promise.all([this.graded(exercise), this.typeErrors(exercise)])
    console.log(`\n${standingText({ attempt, typeErrors })}`)
    if (!attempt.verdict.passed) return exitCodes.violated
    workspace.markDone(exercise)
    console.log(`\n${afterwardsText(exercise)}`)
    return exitCodes.ok
  }

  /** Until somebody quits. */
  async attend(first: ExerciseFolder | null): Promise<ExitCode> {
    const { stdin } = process
    emitKeypressEvents(stdin)
    stdin.setRawMode(true)
    stdin.resume()
    try {
      return await new Promise((resolve, reject) => {
        stdin.on('keypress', (_, { name, ctrl }: { name?: string; ctrl: boolean }) => {
          if (ctrl && name === 'c') resolve(exitCodes.interrupted)
          else if (name === 'q') resolve(exitCodes.ok)
          else this.press(name ?? '').catch(reject)
        })
        this.turnTo(first).catch(reject)
      })
    } finally {
      this.leave()
      stdin.setRawMode(false)
      stdin.pause()
      console.log(`\nTo go on: ${commandText('learn')}`)
    }
  }

  async end(): Promise<void> {
    await this.cells.end()
  }

  private async press(key: string): Promise<void> {
    const { workspace, exercise, standing } = this
    if (key === 'l') this.show(contentsText(this.course, workspace, exercise))
    if (exercise === null) return
    const isDone = workspace.isDone(exercise)
    if (key === 'n' || (key === 'return' && isDone)) await this.turnTo(this.after(exercise))
    else if (key === 'r') await this.judge()
    else if (key === 'h') {
      workspace.takeHint(exercise)
      this.showAll()
    } else if (key === 'x') {
      const kept = workspace.reset(exercise)
      await this.judge()
      console.log(`What you had is in ${kept}.`)
    } else if (key === 's')
      console.log(
        isDone ? `\n${exercise.solution}` : '\nThe solution is shown once you have done it; h gives a hint.',
      )
    else if (key === 'o') {
      const run = standing.attempt?.verdict.run ?? null
      if (run === null) return console.log('\nThere is no run to be shown.')
      console.log(paint('dim', '\nWriting the page …'))
      console.log(await showAttempt(workspace, exercise, run))
    }
  }

  /** The one behind it that is not done; at the end, the first of all that are left. */
  private after(exercise: ExerciseFolder): ExerciseFolder | null {
    return nextExercise(this.course, this.workspace, { fast: this.fast, after: exercise })
  }

  private async turnTo(exercise: ExerciseFolder | null): Promise<void> {
    this.leave()
    this.exercise = exercise
    if (exercise === null) {
      this.show(
        `${contentsText(this.course, this.workspace, null)}\n\n${paint('green', 'All is done.')} Any exercise can be opened again by its name.`,
      )
      return
    }
    this.workspace.begin(exercise)
    this.unwatch = watchSaves([this.workspace.fileOf(exercise)], ({ mtimeMs }) => {
      if (mtimeMs > 0) this.judge().catch(() => {})
    })
    await this.judge()
  }

  private leave(): void {
    this.unwatch?.()
    this.attempts++
  }

  private async judge(): Promise<void> {
    const { exercise } = this
    if (exercise === null) return
    const number = ++this.attempts
    this.standing = { attempt: null, typeErrors: [] }
    this.showAll()
    console.log(paint('dim', 'Running it …'))
    const attempt = await this.graded(exercise)
    if (number !== this.attempts) return
    this.standing = { attempt, typeErrors: [] }
    if (attempt.verdict.passed) this.workspace.markDone(exercise)
    this.showAll()
    this.cells.prepare()
    // TypeScript mostly has nothing to say, and takes all cores for it: the verdict does not wait.
    const typeErrors = await this.typeErrors(exercise)
    if (number !== this.attempts || typeErrors.length === 0) return
    this.standing = { attempt, typeErrors }
    this.showAll()
  }

  private graded(exercise: ExerciseFolder): Promise<Attempt> {
    return this.cells.grade(exercise.judge, this.workspace.answerTo(exercise) ?? exercise.start)
  }

  private typeErrors(exercise: ExerciseFolder): Promise<readonly string[]> {
    return typeErrorsIn(this.workspace.fileOf(exercise), this.workspace.path)
  }

  private showAll(): void {
    const { course, workspace, exercise, standing } = this
    if (exercise === null) return
    const isPassed = standing.attempt?.verdict.passed ?? false
    this.show(
      [
        lessonText(course, workspace, exercise),
        '',
        standingText(standing),
        ...(isPassed ? ['', afterwardsText(exercise)] : []),
        '',
        Object.entries(keys)
          .filter(([key]) => key !== 's' || isPassed)
          .map(([key, meaning]) => `${paint('bold', key)} ${meaning}`)
          .join('  '),
      ].join('\n'),
    )
  }

  /** On a screen of its own beginning; what was there before can still be scrolled to. */
  private show(text: string): void {
    process.stdout.write(`\x1b[2J\x1b[H${text}\n`)
  }
}
