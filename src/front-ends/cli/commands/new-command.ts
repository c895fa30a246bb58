import { existsSync, mkdirSync, readFileSync } from 'node:fs'
// `isInstalled` uses `Module.createRequire`, because a named import would make the bundler import
// `node:module` in the simulator's bundle too.
import Module from 'node:module'
import { join } from 'node:path'
import { writeFileAtomically } from '../../../platform/corpus/atomic-write.ts'
import { formatPath, projectFolder, scenarioFolder } from '../../../platform/corpus/project.ts'
import { resolvePackagePath } from '../../../platform/package-paths.ts'
import { findUserFile } from '../../../platform/runner/loader/scenario-files.ts'
import {
  formatCommand,
  packageRunner,
  quoteShellArgument,
} from '../../../platform/shell-command.ts'
import { version } from '../../../platform/version.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import * as is from '../../../simulator/options/checks.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { console } from '../output/console.ts'

/** Folder of the starter protocol and test that are copied into projects. */
const templates = resolvePackagePath('templates')

/** The problems that have a template which starts from their conformance suite. */
const checkProblem = is.oneOf(['consensus', 'replicated-log', 'atomic-commit', 'placement'])

const languages = {
  python: { extension: 'py', command: ['python3'] },
  go: { extension: 'go', command: ['go', 'run'] },
}

interface NewCommandOptions {
  readonly suite?: string
  readonly service?: true
  readonly language?: string
}

/**
 * `lightcone new`: creates a starter protocol and test, and prints the next steps. Never overwrites
 * files.
 */
export async function newCommand(
  name: string,
  { suite, service: isService, language }: NewCommandOptions,
): Promise<ExitCode> {
  requireName(name)
  const program = language === undefined ? null : describeProgram(name, language)
  const problem = suite ?? (program === null ? undefined : 'replicated-log')
  is.ensure(
    program === null || (!isService && problem === 'replicated-log'),
    'Expected --language alone or with --suite replicated-log, the only starter in other languages. For another problem, change the suite in that starter.',
  )
  is.ensure(!isService || problem === undefined, 'Expected either --service or --suite, got both.')
  const starter = isService ? 'service' : 'lock'
  const [template, testTemplate] =
    problem === undefined ? [starter, starter] : [checkProblem(problem, '--suite'), 'suite']
  const project = projectFolder()
  // The templates are ES modules. The test imports the protocol as `.js` or `.mjs`, because
  // importing `.ts` requires `allowImportingTsExtensions`.
  const [extension, compiledExtension] = isService
    ? ['mjs', 'mjs']
    : isCommonJs(project)
      ? ['mts', 'mjs']
      : ['ts', 'js']
  const templateExtension = isService ? 'mjs' : 'ts'
  // A service is no scenario, so the command line must not find it.
  const folder = isService ? join(project, name) : scenarioFolder()
  const protocol = join(folder, `${name}.${extension}`)
  const test = join(folder, `${name}.test.${extension}`)
  const existing =
    findUserFile(name) ??
    [protocol, test, join(folder, `${name}.test.ts`), program?.path ?? protocol].find(existsSync)
  if (existing !== undefined)
    throw new UsageError(
      `Expected a name that is free, but there is ${formatPath(existing)}, which is left as it is. Choose another name.`,
    )
  try {
    if (!existsSync(folder)) mkdirSync(folder)
    if (program !== null) writeFileAtomically(program.path, [program.source], 'the program')
    const source =
      program?.scenario ?? readFileSync(join(templates, `${template}.${templateExtension}`), 'utf8')
    writeFileAtomically(protocol, source, 'the template')
    const text = readFileSync(join(templates, `${testTemplate}.test.${templateExtension}`), 'utf8')
    const testSource = text.replace(/\.\/\w+\.(?:ts|mjs)/, `./${name}.${compiledExtension}`)
    writeFileAtomically(test, testSource, 'the test')
  } catch (error) {
    if (error instanceof UsageError) throw error
    throw new UsageError(
      `Expected to write into the folder of the project, but that failed: ${(error as Error).message}. Go to a folder of your own.`,
    )
  }
  const cwd = process.cwd()
  const introduction = isService
    ? [
        `Written: ${formatPath(protocol)}, a service that stores deposits in PostgreSQL,`,
        `and ${formatPath(test)}, its test. It has a bug that appears when a reply is lost.`,
        '',
        'To test it, with PostgreSQL 15 or later installed; it passes once you apply the fix in its comment:',
      ]
    : problem === undefined
      ? [
          `Written: ${formatPath(protocol)}, a server that lends a lock to one client at a time,`,
          `and ${formatPath(test)}, its test. It has a bug that appears when the server crashes.`,
          '',
          'To find it:',
          `  ${formatCommand('run', name)}`,
          `  ${formatCommand('explain', name, '--seed', '1')}`,
          '',
          'To test it; it passes once you apply the fix in its comment:',
        ]
      : [
          `Written: ${formatPath(program?.path ?? protocol)}, a naive solution in the ${problem} suite,`,
          ...(program === null ? [] : [`${formatPath(protocol)}, which runs it,`]),
          `and ${formatPath(test)}, its test.`,
          '',
          'To see what it lacks:',
          `  ${formatCommand('run', name)}`,
          '',
          'To test it; it passes once you have completed it:',
        ]
  console.log(
    [
      ...introduction,
      ...(cwd === project ? [] : [`  cd ${quoteShellArgument(formatPath(project))}`]),
      ...formatInstallCommands(project).map((command) => `  ${command}`),
      ...(isService && !isInstalled('pg', project) ? ['  npm install pg'] : []),
      `  ${packageRunner} vitest run ${quoteShellArgument(formatPath(test, project))}`,
    ].join('\n'),
  )
  return exitCodes.ok
}

