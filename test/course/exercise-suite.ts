import { createContext, runInContext } from 'node:vm'
import { expect, it } from 'vitest'
import type { Verdict } from '../../src/learn/exercises/exercise.ts'
import { shippedCourse } from '../../src/learn/grading/bundled-course.ts'
import { type ExerciseFolder, readCourse } from '../../src/learn/grading/course-folder.ts'
import { bundleAttempt, bundleEngine } from '../../src/learn/grading/sandbox-bundles.ts'

const { exercises } = readCourse(shippedCourse)

/** Exercises cut from a one-page protocol take seconds each, because they run under chaos. */
export const [shortExercises, longExercises] = [true, false].map((isShort) =>
  exercises.filter(({ text }) => (text.solution === 'solution.ts') === isShort),
) as [ExerciseFolder[], ExerciseFolder[]]

const sandbox = createContext(Object.create(null))
runInContext(await bundleEngine(), sandbox)

async function grade(judge: string, answer: string): Promise<Verdict> {
  const script = await bundleAttempt(judge, answer, { salt: null, effort: 0 })
  return JSON.parse(runInContext(script, sandbox)).verdict
}

/**
 * Tests that an exercise's starting code fails, its solution passes and each wrong answer fails for
 * the stated reason.
 */
export function testExercise({ checkerPath, start, solution, wrong, text }: ExerciseFolder): void {
  it('fails with the starting code and passes with its solution', async () => {
    expect(await grade(checkerPath, start)).toMatchObject({ passed: false })
    expect(await grade(checkerPath, solution)).toMatchObject({ passed: true })
  })

  it('has at least two wrong answers, and fails each for its reason', async () => {
    expect(wrong.length).toBeGreaterThanOrEqual(2)
    for (const { found, answer } of wrong)
      expect(await grade(checkerPath, answer)).toMatchObject({
        passed: false,
        found: expect.stringContaining(found),
      })
  })

  it('has a task, one to three hints and a discussion', () => {
    expect(text.task).not.toBe('')
    expect(text.afterwards).not.toBe('')
    expect([1, 2, 3]).toContain(text.hints.length)
  })
}
