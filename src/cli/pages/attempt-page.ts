import { mkdirSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { ShownRun } from '../../course/exercise.ts'
import type { ExerciseFolder } from '../../learn/grading/course-folder.ts'
import type { Workspace } from '../../learn/grading/workspace.ts'
import { openInBrowser } from './browser.ts'
import { writeReport } from './html-report.ts'

/** Writes the run that an attempt ended in as a page, and opens it where there is a browser. What is to be said of it. */
export async function showAttempt(
  workspace: Workspace,
  exercise: ExerciseFolder,
  { world, plan, property }: ShownRun,
): Promise<string> {
  const folder = join(workspace.path, '.attempt')
  mkdirSync(folder, { recursive: true })
  const path = join(folder, 'scenario.ts')
  const from = (file: string) => JSON.stringify(relative(folder, file).replaceAll('\\', '/'))
  writeFileSync(
    path,
    [
      `import exercise from ${from(exercise.judge)}`,
      `import * as answer from ${from(workspace.fileOf(exercise))}`,
      `export default exercise.worlds(answer)[${JSON.stringify(world)}]`,
      '',
    ].join('\n'),
  )
  const file = { name: exercise.name, path }
  const page = join(folder, 'run.html')
  const task = { file, plan, property, explanation: null, commands: [] }
  const written = await writeReport(task, page, { scenario: { nodes: {} }, stall: 10_000 })
  return (await openInBrowser(pathToFileURL(page).href)) ? 'It opens in your browser.' : written
}
