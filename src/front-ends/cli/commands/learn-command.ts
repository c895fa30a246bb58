import { join } from 'node:path'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import * as is from '../../../simulator/options/checks.ts'
import { shippedCourse } from '../../learn/grading/bundled-course.ts'
import {
  type CourseFolder,
  findExercise,
  findNextExercise,
  listChapters,
  readCourse,
  selectExercises,
} from '../../learn/grading/course-folder.ts'
import { validateExercise } from '../../learn/grading/course-validation.ts'
import type { ExerciseFolder } from '../../learn/grading/exercise-folder.ts'
import { Grader } from '../../learn/grading/grader.ts'
import { SandboxPool } from '../../learn/grading/sandbox-pool.ts'
import { Workspace } from '../../learn/grading/workspace.ts'
import { writeSite } from '../../learn/publishing/course-site.ts'
import {
  findRevealedSolutions,
  type OptionalText,
  optionalTexts,
  removeEarlierSolutions,
  writeStudentCopy,
} from '../../learn/publishing/student-copy.ts'
import {
  type CourseText,
  checkFigures,
  findResources,
  getExerciseText,
  listTexts,
} from '../../learn/publishing/text-resources.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { parseJobs } from '../options/jobs.ts'
import { console } from '../output/console.ts'
import { formatContents } from '../output/lesson-text.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { formatChapter, writeChapterPage } from '../pages/chapter-page.ts'
import { requireReportFile } from '../pages/html-report.ts'
import { type LessonOptions, LessonSession } from './lesson-session.ts'

interface LearnCommandOptions extends LessonOptions {
  readonly course?: string
  /** The folder for the student's answers. */
  readonly folder?: string
  readonly list?: true
  readonly jobs?: string
  /** Validate the course instead of taking it. */
  readonly check?: true
  /** Export the course as a static website into this folder. */
  readonly site?: string
  /** Export the course without solutions into this folder. */
  readonly export?: string
  /** What else the exported copy has, separated by commas. */
  readonly keep?: string
}

/**
 * `lightcone learn`: shows an exercise and grades its file on every save. Without a terminal,
 * grades it once.
 */
export async function learnCommand(
  name: string | undefined,
  options: LearnCommandOptions,
): Promise<ExitCode> {
  const course = readCourse(options.course ?? shippedCourse)
  const keep = parseKeep(options)
  if (options.site !== undefined) return await siteCommand(course, options.site)
  if (options.export !== undefined && !options.check)
    return await exportCourse(course, name, options.export, keep)
  const chapter = listChapters(course).find((each) => name === each.name || name === each.file)
  if (chapter && options.check) return await checkTexts(course, [chapter])
  if (chapter) {
    const workspace = new Workspace(options.folder)
    workspace.open()
    console.log(`${formatChapter(chapter)}\n`)
    console.log(await writeChapterPage(course, workspace, chapter))
    return exitCodes.ok
  }
  const named = name === undefined ? null : findExercise(course, name)
  if (options.part !== undefined && named?.isLab !== true)
    throw new UsageError('Expected --part to follow the name of a lab: learn labs/raft --part A.')
  requireReportFile(options.report)
  const sandboxes = new SandboxPool({
    jobs: parseJobs(options.jobs),
    reuse: options.check === true,
  })
  const grader = new Grader(sandboxes)
  try {
    // Throws if the exercise has no part of that name.
    if (named !== null) await grader.getParts(named, options.part)
    if (options.check) {
      const textsCode = await checkTexts(
        course,
        named ? [getExerciseText(named)] : listTexts(course),
      )
      const code = await checkExercises(named ? [named] : course.exercises, grader, options)
      return code === exitCodes.ok ? textsCode : code
    }
    const workspace = new Workspace(options.folder)
    const first = named ?? findNextExercise(course, workspace, options.fast)
    if (options.list) {
      console.log(formatContents(course, workspace, first))
      return exitCodes.ok
    }
    workspace.open()
    const lesson = new LessonSession({ course, workspace, grader, sandboxes }, options)
    const isInteractive = process.stdin.isTTY && process.stdout.isTTY && !options.report
    return await (isInteractive ? lesson.runInteractive(first) : lesson.gradeOnce(first))
  } finally {
    await sandboxes.end()
  }
}

