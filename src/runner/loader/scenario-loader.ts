import { readFileSync } from 'node:fs'
import { relative, resolve } from 'node:path'
import { shellWord } from '../../corpus/command-text.ts'
import { isFile } from '../../corpus/project.ts'
import { UsageError } from '../../kernel/errors.ts'
import { didYouMean } from '../../kernel/nearest.ts'
import { withParameters } from '../../simulation/parameters.ts'
import { isScenario, type Scenario } from '../../simulation/scenario.ts'
import { importedModules, ownFolder } from '../package-paths.ts'
import { ModuleLoader } from './module-loader.ts'
import { oneScenarioFile, type ScenarioFile } from './scenario-files.ts'
import { isSelfContained, sharedLoader } from './shared-loader.ts'
import { giveUsersTheirOwn } from './user-console.ts'

export interface LoadedScenario {
  readonly file: ScenarioFile
  readonly scenario: Scenario
}

/** The scenario that a file exports by default. @throws UsageError when it has none, or does not load. */
export async function loadScenario(file: ScenarioFile, loader = sharedLoader): Promise<Scenario> {
  const path = relative(process.cwd(), file.path)
  if (isTest(file.path, textOf(file)))
    throw new UsageError(
      `Expected a scenario, got the test ${path}, which vitest runs:\n  npx vitest run ${shellWord(path)}`,
    )
  const exported = await defaultOf(file, loader)
  if (isScenario(exported)) return varied(exported, file)
  throw new UsageError(
    `Expected ${path} to have 'export default scenario({ … })', got ${typeof exported} by default export (as '${file.name}').`,
  )
}

/** A copy of a loaded scenario in which no run has left anything; `null` where only another thread can have one. */
export async function untouchedScenario(file: ScenarioFile): Promise<Scenario | null> {
  try {
    return isSelfContained(file.path) ? await loadScenario(file, new ModuleLoader()) : null
  } catch {
    // The file has been broken since it was loaded: that thread will report how.
    return null
  }
}

function varied(scenario: Scenario, { parameters }: ScenarioFile): Scenario {
  return parameters === undefined ? scenario : withParameters(scenario, parameters)
}

/**
 * The scenario of a file that was found in a folder; `null` when it is a test, or has none. What neither makes a scenario
 * nor exports anything by default is not even run.
 * @throws UsageError when it imports lightcone and does not load: a scenario with a typo must not go unseen.
 */
export async function scenarioIfAny(file: ScenarioFile): Promise<Scenario | null> {
  const text = textOf(file)
  if (isTest(file.path, text) || !(/\bscenario\s*\(/.test(text) || exportsByDefault(text))) return null
  try {
    const exported = await defaultOf(file)
    return isScenario(exported) ? exported : null
  } catch (error) {
    if (/['"]lightcone(\/[\w-]+)?['"]/.test(text)) throw error
    return null
  }
}

/** @throws UsageError when it cannot be read. */
function textOf({ path }: ScenarioFile): string {
  try {
    return readFileSync(path, 'utf8')
  } catch (error) {
    throw new UsageError(
      `Expected a file that can be read, got ${relative(process.cwd(), path)}: ${firstLine(error)}`,
    )
  }
}

/** Whether a test runner is to run a file: it is imported, or the file has its name from it and nothing for others. */
function isTest(path: string, text: string): boolean {
  if (/\bfrom\s*['"](?:vitest|node:test)['"]/.test(text)) return true
  return /\.(?:test|spec)\.m?[jt]s$/.test(path) && !exportsByDefault(text)
}

function exportsByDefault(text: string): boolean {
  return /\bexport\s+default\b|\bas\s+default\b|\bmodule\.exports\b/.test(text)
}

async function defaultOf({ path }: ScenarioFile, loader = sharedLoader): Promise<unknown> {
  giveUsersTheirOwn()
  try {
    return (await loader.importFile(path)).default
  } catch (error) {
    // What the file did wrong, in its own words: a scenario that does not fit together, a typo, a missing import.
    const found = placeOf(error)
    const place = found ? ` (line:column ${found.place})` : ''
    const said = wordsOfMissingEntry(error) ?? firstLine(error)
    throw new UsageError(`In ${relative(process.cwd(), found?.file ?? path)}: ${said}${place}`)
  }
}

/** The one scenario that an argument means. @throws UsageError when it means none, or several. */
export async function oneScenario(given: string): Promise<LoadedScenario> {
  const file = oneScenarioFile(given)
  return { file, scenario: await loadScenario(file) }
}

/** What to say where a file imports an entry point that lightcone does not have; Node names its file where that is installed. */
function wordsOfMissingEntry(error: unknown): string | null {
  const entry = /^Cannot find module '(?:lightcone\/|.*[\\/]dist[\\/]entries[\\/])([\w-]+)(?:\.js)?'/
  const name = entry.exec(firstLine(error))?.[1]
  if (name === undefined) return null
  const known = Object.keys(importedModules)
  return `Expected to import from ${known.join(', ')}, got 'lightcone/${name}'.${didYouMean(`lightcone/${name}`, known)}`
}

/** The first line of what it says. */
function firstLine(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error)
  return (
    message
      .split('\n')
      .find((line) => line.trim() !== '')
      ?.trim() ?? 'it failed without a message.'
  )
}

/** The innermost place in the user's code that an error tells. */
function placeOf(error: unknown): { readonly file: string; readonly place: string } | null {
  const told = error instanceof Error ? `${error.message}\n${error.stack}` : ''
  for (const [, path, place] of told.matchAll(/((?:\/|[A-Z]:\\)[^()\n]+?):(\d+:\d+)\)?$/gm)) {
    const file = resolve(path!)
    if (isFile(file) && !file.startsWith(ownFolder) && !file.includes('node_modules'))
      return { file, place: place! }
  }
  return null
}
