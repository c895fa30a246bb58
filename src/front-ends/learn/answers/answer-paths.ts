// Which of a student's files answers which exercise, for `grade` and for the import of a site.

import { sortBy } from '../../../simulator/data/collections.ts'
import { ENTRY_FILE } from './answer-expression.ts'

export const ZIP_FILE = /\.zip$/i
export const IGNORED_PATH = /(?:^|\/)(?:\.[^/.]|node_modules(?:\/|$)|__MACOSX)/
/** What a browser adds to the name of a second download, as in `votes (1).ts`. */
const COPY_NUMBER = / ?\(\d+\)(?=\.\w+$)/

interface NamedExercise {
  readonly name: string
  readonly isLab?: boolean
}

/** Returns where a student's folder has the file with an answer's exports. */
export function getAnswerPath({ name, isLab }: NamedExercise): string {
  return isLab ? `${name}/${ENTRY_FILE}` : `${name}.ts`
}

/** Returns the exercises that a path ends in: one with its topic, or else all with that file name. */
export function findOwners<Exercise extends NamedExercise>(
  path: string,
  exercises: readonly Exercise[],
): Exercise[] {
  // The files of a lab import each other by name, so none of them has a second name.
  const isAnswer = (exercise: NamedExercise) =>
    endsIn(exercise.isLab ? path : removeCopyNumber(path), getAnswerPath(exercise))
  const matches = exercises.filter(({ name, isLab = false }) =>
    isAnswer({ name: name.split('/').at(-1)!, isLab }),
  )
  const exact = sortBy(matches.filter(isAnswer), ({ name }) => -name.length)
  return exact.length > 0 ? exact.slice(0, 1) : matches
}

export function removeCopyNumber(path: string): string {
  return path.replace(COPY_NUMBER, '')
}

/** Compares whole segments, in any case. */
export function endsIn(path: string, end: string): boolean {
  return `/${path}`.toLowerCase().endsWith(`/${end.toLowerCase()}`)
}

/** Returns the path of a zip file's member. Some Windows tools separate folders with backslashes. */
export function toMemberPath(member: string): string {
  return member.replaceAll('\\', '/')
}
