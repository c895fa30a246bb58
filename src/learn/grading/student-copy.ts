import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { isFolder } from '../../corpus/project.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { ENTRY_FILE } from './answer-files.ts'
import type { CourseFolder } from './course-folder.ts'
import type { ExerciseFolder } from './exercise-folder.ts'
import type { Grader } from './grader.ts'
import { bundleJudgeAs } from './sandbox-bundles.ts'

/**
 * Writes a copy of a course for students: tasks, hints, starter code and judges, without solutions,
 * wrong answers and the discussions that give solutions away.
 * @throws UsageError if the folder is not empty, or if a judge needs code of a solution.
 */
export async function writeStudentCopy(
  course: CourseFolder,
  folder: string,
  grader: Grader,
): Promise<void> {
  if (existsSync(folder) && !(isFolder(folder) && readdirSync(folder).length === 0))
    throw new UsageError(`Expected --export to name a new or empty folder, got '${folder}'.`)
  // A judge may import the given code from a solution file. It gets the starter code instead.
  const starters = new Map(course.exercises.flatMap(listSolutionFiles))
  for (const exercise of course.exercises) {
    const { name, isLab, start, judgePath } = exercise
    const write = (path: string, text: string) => writeFile(folder, `${name}/${path}`, text)
    write('exercise.md', formatExerciseText(exercise))
    for (const [path, text] of Object.entries(start))
      write(isLab ? `starter/${path}` : 'start.ts', text)
    const judge = await bundleJudgeAs(judgePath, { format: 'es' }, starters).catch((error) => {
      throw new UsageError(
        `The judge of ${name} cannot be bundled without solutions: ${error.message}`,
      )
    })
    write('judge.ts', judge.code)
    if (judge.moduleIds.some((id) => starters.has(id)))
      await checkCopiedJudge({ ...exercise, judgePath: resolve(folder, name, 'judge.ts') }, grader)
  }
  // Written last, so that an incomplete copy is not a course.
  writeFile(folder, 'course.md', readFileSync(join(course.path, 'course.md'), 'utf8'))
}

/** Returns the real paths of an exercise's solution files, each with the text to use instead. */
function listSolutionFiles({
  judgePath,
  isLab,
  text,
  start,
  solutions,
}: ExerciseFolder): [string, string][] {
  const folder = dirname(realpathSync(judgePath))
  if (!isLab) return [[resolve(folder, text.solution), start[ENTRY_FILE]!]]
  return solutions.flatMap(({ label: design, files }) =>
    Object.keys(files).map((path): [string, string] => [
      join(folder, 'solutions', design, path),
      '',
    ]),
  )
}

/** @throws UsageError unless the judge still accepts the reference solution. */
async function checkCopiedJudge(exercise: ExerciseFolder, grader: Grader): Promise<void> {
  const [solution] = exercise.solutions
  if (solution === undefined) return
  const { verdict } = await grader.grade(exercise, solution.files, { effort: 0 })
  if (verdict.passed) return
  throw new UsageError(
    `Expected the judge of ${exercise.name} to work without the solution, but it imports code that students write. Use 'import type', or move that code to another file.`,
  )
}

function writeFile(folder: string, path: string, text: string): void {
  try {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  } catch (error) {
    throw new UsageError(
      `Expected --export to name a folder that can be written, got '${folder}': ${(error as Error).message}.`,
    )
  }
}

function formatExerciseText({ text: { title, task, hints }, isLab }: ExerciseFolder): string {
  const blocks = [
    `# ${title}`,
    ...(isLab ? [task] : ['Solution: [not included](start.ts)', task, '## Start']),
    ...hints.flatMap((hint) => ['## Hint', hint]),
  ]
  return `${blocks.join('\n\n')}\n`
}
