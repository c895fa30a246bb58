import { readdirSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { commandText } from '../../corpus/command-text.ts'
import {
  isFile,
  isFolder,
  nameOfScenarioFile,
  nameWithin,
  projectFolder,
  scenarioFolder,
} from '../../corpus/project.ts'
import { UsageError } from '../../kernel/errors.ts'
import { didYouMean } from '../../kernel/nearest.ts'
import type { Parameters } from '../../simulation/scenario.ts'
import { resolvePackagePath } from '../package-paths.ts'

/** A file that has a scenario, and the name by which reports call it. */
export interface ScenarioFile {
  /** Such as `raft/leader-crashes`. */
  readonly name: string
  readonly path: string
  /** Other values than usual of the scenario's parameters. */
  readonly parameters?: Parameters
}

/** A file that an argument means. */
export interface FoundFile extends ScenarioFile {
  /** Whether it was named by itself, and not found in a folder. */
  readonly isNamed: boolean
}

/** The scenarios that come with lightcone. */
const shipped = resolvePackagePath('scenarios')

/**
 * The scenario files that the arguments mean: files, folders, or names of scenarios, the project's own before those that
 * come with lightcone. Sorted by name, none twice.
 * @throws UsageError for an argument that means none.
 */
export function findScenarioFiles(given: readonly string[]): ScenarioFile[] {
  return foundFiles(given).map(({ name, path }) => ({ name, path }))
}

/** The same, each with whether it was named by itself. */
export function foundFiles(given: readonly string[]): FoundFile[] {
  const files = new Map<string, FoundFile>()
  for (const argument of given)
    for (const file of filesOf(argument))
      if (file.isNamed || !files.has(file.path)) files.set(file.path, file)
  return sorted([...files.values()])
}

/** All in the project's folder of scenarios, if it has one. */
export function projectFiles(): FoundFile[] {
  const home = scenarioFolder()
  return isFolder(home) ? inFolder(home) : []
}

/** Those that come with lightcone, unless this is its own project. */
export function shippedFiles(): FoundFile[] {
  return scenarioFolder() === shipped ? [] : inFolder(shipped)
}

/** All in the project's folder of scenarios. @throws UsageError when there are none, saying what else there is. */
export function requireProjectFiles(): FoundFile[] {
  const files = projectFiles()
  if (files.length > 0) return files
  throw new UsageError(
    [
      `Expected scenarios in the folder ${relative(process.cwd(), scenarioFolder())}, where those of a project are, got none. Instead:`,
      `  ${commandText('run', 'lock.ts')}              runs a file of your own`,
      `  ${commandText('new', 'lock')}                 writes a first one`,
      `  ${commandText('run', 'raft/leader-crashes')}  runs one that comes with lightcone`,
      `  ${commandText('list')}                     says which there are`,
    ].join('\n'),
  )
}

function filesOf(argument: string): FoundFile[] {
  const path = fileOrFolder(ownPlaces(argument)) ?? fileOrFolder([resolve(shipped, argument)])
  if (path === undefined) {
    const names = [...projectFiles(), ...shippedFiles()].map(({ name }) => name)
    throw new UsageError(
      `Expected a scenario, a file or a folder, got '${argument}', which is none (seen from ${process.cwd()}).${didYouMean(argument, names)}`,
    )
  }
  if (isFile(path)) return [{ ...scenarioFile(path), isNamed: true }]
  const found = inFolder(path)
  if (found.length === 0)
    throw new UsageError(
      `Expected scenario files (.ts, .mts, .js or .mjs) in the folder '${argument}', got none.`,
    )
  return found
}

/** The file that a name means among the user's own. */
export function ownFile(name: string): string | undefined {
  return fileAmong(ownPlaces(name))
}

function ownPlaces(argument: string): string[] {
  return [process.cwd(), projectFolder(), scenarioFolder()].map((place) => resolve(place, argument))
}

function fileOrFolder(places: readonly string[]): string | undefined {
  return fileAmong(places) ?? places.find(isFolder)
}

/** The first of these that is a file, with or without its ending. */
function fileAmong(paths: readonly string[]): string | undefined {
  return paths.flatMap((path) => ['', ...extensions].map((end) => path + end)).find(isFile)
}

/** What scenario files end in. */
const extensions = ['.ts', '.mts', '.js', '.mjs']

function inFolder(folder: string): FoundFile[] {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => /\.m?[jt]s$/.test(path) && !path.endsWith('.d.ts') && !path.includes('node_modules'))
    .map((path) => ({ ...scenarioFile(join(folder, path)), isNamed: false }))
  return sorted(files)
}

function sorted(files: readonly FoundFile[]): FoundFile[] {
  return [...files].sort((a, b) => (a.name < b.name ? -1 : 1))
}

function scenarioFile(path: string): ScenarioFile {
  const name = nameWithin(scenarioFolder(), path) ?? nameWithin(shipped, path) ?? nameOfScenarioFile(path)
  return { name, path: resolve(path) }
}

/** The file of the one scenario that an argument means. @throws UsageError when it means none, or several. */
export function oneScenarioFile(given: string): ScenarioFile {
  const files = findScenarioFiles([given])
  if (files.length > 1)
    throw new UsageError(
      `Expected one scenario, got '${given}', which has ${files.length}: ${files
        .slice(0, 5)
        .map(({ name }) => name)
        .join(', ')}${files.length > 5 ? ', …' : ''}.`,
    )
  return files[0]!
}
