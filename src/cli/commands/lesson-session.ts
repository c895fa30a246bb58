import { emitKeypressEvents } from 'node:readline'
import { formatCommand } from '../../corpus/shell-command.ts'
import { type CourseFolder, findNextExercise } from '../../learn/grading/course-folder.ts'
import type { AnswerFiles, ExerciseFolder } from '../../learn/grading/exercise-folder.ts'
import type { Attempt, Grader } from '../../learn/grading/grader.ts'
import type { SandboxPool } from '../../learn/grading/sandbox-pool.ts'
import { findTypeErrors } from '../../learn/grading/type-errors.ts'
import { readAnswer, type Workspace } from '../../learn/grading/workspace.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { watchSaves } from '../file-watcher.ts'
import { colorize } from '../output/colors.ts'
import { console } from '../output/console.ts'
import {
  type ExerciseStatus,
  formatContents,
  formatDebrief,
  formatLesson,
  formatSolution,
  formatStatus,
} from '../output/lesson-text.ts'
import { showAttempt, writeAttemptReport } from '../pages/attempt-page.ts'

export interface LessonOptions {
  /** Do only the last exercise of each topic. */
  readonly fast?: true
  /** Grade only this part of a lab. */
  readonly part?: string
  /** A secret from which the grading seeds are derived, instead of using the public seeds. */
  readonly salt?: string
  /** Where to write the failing run as an HTML report. */
  readonly report?: string
}