function parseKeep({ keep, export: folder }: LearnCommandOptions): OptionalText[] {
  if (keep === undefined) return []
  is.ensure(folder !== undefined, 'Expected --keep to come with --export <folder>.')
  return keep.split(',').map((text) => is.oneOf(optionalTexts)(text.trim(), '--keep'))
}

/** `--check`, for course authors: finds missing images, and tests the claims of figures. */
async function checkTexts(course: CourseFolder, texts: readonly CourseText[]): Promise<ExitCode> {
  const { figures, warnings } = findResources(course, texts)
  const problems = await checkFigures(course, figures)
  for (const problem of problems) console.log(`✗ ${problem}`)
  for (const warning of warnings) console.log(`! ${warning}`)
  if (figures.length > 0)
    console.log(`${figures.length - problems.length} of ${figures.length} figures are valid.`)
  return problems.length === 0 ? exitCodes.ok : exitCodes.violated
}

/** `--check`, for course authors: tests exercises with their own right and wrong answers. */
async function checkExercises(
  exercises: readonly ExerciseFolder[],
  grader: Grader,
  { salt, part }: LessonOptions,
): Promise<ExitCode> {
  const progressLine = new ProgressLine()
  let done = 0
  let invalid = 0
  try {
    for (const exercise of exercises) {
      progressLine.show(() => `${done} of ${exercises.length} exercises checked`)
      const { problems, warnings } = await validateExercise(exercise, grader, { salt, part })
      done++
      progressLine.clear()
      if (problems.length > 0) invalid++
      for (const problem of problems) console.log(`✗ ${problem}`)
      for (const warning of warnings) console.log(`! ${warning}`)
    }
  } finally {
    progressLine.clear()
  }
  console.log(`${done - invalid} of ${done} exercises are valid.`)
  return invalid === 0 ? exitCodes.ok : exitCodes.violated
}

/** `--export`, for teachers: copies the named exercises, or all. */
async function exportCourse(
  course: CourseFolder,
  names: string | undefined,
  folder: string,
  keep: readonly OptionalText[],
): Promise<ExitCode> {
  const exercises = removeEarlierSolutions(selectExercises(course, names))
  const sandboxes = new SandboxPool({ jobs: 1, reuse: true })
  const grader = new Grader(sandboxes)
  const textWarnings = await writeStudentCopy(course, exercises, folder, grader, keep).finally(() =>
    sandboxes.end(),
  )
  const warnings = findRevealedSolutions(exercises)
  for (const warning of [...textWarnings, ...warnings]) console.log(`! ${warning}`)
  if (warnings.length > 0)
    console.log(
      'Mark that code as a region of the same name in both solutions, or export them separately.',
    )
  console.log(
    `Wrote the course and lightcone, without solutions. In ${folder}, students run npm install, then npx lightcone learn.`,
  )
  return exitCodes.ok
}

/** `lightcone learn --site`: exports a course as a static website. */
async function siteCommand(course: CourseFolder, folder: string): Promise<ExitCode> {
  const progressLine = new ProgressLine()
  const site = await writeSite(course, folder, (written) =>
    progressLine.show(() => `${written} of ${course.exercises.length} exercises written`),
  ).finally(() => progressLine.clear())
  for (const warning of site.warnings) console.log(`! ${warning}`)
  console.log(
    `The course is written: open ${join(folder, 'index.html')}, or put the folder on any web host.`,
  )
  if (!site.hasTypes && course.exercises.length > 0)
    console.log(
      "Its editor completes lightcone's names, but knows no types: for them, npm install typescript@6 here, and write it again.",
    )
  return exitCodes.ok
}
