import type { CourseFolder, ExerciseFolder } from './course-folder.ts'
import type { Cells } from './sandbox-pool.ts'

/**
 * Whether exercises are as they say: open to begin with, done by their solutions, and failed by each wrong answer for its
 * reason. A sentence for each that is not.
 */
export async function* complaintsAbout(
  course: CourseFolder,
  cells: Cells,
): AsyncGenerator<readonly string[]> {
  for (const exercise of course.exercises) yield await complaintsAboutOne(exercise, cells)
}

async function complaintsAboutOne(
  { name, judge, start, solution, wrong }: ExerciseFolder,
  cells: Cells,
): Promise<readonly string[]> {
  const complaints: string[] = []
  const foundOf = async (answer: string) => (await cells.grade(judge, answer)).verdict
  const begun = await foundOf(start)
  if (begun.passed) complaints.push(`${name} is done before it begins: what '## Start' gives passes.`)
  const solved = await foundOf(solution)
  if (!solved.passed) complaints.push(`${name} is not done by its solution: ${solved.found}`)
  for (const { found, answer } of wrong) {
    const verdict = await foundOf(answer)
    if (verdict.passed) complaints.push(`${name} takes a wrong answer, '${found}', for a right one.`)
    else if (!verdict.found.includes(found))
      complaints.push(`${name} fails a wrong answer for another reason than '${found}': ${verdict.found}`)
  }
  return complaints
}