interface LessonResources {
  readonly course: CourseFolder
  readonly workspace: Workspace
  readonly grader: Grader
  /** The grader's sandboxes. */
  readonly sandboxes: SandboxPool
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

/** Creates an interactive terminal session that works through one exercise at a time. */
export function createLessonSession(
  { course, workspace, grader, sandboxes }: LessonResources,
  options: LessonOptions,
) {
  let currentExercise: ExerciseFolder | null = null
  let status: ExerciseStatus = { attempt: null, typeErrors: [] }
  /** Cancels the latest attempt and stops watching its files. */
  let latestAttempt = new AbortController()
  /** The part to grade. It applies only to the lab that the command names. */
  let part = options.part

  /** Grades an exercise once and prints the result. */
  async function gradeOnce(exercise: ExerciseFolder | null): Promise<ExitCode> {
    if (exercise === null) {
      console.log(formatContents(course, workspace, null))
      return exitCodes.ok
    }
    workspace.begin(exercise)
    console.log(formatLesson(course, workspace, exercise))
    const [attempt, typeErrors] = await Promise.all([grade(exercise), checkTypes(exercise)])
    console.log(`\n${formatStatus({ attempt, typeErrors })}`)
    const { run, passed } = attempt.verdict
    const { report } = options
    if (report !== undefined && run !== null) {
      const files = readFiles(exercise)
      console.log(`\n${await writeAttemptReport({ workspace, exercise, files, run }, report)}`)
    } else if (report !== undefined)
      console.log('\nThere is no run to show, so no report was written.')
    else if (run !== null && !passed && exercise.isLab)
      console.log('\nAdd --report run.html to open this run in the trace viewer.')
    if (solves(attempt)) {
      workspace.markDone(exercise)
      console.log(`\n${formatDebrief(exercise)}`)
    }
    return passed ? exitCodes.ok : exitCodes.violated
  }

  /** Handles key presses until the user quits. */
  async function runInteractive(first: ExerciseFolder | null): Promise<ExitCode> {
    const { stdin } = process
    emitKeypressEvents(stdin)
    stdin.setRawMode(true)
    stdin.resume()
    try {
      return await new Promise((resolve, reject) => {
        stdin.on('keypress', (_, { name, ctrl }: { name?: string; ctrl: boolean }) => {
          if (ctrl && name === 'c') resolve(exitCodes.interrupted)
          else if (name === 'q') resolve(exitCodes.ok)
          else handleKey(name ?? '').catch(reject)
        })
        openExercise(first).catch(reject)
      })
    } finally {
      latestAttempt.abort()
      stdin.setRawMode(false)
      stdin.pause()
      console.log(`\nTo continue: ${formatCommand('learn')}`)
    }
  }

  async function handleKey(key: string): Promise<void> {
    const exercise = currentExercise
    if (key === 'l') show(formatContents(course, workspace, exercise))
    if (exercise === null) return
    const isDone = workspace.isDone(exercise)
    if (key === 'n' || (key === 'return' && isDone)) {
      part = undefined
      await openExercise(findNextExercise(course, workspace, options.fast, exercise))
    } else if (key === 'r') await gradeAndShow()
    else if (key === 'h') {
      workspace.revealHint(exercise)
      render()
    } else if (key === 'x') {
      const backupPaths = workspace.reset(exercise)
      await gradeAndShow()
      if (backupPaths.length > 0)
        console.log(`Your previous answer is saved in ${backupPaths.join(', ')}.`)
    } else if (key === 's')
      console.log(
        isDone
          ? `\n${formatSolution(exercise)}`
          : '\nThe solution is shown once you have done it; h gives a hint.',
      )
    else if (key === 'o') {
      const run = status.attempt?.verdict.run ?? null
      if (run === null) return console.log('\nThere is no run to be shown.')
      console.log(colorize('dim', '\nWriting the report …'))
      console.log(await showAttempt({ workspace, exercise, files: readFiles(exercise), run }))
    }
  }

  async function openExercise(exercise: ExerciseFolder | null): Promise<void> {
    latestAttempt.abort()
    currentExercise = exercise
    if (exercise === null) {
      show(
        `${formatContents(course, workspace, null)}\n\n${colorize('green', 'All is done.')} Any exercise can be opened again by its name.`,
      )
      return
    }
    workspace.begin(exercise)
    await gradeAndShow()
  }

  /** Cancels the running attempt and starts another, which the next save cancels in turn. */
  async function gradeAndShow(): Promise<void> {
    const exercise = currentExercise
    if (exercise === null) return
    latestAttempt.abort()
    latestAttempt = new AbortController()
    const { signal } = latestAttempt
    // Listed for each attempt, because the student may add files to a lab.
    const paths = Object.keys(readFiles(exercise)).map((file) =>
      workspace.getFilePath(exercise, file),
    )
    const unwatch = watchSaves(paths, ({ mtimeMs }) => {
      if (mtimeMs > 0) gradeAndShow().catch((error) => console.log(error.message))
    })
    signal.addEventListener('abort', unwatch)
    status = { attempt: null, typeErrors: [] }
    render()
    console.log(colorize('dim', 'Running it …'))
    const attempt = await grade(exercise, signal)
    if (signal.aborted) return
    status = { attempt, typeErrors: [] }
    if (solves(attempt)) workspace.markDone(exercise)
    render()
    // Starts a sandbox ahead of time, so that the next attempt does not wait for one.
    sandboxes.prepare()
    // Type checking uses all cores and usually finds nothing, so show the verdict first.
    const typeErrors = await checkTypes(exercise)
    if (signal.aborted || typeErrors.length === 0) return
    status = { attempt, typeErrors }
    render()
  }

  function grade(exercise: ExerciseFolder, signal?: AbortSignal): Promise<Attempt> {
    return grader.grade(exercise, readFiles(exercise), { salt: options.salt, part, signal })
  }

  /** Returns the student's answer or, if there is none, the starter code. */
  function readFiles(exercise: ExerciseFolder): AnswerFiles {
    return readAnswer(workspace.path, exercise) ?? exercise.start
  }

  /** Whether an attempt passed the whole exercise, rather than one part. */
  function solves(attempt: Attempt | null): boolean {
    return part === undefined && attempt?.verdict.passed === true
  }

  function checkTypes(exercise: ExerciseFolder): Promise<readonly string[]> {
    const files = Object.keys(readFiles(exercise))
    return findTypeErrors(
      files.map((file) => workspace.getFilePath(exercise, file)),
      workspace.path,
    )
  }

  function render(): void {
    const exercise = currentExercise
    if (exercise === null) return
    const isPassed = solves(status.attempt)
    show(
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
  function show(text: string): void {
    process.stdout.write(`\x1b[2J\x1b[H${text}\n`)
  }

  return { gradeOnce, runInteractive }
}
