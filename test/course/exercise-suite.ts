import { afterAll, expect, it } from 'vitest'
import { shippedCourse } from '../../src/front-ends/learn/grading/bundled-course.ts'
import { readCourse } from '../../src/front-ends/learn/grading/course-folder.ts'
import { validateExercise } from '../../src/front-ends/learn/grading/course-validation.ts'
import type { ExerciseFolder } from '../../src/front-ends/learn/grading/exercise-folder.ts'
import { Grader } from '../../src/front-ends/learn/grading/grader.ts'
import { SandboxPool } from '../../src/front-ends/learn/grading/sandbox-pool.ts'

export const { exercises } = readCourse(shippedCourse)

/** Returns a grader for the tests of the calling file. */
export function useGrader(): Grader {
  const sandboxes = new SandboxPool({ jobs: 1, reuse: true })
  afterAll(() => sandboxes.end())
  return new Grader(sandboxes)
}

/** Tests that each exercise grades its correct answers, wrong answers and mutants correctly. */
export function testExercises(selected: readonly ExerciseFolder[]): void {
  const grader = useGrader()
  it.each(selected)(
    '$name passes its correct answers and fails all others',
    { timeout: 900_000 },
    async (exercise) => {
      expect(await validateExercise(exercise, grader)).toEqual({ problems: [], warnings: [] })
    },
  )
}
