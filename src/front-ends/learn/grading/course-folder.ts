import { existsSync, readFileSync } from 'node:fs'
import { join, posix, resolve } from 'node:path'
import { formatPath } from '../../../platform/corpus/project.ts'
import { readTextFile } from '../../../platform/corpus/text-file.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { didYouMean } from '../../../simulator/kernel/nearest.ts'
import { type ExerciseFolder, readExercise } from './exercise-folder.ts'
import type { Workspace } from './workspace.ts'

/** A course of exercises, as read from its folder. */
export interface CourseFolder {
  readonly path: string
  readonly title: string
  /** The introduction before the first topic. */
  readonly about: string
  readonly topics: { title: string; chapter: Chapter | null; exercises: ExerciseFolder[] }[]
  readonly exercises: ExerciseFolder[]
}

/** The text that opens a topic. */
export interface Chapter {
  /** Such as `raft/chapter`: the path of its file within the course, without `.md`. */
  readonly name: string
  readonly file: string
  readonly title: string
  /** Markdown, without the title. */
  readonly text: string
}

/**
 * Reads a course folder, whose `course.md` links to one folder per exercise.
 * @throws UsageError if a file is missing or malformed.
 */
export function readCourse(folderPath: string): CourseFolder {
  const path = resolve(folderPath)
  const indexPath = join(path, 'course.md')
  if (!existsSync(indexPath))
    throw new UsageError(
      `Expected a course, a folder with a course.md that lists its exercises, got ${formatPath(path) || path}.`,
    )
  const [first = '', ...sections] = readFileSync(indexPath, 'utf8')
    .replaceAll('\r\n', '\n')
    .split(/^## /m)
  const topics = sections.map((section) => {
    const title = section.slice(0, section.indexOf('\n')).trim()
    const names = [...section.matchAll(/^- \[[^\]]*\]\(([^)]+)\)/gm)].map(([, name = '']) => name)
    const chapter = readChapter(path, section)
    return { title, chapter, exercises: names.map((name) => readExercise(path, name, title)) }
  })
  const exercises = topics.flatMap((topic) => topic.exercises)
  if (exercises.length === 0 && topics.every(({ chapter }) => chapter === null))
    throw new UsageError(
      `Expected ${formatPath(indexPath)} to list exercises, such as '- [A lost message](messages/a-lost-message)' below a '## Topic', got none.`,
    )
  return {
    path,
    title: /^# (.+)$/m.exec(first)?.[1] ?? 'A course',
    about: first.replace(/^# .+$/m, '').trim(),
    topics,
    exercises,
  }
}

/** Reads the chapter that a topic's section of `course.md` links to, if any. */
function readChapter(course: string, section: string): Chapter | null {
  const [, label = '', target] = /^Chapter: \[([^\]]*)\]\(([^):]+\.md)\)/m.exec(section) ?? []
  if (target === undefined) return null
  const file = posix.normalize(target)
  if (file.startsWith('../') || !existsSync(join(course, file)))
    throw new UsageError(
      `Expected the chapter ${target}, which course.md links to, to be a file in ${formatPath(course) || '.'}, but there is none.`,
    )
  const markdown = readTextFile(join(course, file)).replaceAll('\r\n', '\n')
  const [heading = '', title = label] = /^\s*# (.+)/.exec(markdown) ?? []
  return {
    name: file.replace(/\.md$/, ''),
    file,
    title,
    text: markdown.slice(heading.length).trim(),
  }
}

export function listChapters({ topics }: CourseFolder): Chapter[] {
  return topics.flatMap(({ chapter }) => chapter ?? [])
}

/** Returns the chapter of an exercise's topic, if it has one. */
export function findTopicChapter(
  { topics }: CourseFolder,
  exercise: ExerciseFolder,
): Chapter | null {
  return topics.find(({ exercises }) => exercises.includes(exercise))?.chapter ?? null
}

/**
 * Returns the chapters to read before an exercise: that of its topic and, before the topic's first
 * exercise, those of the preceding topics that have no exercises.
 */
export function listReading({ topics }: CourseFolder, exercise: ExerciseFolder): Chapter[] {
  const last = topics.findIndex(({ exercises }) => exercises.includes(exercise))
  let first = last
  if (topics[last]?.exercises[0] === exercise)
    while (topics[first - 1]?.exercises.length === 0) first--
  return topics.slice(first, last + 1).flatMap(({ chapter }) => chapter ?? [])
}

/** Among the names of exercises, it stands for all but the labs, unless an exercise has this name. */
export const SITE_SELECTION = 'site'

/** Returns the exercises in a list of names with commas, or all, in course order. */
export function selectExercises(course: CourseFolder, names: string | undefined): ExerciseFolder[] {
  const isTaken = course.exercises.some(({ name }) => name.split('/').at(-1) === SITE_SELECTION)
  const select = (name: string) =>
    name === SITE_SELECTION && !isTaken
      ? course.exercises.filter(({ isLab }) => !isLab)
      : findExercise(course, name)
  const selected = names?.split(',').flatMap((name) => select(name.trim()))
  return course.exercises.filter((exercise) => selected?.includes(exercise) ?? true)
}

/**
 * Finds an exercise by its full name or last segment.
 * @throws UsageError if the name is unknown or ambiguous.
 */
export function findExercise({ exercises }: CourseFolder, name: string): ExerciseFolder {
  const wanted = name.replaceAll('\\', '/').replace(/\.ts$/, '')
  const found = exercises.filter(
    (exercise) => exercise.name === wanted || exercise.name.endsWith(`/${wanted}`),
  )
  if (found.length === 1) return found[0]!
  const names = exercises.flatMap((exercise) => [exercise.name, exercise.name.replace(/^.*\//, '')])
  throw new UsageError(
    `Expected the name of an exercise, got '${name}', which ${found.length === 0 ? 'does not exist' : `may be ${found.map((exercise) => exercise.name).join(' or ')}`}.${didYouMean(name, names)}`,
  )
}

/**
 * Returns the next unfinished exercise, wrapping around at the end; `null` if all are done.
 * @param isFast Whether to consider only the last exercise of each topic.
 */
export function findNextExercise(
  { topics, exercises }: CourseFolder,
  workspace: Pick<Workspace, 'isDone'>,
  isFast = false,
  after?: ExerciseFolder,
): ExerciseFolder | null {
  const candidates = isFast ? topics.flatMap((topic) => topic.exercises.slice(-1)) : exercises
  const from = after === undefined ? 0 : exercises.indexOf(after) + 1
  const isAhead = (exercise: ExerciseFolder) => exercises.indexOf(exercise) >= from
  const unfinished = candidates.filter((exercise) => !workspace.isDone(exercise))
  return unfinished.find(isAhead) ?? unfinished[0] ?? null
}