/** Returns the starter in another language, and the text of the scenario that runs it. */
function describeProgram(name: string, language: string) {
  const { extension, command } = languages[is.oneOf(['python', 'go'])(language, '--language')]
  // The suffix keeps a name such as `json` from hiding one of Python's modules.
  const file = `${name}-server.${extension}`
  const words = [...command, file].map((word) => `'${word}'`).join(', ')
  const scenario = readFileSync(join(templates, 'external-log.ts'), 'utf8')
  return {
    path: join(scenarioFolder(), file),
    source: readFileSync(join(templates, `log-server.${extension}`)),
    scenario: scenario.replace(/external\(.*\)/, `external([${words}])`),
  }
}

/** @throws UsageError unless `name` is a file name that needs no shell quoting. */
function requireName(name: string): void {
  if (/^[a-z][a-z0-9]*(?:[-_][a-z0-9]+)*$/i.test(name)) return
  const suggestion = name
    .replace(/\.(?:test\.)?m?[jt]s$/, '')
    .replace(/[^a-z0-9]+/gi, '-')
    .replace(/^[-0-9]+|-+$/g, '')
  throw new UsageError(
    `Expected a name of letters, digits and hyphens that begins with a letter, got '${name}'. For example:\n  ${formatCommand('new', suggestion || 'lock')}`,
  )
}

/** Whether TypeScript treats the project's `.ts` files as CommonJS, as after `npm init -y`. */
function isCommonJs(project: string): boolean {
  try {
    return JSON.parse(readFileSync(join(project, 'package.json'), 'utf8')).type !== 'module'
  } catch {
    return false
  }
}

/**
 * Returns the commands that install what the test needs. lightcone is packed from the running copy,
 * because the registry may not have this version.
 */
function formatInstallCommands(project: string): string[] {
  const vitest = isInstalled('vitest', project) ? [] : ['vitest']
  const install = packageRunner === 'yarn' ? 'yarn add --dev' : 'npm install --save-dev'
  if (isInstalled('lightcone', project)) return vitest.map((name) => `${install} ${name}`)
  return [
    `npm pack --ignore-scripts --silent ${quoteShellArgument(resolvePackagePath('.'))}`,
    ['npm install --save-dev', `./lightcone-${version}.tgz`, ...vitest].join(' '),
  ]
}

/** Whether a project can import a package. */
function isInstalled(name: string, project: string): boolean {
  try {
    Module.createRequire(join(project, 'package.json')).resolve(`${name}/package.json`)
    return true
  } catch {
    return false
  }
}
