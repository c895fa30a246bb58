import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
// Not `createRequire` by its name, with which the bundler has the engine import `node:module`, too.
import Module from 'node:module'
import { join, relative } from 'node:path'
import { commandText, shellWord } from '../../corpus/command-text.ts'
import { projectFolder, scenarioFolder } from '../../corpus/project.ts'
import { UsageError } from '../../kernel/errors.ts'
import { ownFile } from '../../runner/loader/scenario-files.ts'
import { resolvePackagePath } from '../../runner/package-paths.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { console } from '../output/console.ts'

/** A protocol and its test, as they are written into projects. */
const templates = resolvePackagePath('templates')

/** `lightcone new`: a first protocol and its test, and what to type next. Nothing that is there is touched. */
export async function newCommand(name: string): Promise<ExitCode> {
  requireName(name)
  const project = projectFolder()
  const protocol = join(scenarioFolder(), `${name}.ts`)
  const test = join(scenarioFolder(), `${name}.test.ts`)
  const taken = ownFile(name) ?? (existsSync(test) ? test : undefined)
  if (taken !== undefined)
    throw new UsageError(
      `Expected a name that is free, but there is ${relative(process.cwd(), taken)}, which is left as it is. Choose another name.`,
    )
  try {
    if (!existsSync(scenarioFolder())) mkdirSync(scenarioFolder())
    writeFileSync(protocol, readFileSync(join(templates, 'lock.ts')), { flag: 'wx' })
    const text = readFileSync(join(templates, 'lock.test.ts'), 'utf8')
    writeFileSync(test, text.replace('./lock.ts', `./${name}.ts`), { flag: 'wx' })
  } catch (error) {
    throw new UsageError(
      `Expected to write into the folder of the project, but there it can't: ${(error as Error).message}. Go to a folder of your own.`,
    )
  }
  const missing = ['lightcone', 'vitest'].filter((wanted) => !isInstalled(wanted, project))
  const here = process.cwd()
  console.log(
    [
      `Written: ${relative(here, protocol)}, a server that lends a lock to one client at a time,`,
      `and ${relative(here, test)}, its test. It has a mistake, which shows once the server crashes.`,
      '',
      'To find it:',
      `  ${commandText('run', name)}`,
      `  ${commandText('explain', name, '--seed', '1')}`,
      '',
      'To test it; it passes once you mend it as its comment says:',
      ...(here === project ? [] : [`  cd ${shellWord(relative(here, project))}`]),
      ...(missing.length === 0 ? [] : [`  npm install --save-dev ${missing.join(' ')}`]),
      `  npx vitest run ${shellWord(relative(project, test))}`,
    ].join('\n'),
  )
  return exitCodes.ok
}

/** @throws UsageError unless it is a name for a file that can be typed as it is. */
function requireName(name: string): void {
  if (/^[a-z][a-z0-9]*(?:[-_][a-z0-9]+)*$/i.test(name)) return
  const mended = name
    .replace(/\.(?:test\.)?m?[jt]s$/, '')
    .replace(/[^a-z0-9]+/gi, '-')
    .replace(/^[-0-9]+|-+$/g, '')
  throw new UsageError(
    `Expected a name of letters, digits and hyphens that begins with a letter, got '${name}'. Write such as:\n  ${commandText('new', mended || 'lock')}`,
  )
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
