import { emitKeypressEvents } from 'node:readline'
import { formatCommand } from '../../corpus/shell-command.ts'
import { shippedCourse } from '../../learn/grading/bundled-course.ts'
import {
  type CourseFolder,
  type ExerciseFolder,
  findExercise,
  readCourse,
} from '../../learn/grading/course-folder.ts'
import { validateCourse } from '../../learn/grading/course-validation.ts'
import { findNextExercise } from '../../learn/grading/exercise-order.ts'
import { type Attempt, SandboxPool } from '../../learn/grading/sandbox-pool.ts'
import { findTypeErrors } from '../../learn/grading/type-errors.ts'
import { Workspace } from '../../learn/grading/workspace.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { watchSaves } from '../file-watcher.ts'
import { colorize } from '../output/colors.ts'
import { console } from '../output/console.ts'
import {
  type ExerciseStatus,
  formatContents,
  formatDebrief,
  formatLesson,
  formatStatus,
} from '../output/lesson-text.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { showAttempt } from '../pages/attempt-page.ts'
import { siteCommand } from './site-command.ts'

export interface LearnCommandOptions {
  readonly course?: string
  /** The folder for the student's answers. */
  readonly folder?: string
  /** Do only the last exercise of each topic. */
  readonly fast?: true
  readonly list?: true
  /** Validate the course instead of taking it. */
  readonly check?: true
  /** Export the course as a static website into this folder. */
  readonly site?: string
}

/** Time (ms) and memory (MB) limits for one attempt. */
const limits = { time: 30_000, memory: 1024 }

/**
 * `lightcone learn`: shows an exercise and grades its file on every save. Without a terminal,
 * grades it once.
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
      ? findNextExercise(course, workspace, { fast: options.fast ?? false })
      : findExercise(course, name)
  if (options.list) {
    console.log(formatContents(course, workspace, first))
    return exitCodes.ok
  }
  workspace.open()
  const lesson = new LessonSession(course, workspace, options.fast ?? false)
  try {
    if (!(process.stdin.isTTY && process.stdout.isTTY)) return await lesson.gradeOnce(first)
    return await lesson.runInteractive(first)
  } finally {
    await lesson.end()
  }
}

/** `--check`, for course authors: validates every exercise of a course. */
async function checkCourse(course: CourseFolder): Promise<ExitCode> {
  const sandboxes = new SandboxPool(limits)
  const progressLine = new ProgressLine(process.stderr)
  let [done, invalid] = [0, 0]
  try {
    for await (const problems of validateCourse(course, sandboxes)) {
      done++
      progressLine.clear()
      if (problems.length > 0) invalid++
      for (const problem of problems) console.log(`✗ ${problem}`)
      progressLine.show(() => `${done} of ${course.exercises.length} exercises checked`)
    }
  } finally {
    progressLine.clear()
    await sandboxes.end()
  }
  console.log(`${done - invalid} of ${done} exercises are valid.`)
  return invalid === 0 ? exitCodes.ok : exitCodes.violated
}

const KEY_BINDINGS = {
  n: 'next',
  h: 'hint',
  r: 'run again',
  o: 'open the trace viewer',
  s: 'see the solution',
  l: 'list',
  x: 'start over',
  q: 'quit',
} as const

/** An interactive terminal session that works through one exercise at a time. */
class LessonSession {
  private readonly course: CourseFolder
  private readonly workspace: Workspace
  private readonly lastExercisesOnly: boolean
  private readonly sandboxes = new SandboxPool(limits)
  private exercise: ExerciseFolder | null = null
  private status: ExerciseStatus = { attempt: null, typeErrors: [] }
  /** Incremented for each attempt, so that late results of an older attempt are ignored. */
  private latestAttemptId = 0
  private unwatch: (() => void) | null = null

  constructor(course: CourseFolder, workspace: Workspace, lastExercisesOnly: boolean) {
    this.course = course
    this.workspace = workspace
    this.lastExercisesOnly = lastExercisesOnly
  }

  /** Grades an exercise once and prints the result. */
  async gradeOnce(exercise: ExerciseFolder | null): Promise<ExitCode> {
    const { course, workspace } = this
    if (exercise === null) {
      console.log(formatContents(course, workspace, null))
      return exitCodes.ok
    }
    workspace.begin(exercise)
    console.log(formatLesson(course, workspace, exercise))
    const [attempt, typeErrors] = await Promise.all([
      this.grade(exercise),
      this.findTypeErrors(exercise),
    ])
    console.log(`\n${formatStatus({ attempt, typeErrors })}`)
    if (!attempt.verdict.passed) return exitCodes.violated
    workspace.markDone(exercise)
    console.log(`\n${formatDebrief(exercise)}`)
    return exitCodes.ok
  }

