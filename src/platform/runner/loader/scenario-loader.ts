import { readFileSync, realpathSync } from 'node:fs'
import { resolve } from 'node:path'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { getErrorMessage, UsageError } from '../../../simulator/kernel/errors.ts'
import { didYouMean } from '../../../simulator/kernel/nearest.ts'
import { pinParameters } from '../../../simulator/simulation/scenario/parameters.ts'
import { isScenario, type Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { compileCached } from '../../compiler/compile.ts'
import { libraryRequire } from '../../compiler/files.ts'
import { resolveInProject } from '../../compiler/resolve.ts'
import { formatPath, isFile } from '../../corpus/project.ts'
import { commandFilter } from '../../credentials/credential-filter.ts'
import { browserModules, libraryRoot, publicModules } from '../../package-paths.ts'
import { packageRunner, quoteShellArgument, toOperand } from '../../shell-command.ts'
import { type LoadedModule, ModuleLoader } from './module-loader.ts'
import { isBrokenScenario, isTest, mayDefineScenario } from './scenario-discovery.ts'
import { findSingleScenarioFile, type ScenarioFile } from './scenario-files.ts'
import { redirectUserConsole } from './user-console.ts'

/**
 * Runs each file once in this thread. It shares Node's cache, in case a package requires the file
 * too.
 */
const sharedLoader = new ModuleLoader(
  libraryRequire.cache as unknown as Record<string, LoadedModule>,
)

/**
 * Returns true if a second copy of a file would share no state with the first: it uses no globals
 * and imports nothing that Node.js loads. The check is textual and conservative.
 */
function isSelfContained(path: string): boolean {
  const usesSharedState =
    /\b(globalThis|global|prototype|process(\.\w|\[| as )|(import|require|eval|Function)\s*\()/
  const files = new Set([realpathSync(path)])
  for (const file of files) {
    if (!/\.m?ts$/.test(file) || usesSharedState.test(readFileSync(file, 'utf8'))) return false
    const { importedNames, aliases } = compileCached(file, 'yield')
    for (const specifier of Object.keys(importedNames)) {
      // lightcone's own entry points that do not need Node.js hold no user state.
      if (specifier in browserModules) continue
      const imported = resolveInProject(specifier, { path: file, aliases })
      if (imported === null) return false
      files.add(imported)
    }
  }
  return true
}

export interface LoadedScenario {
  readonly file: ScenarioFile
  readonly scenario: Scenario
}

/**
 * Loads a file's default-exported scenario.
 * @throws UsageError if there is none or the file fails to load.
 */
export async function loadScenario(file: ScenarioFile, loader = sharedLoader): Promise<Scenario> {
  const path = formatPath(file.path)
  if (isTest(file.path, readSource(file)))
    throw new UsageError(
      `Expected a scenario, got the test ${path}, which vitest runs:\n  ${packageRunner} vitest run ${quoteShellArgument(toOperand(path))}`,
    )
  const exported = await importDefault(file, loader)
  if (isScenario(exported)) {
    commandFilter.addPublicNames(exported, file.name)
    return applyParameters(exported, file)
  }
  throw new UsageError(
    `Expected ${path} to have 'export default scenario({ … })', got ${typeof exported} by default export (as '${file.name}').`,
  )
}

/**
 * Reloads a scenario with fresh module state. Returns `null` if only a new thread can give it fresh
 * state: the file is not self-contained, that is, it may use globals or modules that Node.js
 * caches.
 */
export async function loadFreshScenario(file: ScenarioFile): Promise<Scenario | null> {
  try {
    return isSelfContained(file.path) ? await loadScenario(file, new ModuleLoader()) : null
  } catch {
    // The file has changed and no longer loads. The worker thread will report the error.
    return null
  }
}

/** By the JSON of their parameters. What is derived from a scenario is cached by its identity. */
const pinnedScenarios = new WeakMap<Scenario, Map<string, Scenario>>()

/** Applies the file's parameter overrides, so that saved failures record them. */
function applyParameters(
  scenario: Scenario,
  { parameters, measuresOperations }: ScenarioFile,
): Scenario {
  if (parameters === undefined) return scenario
  const byParameters = getOrCreate(pinnedScenarios, scenario, () => new Map())
  return getOrCreate(byParameters, JSON.stringify([parameters, measuresOperations]), () => {
    const pinned = pinParameters(scenario, parameters)
    return measuresOperations
      ? { ...pinned, measures: { ...pinned.measures, operations: true } }
      : pinned
  })
}

/**
 * Loads a file found in a folder. Returns `null` for tests and files without a scenario. A file
 * with neither a `scenario(` call nor a default export is not executed.
 * @throws UsageError if the file imports lightcone or exports a copy of a scenario but fails to
 *   load, so that a broken scenario is not silently skipped.
 */
export async function tryLoadScenario(file: ScenarioFile): Promise<Scenario | null> {
  if (isTest(file.path, readSource(file)) || !mayDefineScenario(file.path)) return null
  try {
    const exported = await importDefault(file)
    return isScenario(exported) ? exported : null
  } catch (error) {
    if (isBrokenScenario(file.path)) throw error
    return null
  }
}

/** @throws UsageError when it cannot be read. */
function readSource({ path }: ScenarioFile): string {
  try {
    return readFileSync(path, 'utf8')
  } catch (error) {
    throw new UsageError(
      `Expected a file that can be read, got ${formatPath(path)}: ${firstLine(error)}`,
    )
  }
}

async function importDefault({ path }: ScenarioFile, loader = sharedLoader): Promise<unknown> {
  redirectUserConsole()
  try {
    return (await loader.importFile(path)).default
  } catch (error) {
    // Report the user's own error: an invalid scenario, a typo or a missing import.
    const found = findUserSourceLocation(error)
    const position = found ? ` (line:column ${found.position})` : ''
    const reason = describeMissingEntryPoint(error) ?? firstLine(error)
    throw new UsageError(`In ${formatPath(found?.file ?? path)}: ${reason}${position}`)
  }
}

/**
 * Loads the single scenario that an argument names.
 * @throws UsageError if it matches none or several.
 */
export async function loadSingleScenario(argument: string): Promise<LoadedScenario> {
  const file = findSingleScenarioFile(argument)
  return { file, scenario: await loadScenario(file) }
}

/**
 * Explains an import of an unknown lightcone entry point. In an installed package, Node.js reports
 * the resolved path instead of the specifier.
 */
function describeMissingEntryPoint(error: unknown): string | null {
  const entry =
    /^Cannot find module '(?:lightcone\/|.*[\\/]dist[\\/]entries[\\/])([\w-]+)(?:\.js)?'/
  const name = entry.exec(firstLine(error))?.[1]
  if (name === undefined) return null
  const known = Object.keys(publicModules)
  return `Expected to import from ${known.join(', ')}, got 'lightcone/${name}'.${didYouMean(`lightcone/${name}`, known)}`
}

/** Returns the first non-empty line of an error's message. */
function firstLine(error: unknown): string {
  return (
    getErrorMessage(error)
      .split('\n')
      .find((line) => line.trim() !== '')
      ?.trim() ?? 'it failed without a message.'
  )
}

/** Returns the innermost location in user code that appears in an error's message or stack. */
function findUserSourceLocation(error: unknown) {
  const errorText = error instanceof Error ? `${error.message}\n${error.stack}` : ''
  for (const [, path, position] of errorText.matchAll(
    /((?:\/|[A-Z]:\\)[^()\n]+?):(\d+:\d+)\)?$/gm,
  )) {
    const file = resolve(path!)
    if (isFile(file) && !file.startsWith(libraryRoot) && !file.includes('node_modules'))
      return { file, position: position! }
  }
  return null
}
