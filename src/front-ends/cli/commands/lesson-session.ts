import { dirname } from 'node:path'
import { emitKeypressEvents } from 'node:readline'
import { listCommandFiles } from '../../../platform/runner/loader/imported-files.ts'
import { formatCommand } from '../../../platform/shell-command.ts'
import { getErrorMessage } from '../../../simulator/kernel/errors.ts'
import type { Attempt } from '../../learn/exercises/exercise.ts'
import {
  type CourseFolder,
  findNextExercise,
  findTopicChapter,
} from '../../learn/grading/course-folder.ts'
import type { AnswerFiles, ExerciseFolder } from '../../learn/grading/exercise-folder.ts'
import type { Grader } from '../../learn/grading/grader.ts'
import type { SandboxPool } from '../../learn/grading/sandbox-pool.ts'
import { findTypeErrors } from '../../learn/grading/type-errors.ts'
import { readAnswer, type Workspace } from '../../learn/grading/workspace.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { watchSaves } from '../file-watcher.ts'
import { colorize } from '../output/colors.ts'
import { console } from '../output/console.ts'
import {
  formatKeys,
  formatScreen,
  getTerminalSize,
  type LessonScreen,
} from '../output/lesson-screen.ts'
import {
  type ExerciseStatus,
  formatContents,
  formatDebrief,
  formatHints,
  formatLesson,
  formatSolution,
  formatStatus,
  listHeadlines,
} from '../output/lesson-text.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { showAttempt, writeAttemptReport } from '../pages/attempt-page.ts'
import { formatChapter, writeChapterPage } from '../pages/chapter-page.ts'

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
  c: 'chapter',
  r: 'run again',
  o: 'open the trace viewer',
  s: 'see the solution',
  l: 'list',
  x: 'start over',
  q: 'quit',
} as const

/** Creates an interactive terminal session that works through one exercise at a time. */
export class LessonSession {
  private readonly course: CourseFolder
  private readonly workspace: Workspace
  private readonly grader: Grader
  private readonly sandboxes: SandboxPool
  private readonly options: LessonOptions
  private currentExercise: ExerciseFolder | null = null
  private status: ExerciseStatus = { attempt: null, typeErrors: [] }
  /** The text that a key has put in place of the exercise and its feedback, such as a chapter. */
  private page: string | null = null
  /** The response to the latest key. */
  private notice = ''
  /** Cancels the latest attempt and stops watching its files. */
  private latestAttempt = new AbortController()
  /** The part to grade. It applies only to the lab that the command names. */
  private part: string | undefined

  constructor({ course, workspace, grader, sandboxes }: LessonResources, options: LessonOptions) {
    this.course = course
    this.workspace = workspace
    this.grader = grader
    this.sandboxes = sandboxes
    this.options = options
    this.part = options.part
  }

