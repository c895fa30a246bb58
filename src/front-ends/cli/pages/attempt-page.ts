import { mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { withTypeScript } from '../../../platform/compiler/typescript.ts'
import { writeFileAtomically } from '../../../platform/corpus/atomic-write.ts'
import { formatPath } from '../../../platform/corpus/project.ts'
import { resolveLibraryModule } from '../../../platform/package-paths.ts'
import { EXTERNAL_MODULE } from '../../learn/answers/answer-expression.ts'
import { compileAnswer } from '../../learn/answers/compile-answer.ts'
import type { ShownRun } from '../../learn/exercises/exercise.ts'
import type { AnswerFiles, ExerciseFolder } from '../../learn/grading/exercise-folder.ts'
import { createCompileRequest } from '../../learn/grading/grader.ts'
import type { Workspace } from '../../learn/grading/workspace.ts'
import { openInBrowser } from './browser.ts'
import { writeReport } from './html-report.ts'

/** A run of a student's answer. */
interface AttemptRun {
  readonly workspace: Workspace
  readonly exercise: ExerciseFolder
  readonly files: AnswerFiles
  readonly run: ShownRun
}

/** The workspace's folder for generated files. */
const ATTEMPT_FOLDER = '.attempt'

/** Writes a run as an HTML report and opens it, if possible. Returns the message to print. */
export async function showAttempt(attempt: AttemptRun): Promise<string> {
  const reportPath = join(attempt.workspace.path, ATTEMPT_FOLDER, 'run.html')
  const message = await writeAttemptReport(attempt, reportPath)
  return (await openInBrowser(pathToFileURL(reportPath).href))
    ? 'It opens in your browser.'
    : message
}

/** Writes a run as an HTML report. Returns the message to print. */
export async function writeAttemptReport(
  { workspace, exercise, files, run: { world, plan, property } }: AttemptRun,
  reportPath: string,
): Promise<string> {
  const folder = join(workspace.path, ATTEMPT_FOLDER)
  mkdirSync(folder, { recursive: true })
  const path = join(folder, 'scenario.ts')
  const toImportPath = (file: string) => JSON.stringify(formatPath(file, folder))
  // The nodes are isolated as in the grader. Otherwise they would share module variables, and the
  // run could differ. The grader has already compiled the files and checked the imports.
  const { expression, libraries } = withTypeScript((ts) =>
    compileAnswer(ts, createCompileRequest(exercise, files)),
  )
  const { name, isLab, judgePath } = exercise
  const runsPrograms = libraries.includes(EXTERNAL_MODULE)
  writeFileAtomically(
    path,
    [
      `import exercise from ${toImportPath(judgePath)}`,
      `import { isolateNodes } from ${toImportPath(resolveLibraryModule('front-ends/learn/answers/isolate-nodes'))}`,
      `import { linkModules } from ${toImportPath(resolveLibraryModule('front-ends/learn/answers/link-modules'))}`,
      ...libraries.map((id, index) => `import * as library${index} from '${id}'`),
      `const libraries = { ${libraries.map((id, index) => `'${id}': library${index}`).join(', ')} }`,
      ...(runsPrograms ? redirectPrograms(dirname(workspace.getFilePath(exercise))) : []),
      `const listModules = ${expression}`,
      'const evaluate = () => linkModules(listModules(() => {}, {}, {}), (id) => libraries[id])',
      `const answer = isolateNodes(evaluate, ${JSON.stringify({ isLab, runsPrograms })})`,
      `export default exercise.worlds(answer)[${JSON.stringify(world)}]`,
      '',
    ].join('\n'),
    'your attempt',
  )
  const task = { file: { name, path }, plan, property, commands: [] }
  return await writeReport(task, reportPath, { scenario: { nodes: {} }, stall: 10_000 })
}

/** Returns code that starts programs in the answer's folder, instead of the generated file's. */
function redirectPrograms(folder: string): string[] {
  return [
    `import { external } from '${EXTERNAL_MODULE}'`,
    "import { resolve } from 'node:path'",
    `const withFolder = (options) => ({ ...options, cwd: resolve(${JSON.stringify(folder)}, options?.cwd ?? '.') })`,
    `libraries['${EXTERNAL_MODULE}'] = { external: (command, options) => external(command, withFolder(options)) }`,
  ]
}
