import type { CourseFolder, ExerciseFolder } from './course-folder.ts'
import type { SandboxPool } from './sandbox-pool.ts'

/**
 * Yields each exercise's problems. An exercise is valid if its starter code fails, its solution
 * passes, and each wrong answer fails with its stated message.
 */
export async function* validateCourse(
  course: CourseFolder,
  sandboxes: SandboxPool,
): AsyncGenerator<readonly string[]> {
  for (const exercise of course.exercises) yield await validateExercise(exercise, sandboxes)
}

async function validateExercise(
  { name, checkerPath, start: starterCode, solution, wrong }: ExerciseFolder,
  sandboxes: SandboxPool,
): Promise<readonly string[]> {
  // A verdict's `found` is its feedback; a wrong answer's is the text that the feedback must
  // contain.
  const problems: string[] = []
  const grade = async (answer: string) => (await sandboxes.grade(checkerPath, answer)).verdict
  const starterVerdict = await grade(starterCode)
  if (starterVerdict.passed)
    problems.push(`${name} passes without any work: the code under '## Start' is a solution.`)
  const solutionVerdict = await grade(solution)
  if (!solutionVerdict.passed)
    problems.push(`${name} rejects its own solution: ${solutionVerdict.found}`)
  for (const { found, answer } of wrong) {
    const verdict = await grade(answer)
    if (verdict.passed) problems.push(`${name} accepts the wrong answer '${found}'.`)
    else if (!verdict.found.includes(found))
      problems.push(
        `${name} fails a wrong answer for another reason than '${found}': ${verdict.found}`,
      )
  }
  return problems
}