  /** Handles key presses until the user quits. */
  async runInteractive(first: ExerciseFolder | null): Promise<ExitCode> {
    const { stdin } = process
    emitKeypressEvents(stdin)
    stdin.setRawMode(true)
    stdin.resume()
    try {
      return await new Promise((resolve, reject) => {
        stdin.on('keypress', (_, { name, ctrl }: { name?: string; ctrl: boolean }) => {
          if (ctrl && name === 'c') resolve(exitCodes.interrupted)
          else if (name === 'q') resolve(exitCodes.ok)
          else this.handleKey(name ?? '').catch(reject)
        })
        this.openExercise(first).catch(reject)
      })
    } finally {
      this.stopWatching()
      stdin.setRawMode(false)
      stdin.pause()
      console.log(`\nTo continue: ${formatCommand('learn')}`)
    }
  }

  async end(): Promise<void> {
    await this.sandboxes.end()
  }

  private async handleKey(key: string): Promise<void> {
    const { workspace, exercise, status } = this
    if (key === 'l') this.show(formatContents(this.course, workspace, exercise))
    if (exercise === null) return
    const isDone = workspace.isDone(exercise)
    if (key === 'n' || (key === 'return' && isDone))
      await this.openExercise(this.findNext(exercise))
    else if (key === 'r') await this.gradeAndShow()
    else if (key === 'h') {
      workspace.revealHint(exercise)
      this.render()
    } else if (key === 'x') {
      const backupPath = workspace.reset(exercise)
      await this.gradeAndShow()
      console.log(`Your previous answer is saved in ${backupPath}.`)
    } else if (key === 's')
      console.log(
        isDone
          ? `\n${exercise.solution}`
          : '\nThe solution is shown once you have done it; h gives a hint.',
      )
    else if (key === 'o') {
      const run = status.attempt?.verdict.run ?? null
      if (run === null) return console.log('\nThere is no run to be shown.')
      console.log(colorize('dim', '\nWriting the report …'))
      console.log(await showAttempt(workspace, exercise, run))
    }
  }

  /** Returns the next unfinished exercise, wrapping around at the end. */
  private findNext(exercise: ExerciseFolder): ExerciseFolder | null {
    return findNextExercise(this.course, this.workspace, {
      fast: this.lastExercisesOnly,
      after: exercise,
    })
  }

  private async openExercise(exercise: ExerciseFolder | null): Promise<void> {
    this.stopWatching()
    this.exercise = exercise
    if (exercise === null) {
      this.show(
        `${formatContents(this.course, this.workspace, null)}\n\n${colorize('green', 'All is done.')} Any exercise can be opened again by its name.`,
      )
      return
    }
    this.workspace.begin(exercise)
    this.unwatch = watchSaves([this.workspace.getFilePath(exercise)], ({ mtimeMs }) => {
      if (mtimeMs > 0) this.gradeAndShow().catch(() => {})
    })
    await this.gradeAndShow()
  }

  private stopWatching(): void {
    this.unwatch?.()
    this.latestAttemptId++
  }

  private async gradeAndShow(): Promise<void> {
    const { exercise } = this
    if (exercise === null) return
    const attemptId = ++this.latestAttemptId
    this.status = { attempt: null, typeErrors: [] }
    this.render()
    console.log(colorize('dim', 'Running it …'))
    const attempt = await this.grade(exercise)
    if (attemptId !== this.latestAttemptId) return
    this.status = { attempt, typeErrors: [] }
    if (attempt.verdict.passed) this.workspace.markDone(exercise)
    this.render()
    this.sandboxes.prepare()
    // Type checking uses all cores and usually finds nothing, so show the verdict first.
    const typeErrors = await this.findTypeErrors(exercise)
    if (attemptId !== this.latestAttemptId || typeErrors.length === 0) return
    this.status = { attempt, typeErrors }
    this.render()
  }

  /** Grades the student's answer or, if there is none, the starter code (`start`). */
  private grade(exercise: ExerciseFolder): Promise<Attempt> {
    return this.sandboxes.grade(
      exercise.checkerPath,
      this.workspace.readAnswer(exercise) ?? exercise.start,
    )
  }

  private findTypeErrors(exercise: ExerciseFolder): Promise<readonly string[]> {
    return findTypeErrors(this.workspace.getFilePath(exercise), this.workspace.path)
  }

  private render(): void {
    const { course, workspace, exercise, status } = this
    if (exercise === null) return
    const isPassed = status.attempt?.verdict.passed ?? false
    this.show(
      [
        formatLesson(course, workspace, exercise),
        '',
        formatStatus(status),
        ...(isPassed ? ['', formatDebrief(exercise)] : []),
        '',
        Object.entries(KEY_BINDINGS)
          .filter(([key]) => key !== 's' || isPassed)
          .map(([key, meaning]) => `${colorize('bold', key)} ${meaning}`)
          .join('  '),
      ].join('\n'),
    )
  }

  /** Clears the screen and prints `text`. The scrollback is preserved. */
  private show(text: string): void {
    process.stdout.write(`\x1b[2J\x1b[H${text}\n`)
  }
}
