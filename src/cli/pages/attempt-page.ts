import { mkdirSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { ShownRun } from '../../learn/exercises/exercise.ts'
import type { ExerciseFolder } from '../../learn/grading/course-folder.ts'
import type { Workspace } from '../../learn/grading/workspace.ts'
import { openInBrowser } from './browser.ts'
import { writeReport } from './html-report.ts'

/**
 * Writes the run of a student's attempt at a course exercise as an HTML report and opens it if a
 * browser is available. Returns the message to print. An exercise's `worlds` are its scenarios, by
 * name, and `plan` is the run's inputs.
 */
export async function showAttempt(
  workspace: Workspace,
  exercise: ExerciseFolder,
  { world, plan, property }: ShownRun,
): Promise<string> {
  const folder = join(workspace.path, '.attempt')
  mkdirSync(folder, { recursive: true })
  const path = join(folder, 'scenario.ts')
  const toImportPath = (file: string) =>
    JSON.stringify(relative(folder, file).replaceAll('\\', '/'))
  writeFileSync(
    path,
    [
      `import exercise from ${toImportPath(exercise.checkerPath)}`,
      `import * as answer from ${toImportPath(workspace.getFilePath(exercise))}`,
      `export default exercise.worlds(answer)[${JSON.stringify(world)}]`,
      '',
    ].join('\n'),
  )
  const file = { name: exercise.name, path }
  const reportPath = join(folder, 'run.html')
  const task = { file, plan, property, explanation: null, commands: [] }
  // `stall` is the watchdog timeout in ms.
  const message = await writeReport(task, reportPath, { scenario: { nodes: {} }, stall: 10_000 })
  return (await openInBrowser(pathToFileURL(reportPath).href))
    ? 'It opens in your browser.'
    : message
}
