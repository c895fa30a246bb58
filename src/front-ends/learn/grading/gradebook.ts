import { sumBy } from '../../../simulator/data/collections.ts'
import type { Attempt, Verdict } from '../exercises/exercise.ts'
import type { ExerciseFolder } from './exercise-folder.ts'
import type { LabParts } from './grader.ts'
import type { Submission } from './submissions.ts'

export interface GradedAnswer {
  readonly student: string
  readonly exercise: ExerciseFolder
  readonly attempt: Attempt
}

export interface StudentGrades {
  readonly student: string
  readonly items: {
    exercise: ExerciseFolder
    name: string
    points: number
    passed: boolean
    feedback: string
  }[]
}

const notSubmitted: Verdict = { passed: false, found: 'Not submitted.', run: null }
const notGraded: Verdict = { passed: false, found: 'Submitted, but not graded.', run: null }

/**
 * Lists a student's result for each item in course order, including those without an answer. An item
 * is the unit for which points are given: a part of a lab, or an exercise, which is worth 1. Its
 * `feedback` is the verdict's text and the trace of a failure.
 * @param partsByExercise the exercises that count, each with its parts if it is a lab
 */
export function listGrades(
  { student, answers: submitted }: Submission,
  partsByExercise: ReadonlyMap<ExerciseFolder, LabParts>,
  answers: readonly GradedAnswer[],
): StudentGrades {
  const ownAnswers = answers.filter((answer) => answer.student === student)
  const items = [...partsByExercise].flatMap(([exercise, parts]) => {
    const verdict = ownAnswers.find((answer) => answer.exercise === exercise)?.attempt.verdict
    const fallback = submitted.has(exercise) ? notGraded : notSubmitted
    const createItem = (name: string, points: number, { passed, found, run } = fallback) => {
      const feedback = [found, ...(passed ? [] : (run?.story ?? []))].join('\n')
      return { exercise, name, points, passed, feedback }
    }
    if (parts.length === 0) return [createItem(exercise.name, 1, verdict)]
    return parts.map(({ name, points }, index) =>
      createItem(`${exercise.name} ${name}`, points, verdict?.parts?.[index]),
    )
  })
  return { student, items }
}

export function sumPoints(items: readonly { readonly points: number }[]): number {
  return sumBy(items, ({ points }) => points)
}

export function sumEarnedPoints(
  items: readonly { readonly points: number; readonly passed: boolean }[],
): number {
  return sumPoints(items.filter(({ passed }) => passed))
}
