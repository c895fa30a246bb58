import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs'
import nativePaths, { basename, dirname, join, relative, resolve, sep } from 'node:path'

const SCENARIO_FOLDER = 'scenarios'
const CORPUS_FOLDER = 'corpus'

/** The extensions of scenario files. */
const scenarioExtensions = ['.ts', '.mts', '.js', '.mjs']

/**
 * Returns the project root: the nearest ancestor with a package.json. The working directory is used
 * instead if it has a scenarios or corpus folder, or if there is no package.json.
 */
export function projectFolder(): string {
  const cwd = process.cwd()
  if ([SCENARIO_FOLDER, CORPUS_FOLDER].some((name) => isFolder(join(cwd, name)))) return cwd
  return findPackageRoot(cwd) ?? cwd
}

/** Returns the nearest folder with a package.json, from an absolute path upwards. */
export function findPackageRoot(path: string): string | undefined {
  if (existsSync(join(path, 'package.json'))) return path
  return path === dirname(path) ? undefined : findPackageRoot(dirname(path))
}

/** Returns the folder in which scenario names are resolved. */
export function scenarioFolder(): string {
  return join(projectFolder(), SCENARIO_FOLDER)
}

/** Returns the folder of the files that reports refer to, which may be deleted at any time. */
export function getReportFolder(project = projectFolder()): string {
  return join(project, 'node_modules/.cache/lightcone-reports')
}

/** Returns the default folder of saved failures (the corpus), relative to the working directory. */
export function defaultCorpusFolder(): string {
  return formatPath(join(projectFolder(), CORPUS_FOLDER)) || '.'
}

/**
 * Returns the name, such as `raft/leader-crashes`, by which reports, saved failures and commands
 * refer to a scenario file.
 */
export function getScenarioName(path: string): string {
  return getNameWithin(scenarioFolder(), path) ?? getRelativeName(projectFolder(), path)
}

/** The name of a scenario file relative to a folder; `null` if the file is outside that folder. */
export function getNameWithin(
  folder: string,
  path: string,
  paths: typeof nativePaths = nativePaths,
): string | null {
  const name = getRelativeName(folder, path, paths)
  // Between two Windows drives, `relative` returns an absolute path.
  return name.startsWith('../') || paths.isAbsolute(name) ? null : name
}

function getRelativeName(
  folder: string,
  path: string,
  paths: typeof nativePaths = nativePaths,
): string {
  const segments = paths.relative(folder, paths.resolve(path)).split(paths.sep)
  return segments.join('/').replace(/\.m?[jt]s$/, '')
}

/** Resolves a scenario name to a real path in a project. */
export function findScenarioFile(project: string, name: string): string | undefined {
  const path = findScriptFile([resolve(project, SCENARIO_FOLDER, name), resolve(project, name)])
  return path === undefined ? undefined : realpathSync(path)
}

/** Returns the first of the paths that names a file, as it is or with a scenario's extension. */
export function findScriptFile(paths: readonly string[]): string | undefined {
  return findScriptFiles(paths)[0]
}

/** Like {@link findScriptFile}, but returns every match. */
export function findScriptFiles(paths: readonly string[]): string[] {
  return paths
    .flatMap((path) => ['', ...scenarioExtensions].map((extension) => path + extension))
    .filter(isFile)
}

/** Formats a path relative to a folder, with `/` on every system. */
export function formatPath(path: string, folder = process.cwd()): string {
  return relative(folder, path).replaceAll(sep, '/')
}

/**
 * Spells an absolute path as it is stored, where the file system ignores letter case. Unlike
 * `realpath`, this keeps links.
 */
export function restoreLetterCase(path: string): string {
  const parent = dirname(path)
  if ([parent, process.cwd(), scenarioFolder()].includes(path)) return path
  const typed = basename(path)
  const fold = (name: string) => name.normalize().toLowerCase()
  try {
    const folder = restoreLetterCase(parent)
    const names = readdirSync(folder).filter((name) => fold(name) === fold(typed))
    return join(folder, names.length === 1 ? names[0]! : typed)
  } catch {
    // A folder may allow access but no listing.
    return path
  }
}

export function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory()
}

export function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile()
}

/** The JavaScript and TypeScript files below a folder, relative to it. */
export function listScriptFiles(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
    (path) => /\.m?[jt]s$/.test(path) && !path.endsWith('.d.ts') && !path.includes('node_modules'),
  )
}