  /** Grades an exercise once and prints the result. */
  async gradeOnce(exercise: ExerciseFolder | null): Promise<ExitCode> {
    if (exercise === null) {
      console.log(formatContents(this.course, this.workspace, null))
      return exitCodes.ok
    }
    this.workspace.begin(exercise)
    console.log(formatLesson(this.course, this.workspace, exercise))
    const [attempt, typeErrors] = await Promise.all([
      this.grade(exercise),
      this.checkTypes(exercise),
    ])
    this.status = { attempt, typeErrors }
    const { run, passed } = attempt.verdict
    const screen = { ...this.createFeedback(exercise), body: '' }
    const print = (prompt: string) =>
      console.log(`\n${formatScreen({ ...screen, prompt }, getTerminalSize())}`)
    const { report } = this.options
    if (this.solves(attempt)) this.workspace.markDone(exercise)
    if (report !== undefined && run !== null) {
      const files = this.readFiles(exercise)
      print(await writeAttemptReport({ workspace: this.workspace, exercise, files, run }, report))
    } else if (report !== undefined) print('There is no run to show, so no report was written.')
    else if (run !== null && !passed && exercise.isLab)
      print('Add --report run.html to open this run in the trace viewer.')
    else print('')
    return passed ? exitCodes.ok : exitCodes.violated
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
      this.latestAttempt.abort()
      stdin.setRawMode(false)
      stdin.pause()
      console.log(`\nTo continue: ${formatCommand('learn')}`)
    }
  }

  private async handleKey(key: string): Promise<void> {
    const exercise = this.currentExercise
    if (exercise === null) return
    const { course, workspace } = this
    const isDone = workspace.isDone(exercise)
    const chapter = findTopicChapter(course, exercise)
    if (key === 'n' || (key === 'return' && isDone)) {
      this.part = undefined
      await this.openExercise(findNextExercise(course, workspace, this.options.fast, exercise))
    } else if (key === 'r') await this.gradeAndShow()
    else if (key === 'l') this.showPage(formatContents(course, workspace, exercise))
    else if (key === 'c' && chapter !== null) {
      const page = formatChapter(chapter)
      this.showPage(page)
      const link = await writeChapterPage(course, workspace, chapter).catch(getErrorMessage)
      if (this.page === page) this.notify(link)
    } else if (key === 'h') {
      const hasMore = workspace.countRevealedHints(exercise) < exercise.text.hints.length
      workspace.revealHint(exercise)
      this.showPage(null, hasMore ? '' : 'There are no more hints.')
    } else if (key === 'x') {
      const paths = workspace.reset(exercise).join(', ')
      await this.gradeAndShow(paths && `Your previous answer is saved in ${paths}.`)
    } else if (key === 's' && isDone) this.showPage(formatSolution(exercise))
    else if (key === 's')
      this.notify('The solution is shown once you have done it; h gives a hint.')
    else if (key === 'o') {
      const run = this.status.attempt?.verdict.run ?? null
      if (run === null) return this.notify('There is no run to be shown.')
      this.notify(colorize('dim', 'Writing the report …'))
      this.notify(await showAttempt({ workspace, exercise, files: this.readFiles(exercise), run }))
    }
  }

  private async openExercise(exercise: ExerciseFolder | null): Promise<void> {
    this.latestAttempt.abort()
    this.currentExercise = exercise
    if (exercise === null) {
      this.show(
        `${formatContents(this.course, this.workspace, null)}\n\n${colorize('green', 'All is done.')} Any exercise can be opened again by its name.`,
      )
      return
    }
    this.workspace.begin(exercise)
    await this.gradeAndShow()
  }

  /** Cancels the running attempt and starts another, which the next save cancels in turn. */
  private async gradeAndShow(notice = ''): Promise<void> {
    const exercise = this.currentExercise
    if (exercise === null) return
    this.latestAttempt.abort()
    this.latestAttempt = new AbortController()
    const { signal } = this.latestAttempt
    // Listed for each attempt, because the student may add files to a lab.
    const paths = Object.entries(this.readFiles(exercise))
      .flatMap(([file, code]) => [file, ...listCommandFiles(code)])
      .map((file) => this.workspace.getFilePath(exercise, file))
    const unwatch = watchSaves(paths, ({ mtimeMs }) => {
      if (mtimeMs > 0) this.gradeAndShow().catch((error) => this.notify(error.message))
    })
    signal.addEventListener('abort', unwatch)
    this.status = { attempt: null, typeErrors: [] }
    this.showPage(null, notice)
    const attempt = await this.grade(exercise, signal)
    if (signal.aborted) return
    this.status = { attempt, typeErrors: [] }
    if (this.solves(attempt)) this.workspace.markDone(exercise)
    this.render()
    // Starts a sandbox ahead of time, so that the next attempt does not wait for one.
    this.sandboxes.prepare()
    // Type checking uses all cores and usually finds nothing, so show the verdict first.
    const typeErrors = await this.checkTypes(exercise)
    if (signal.aborted || typeErrors.length === 0) return
    this.status = { attempt, typeErrors }
    this.render()
  }

  private grade(exercise: ExerciseFolder, signal?: AbortSignal): Promise<Attempt> {
    const progressLine = new ProgressLine()
    const attempt = this.grader.grade(exercise, this.readFiles(exercise), {
      salt: this.options.salt,
      part: this.part,
      programFolder: dirname(this.workspace.getFilePath(exercise)),
      signal,
      onProgress(graded, all) {
        if (!signal?.aborted) progressLine.show(() => `${graded} of ${all} parts graded`)
      },
    })
    return attempt.finally(() => progressLine.clear())
  }

  /** Returns the student's answer or, if there is none, the starter code. */
  private readFiles(exercise: ExerciseFolder): AnswerFiles {
    return readAnswer(this.workspace.path, exercise) ?? exercise.start
  }

  /** Whether an attempt passed the whole exercise, rather than one part. */
  private solves(attempt: Attempt | null): boolean {
    return this.part === undefined && attempt?.verdict.passed === true
  }

  private checkTypes(exercise: ExerciseFolder): Promise<readonly string[]> {
    const files = Object.keys(this.readFiles(exercise))
    return findTypeErrors(
      files.map((file) => this.workspace.getFilePath(exercise, file)),
      this.workspace.path,
    )
  }

  /** The parts of the screen that a single run and a session have in common. */
  private createFeedback(exercise: ExerciseFolder): Omit<LessonScreen, 'body' | 'prompt'> {
    const debrief = this.solves(this.status.attempt) ? `\n\n${formatDebrief(exercise)}` : ''
    return {
      status: (formatStatus(this.status) + debrief).trimEnd(),
      hint: formatHints(this.workspace, exercise).at(-1) ?? '',
      headlines: listHeadlines(this.status),
    }
  }

  /** @param page `null` for the exercise */
  private showPage(page: string | null, notice = ''): void {
    this.page = page
    this.notify(notice)
  }

  private notify(notice: string): void {
    this.notice = notice
    this.render()
  }

  private render(): void {
    const { currentExercise: exercise, page, notice } = this
    if (exercise === null) return
    const keys = Object.entries(KEY_BINDINGS)
      .filter(([key]) => key !== 's' || this.solves(this.status.attempt))
      .filter(([key]) => key !== 'c' || findTopicChapter(this.course, exercise) !== null)
      .map(([key, meaning]) => {
        const text = key === 'r' && page !== null ? 'back to the exercise' : meaning
        return `${colorize('bold', key)} ${text}`
      })
    const size = getTerminalSize()!
    const screen = {
      ...this.createFeedback(exercise),
      body: page ?? formatLesson(this.course, this.workspace, exercise),
      ...(page !== null && { status: '' }),
      prompt: `${notice}\n${formatKeys(keys, size.columns)}`.trimStart(),
    }
    this.show(formatScreen(screen, size))
  }

  /** Clears the screen and prints `text`. The scrollback is preserved. */
  private show(text: string): void {
    process.stdout.write(`\x1b[2J\x1b[H${text}\n`)
  }
}
