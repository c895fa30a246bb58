import { createContext, runInContext } from 'node:vm'
import { expect, it } from 'vitest'
import type { Verdict } from '../../src/course/exercise.ts'
import { shippedCourse } from '../../src/learn/grading/bundled-course.ts'
import { type ExerciseFolder, readCourse } from '../../src/learn/grading/course-folder.ts'
import { packedAttempt, packedEngine } from '../../src/learn/grading/sandbox-bundles.ts'

const { exercises } = readCourse(shippedCourse)

/** Those that are cut out of a protocol on one page take seconds each, as it runs through chaos. */
export const [short, long] = [true, false].map((isShort) =>
  exercises.filter(({ text }) => (text.solution === 'solution.ts') === isShort),
) as [ExerciseFolder[], ExerciseFolder[]]

const room = createContext(Object.create(null))
runInContext(await packedEngine(), room)

async function graded(judge: string, answer: string): Promise<Verdict> {
  const script = await packedAttempt(judge, answer, { salt: null, effort: 0 })
  return JSON.parse(runInContext(script, room)).verdict
}

/** Tests of an exercise: open to begin with, done by its solution, and failed by wrong answers for their reasons. */
export function isAsItSays({ judge, start, solution, wrong, text }: ExerciseFolder): void {
  it('is open to begin with, and done by its solution', async () => {
    expect(await graded(judge, start)).toMatchObject({ passed: false })
    expect(await graded(judge, solution)).toMatchObject({ passed: true })
  })

  it('has at least two wrong answers, and fails each for its reason', async () => {
    expect(wrong.length).toBeGreaterThanOrEqual(2)
    for (const { found, answer } of wrong)
      expect(await graded(judge, answer)).toMatchObject({
        passed: false,
        found: expect.stringContaining(found),
      })
  })

  it('has a task, up to three hints, and a last word', () => {
    expect(text.task).not.toBe('')
    expect(text.afterwards).not.toBe('')
    expect([1, 2, 3]).toContain(text.hints.length)
  })
}
