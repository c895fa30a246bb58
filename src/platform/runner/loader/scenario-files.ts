import { realpathSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { didYouMean } from '../../../simulator/kernel/nearest.ts'
import type { Parameters } from '../../../simulator/simulation/scenario/scenario.ts'
import { findScenarioAbove } from '../../corpus/corpus-folders.ts'
import {
  findPackageRoot,
  findScriptFile,
  findScriptFiles,
  formatPath,
  getNameWithin,
  getScenarioName,
  isFile,
  isFolder,
  listScriptFiles,
  projectFolder,
  restoreLetterCase,
  scenarioFolder,
} from '../../corpus/project.ts'
import { isToken } from '../../corpus/token.ts'
import { resolvePackagePath } from '../../package-paths.ts'
import { formatCommand, toOperand } from '../../shell-command.ts'

/** A scenario file and its name in reports. */
export interface ScenarioFile {
  /** Such as `raft/leader-crashes`. */
  readonly name: string
  readonly path: string
  /** Overrides for the scenario's default parameters. */
  readonly parameters?: Parameters
  /** Whether, with `parameters`, to switch on the scenario's `measures.operations`. */
  readonly measuresOperations?: boolean
}

/** A file matched by a command-line argument. */
export interface FoundFile extends ScenarioFile {
  /** True if the file was named directly rather than found in a folder. */
  readonly isNamed: boolean
}

const builtInFolder = resolvePackagePath('scenarios')

/**
 * Resolves files, folders and scenario names to scenario files, sorted by name and deduplicated.
 * The project's scenarios take precedence over built-in ones.
 * @throws UsageError if an argument matches nothing.
 */
export function findScenarioFiles(args: readonly string[]): ScenarioFile[] {
  return resolveArguments(args).map(({ name, path }) => ({ name, path }))
}

/** Like {@link findScenarioFiles}, but also reports whether each file was named directly. */
export function resolveArguments(args: readonly string[]): FoundFile[] {
  const files = new Map<string, FoundFile>()
  for (const argument of args)
    for (const file of resolveArgument(argument))
      if (file.isNamed || !files.has(file.path)) files.set(file.path, file)
  return sortByName([...files.values()])
}

/** Lists the files in the project's scenario folder, if it exists. */
export function listProjectFiles(): FoundFile[] {
  const folder = scenarioFolder()
  return isFolder(folder) ? listFolder(folder) : []
}

/**
 * Lists the built-in scenarios. Returns none inside lightcone's own repository, where they are the
 * project's.
 */
export function listBuiltInFiles(): FoundFile[] {
  return scenarioFolder() === builtInFolder ? [] : listFolder(builtInFolder)
}

/**
 * Like {@link listProjectFiles}.
 * @throws UsageError with suggestions if there are none.
 */
export function requireProjectFiles(): FoundFile[] {
  const files = listProjectFiles()
  if (files.length > 0) return files
  throw new UsageError(
    [
      `Expected scenarios in the folder ${formatPath(scenarioFolder())}, the default for a project, got none. Instead:`,
      `  ${formatCommand('run', 'lock.ts')}              runs a file of your own`,
      `  ${formatCommand('new', 'lock')}                 writes a first one`,
      `  ${formatCommand('run', 'raft/leader-crashes')}  runs one that comes with lightcone`,
      `  ${formatCommand('list')}                     lists all scenarios`,
    ].join('\n'),
  )
}

function resolveArgument(argument: string): FoundFile[] {
  const path =
    findFileOrFolder(getSearchPaths(argument)) ??
    findFileOrFolder([resolve(builtInFolder, argument)])
  if (path === undefined) {
    const names = [...listProjectFiles(), ...listBuiltInFiles()].map(({ name }) => name)
    throw new UsageError(
      `Expected a scenario, a file or a folder, got '${argument}', which does not exist (relative to ${process.cwd()}).${didYouMean(argument, names)}`,
    )
  }
  if (isFile(path)) return [{ ...toScenarioFile(path), isNamed: true }]
  const found = listFolder(path)
  if (found.length === 0)
    throw new UsageError(
      `Expected scenario files (.ts, .mts, .js or .mjs) in the folder '${argument}', got none.`,
    )
  return found
}

/** Resolves a name to a user file, ignoring built-in scenarios. */
export function findUserFile(name: string): string | undefined {
  return findScriptFile(getSearchPaths(name))
}

/** Returns the argument that selects the scenario which a saved failure names, from any folder. */
export function resolveSavedName(savedPath: string, name: string): string {
  const isInWorkingPackage = findPackageRoot(resolve(savedPath)) === findPackageRoot(process.cwd())
  if (isInWorkingPackage && findUserFile(name) !== undefined) return name
  return findScenarioAbove(savedPath, name) ?? name
}

/** Returns the argument that selects a scenario: its name, unless that means something else. */
export function formatScenarioArgument({ name, path }: ScenarioFile): string {
  const isMisread = name.startsWith('-') || name.endsWith('.json') || isToken(name)
  const found = findUserFile(name)
  if (
    !isMisread &&
    (found === undefined || !isFile(path) || realpathSync(found) === realpathSync(path))
  )
    return name
  const relativePath = formatPath(path)
  return isToken(relativePath) ? `./${relativePath}` : toOperand(relativePath)
}

export function hasScenarioFile(name: string): boolean {
  return findScriptFile([...getSearchPaths(name), resolve(builtInFolder, name)]) !== undefined
}

/** `lock.ts`, `lock.js` and `scenarios/lock.ts` are all `lock` in commands and saved failures. */
export function describeAmbiguousName(name: string): string | null {
  const [used, ...others] = findScriptFiles(getSearchPaths(name))
  if (used === undefined || isFile(name)) return null
  const other = others.find((path) => realpathSync(path) !== realpathSync(used))
  if (other === undefined) return null
  return `'${name}' names both ${formatPath(used)}, which is used, and ${formatPath(other)}. Rename one.`
}

function getSearchPaths(argument: string): string[] {
  return [process.cwd(), projectFolder(), scenarioFolder()].map((base) => resolve(base, argument))
}

function findFileOrFolder(candidates: readonly string[]): string | undefined {
  const path = findScriptFile(candidates) ?? candidates.find(isFolder)
  return path && restoreLetterCase(path)
}

function listFolder(folder: string): FoundFile[] {
  const files = listScriptFiles(folder).map((path) => ({
    ...toScenarioFile(join(folder, path)),
    isNamed: false,
  }))
  return sortByName(files)
}

function sortByName(files: readonly FoundFile[]): FoundFile[] {
  return [...files].sort((a, b) => (a.name < b.name ? -1 : 1))
}

function toScenarioFile(path: string): ScenarioFile {
  const name =
    getNameWithin(scenarioFolder(), path) ??
    getNameWithin(builtInFolder, path) ??
    getScenarioName(path)
  return { name, path: resolve(path) }
}

/**
 * Resolves an argument to exactly one scenario file.
 * @throws UsageError if it matches none or several.
 */
export function findSingleScenarioFile(argument: string): ScenarioFile {
  const files = findScenarioFiles([argument])
  if (files.length > 1)
    throw new UsageError(
      `Expected one scenario, got '${argument}', which has ${files.length}: ${files
        .slice(0, 5)
        .map(({ name }) => name)
        .join(', ')}${files.length > 5 ? ', …' : ''}.`,
    )
  return files[0]!
}
