import type { Answer, Exercise, Grading, Verdict } from './exercise.ts'

/**
 * Grades a student's answer. An exception becomes a failing verdict whose feedback (`found`) is the
 * error's message.
 */
export function graded(exercise: Exercise, answer: Answer, grading: Grading): Verdict {
  try {
    return exercise.grade(answer, grading)
  } catch (error) {
    return {
      passed: false,
      found: error instanceof Error ? error.message : String(error),
      run: null,
    }
  }
}
