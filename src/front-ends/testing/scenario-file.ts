import { readFileSync, realpathSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import type { NamedFailure } from '../../platform/corpus/named-replay.ts'
import {
  getNameWithin,
  getScenarioName,
  isFile,
  isFolder,
  listScriptFiles,
  scenarioFolder,
} from '../../platform/corpus/project.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { findExportedScenarios } from './exported-scenarios.ts'

/** Hints about where a scenario is defined. */
interface ScenarioHints {
  /** The user's `file` option. */
  readonly file?: string | undefined
  /** The path of the test that uses the scenario. */
  readonly test?: string | undefined
}

/** Where a scenario is defined. */
export interface ScenarioLocation extends ScenarioHints {
  /** The name by which the command line finds it; `null` if no file is known to export it. */
  readonly name: string | null
  /** The real paths of the files that export it by default. */
  readonly paths: readonly string[]
  /** The scenario with all its properties, of which a test may check only one. */
  readonly declared: Scenario
  /** The call that tests it; see `ScenarioCall`. */
  readonly call?: {
    readonly name: string
    readonly ownCorpus: string
    readonly test: { readonly name: string | undefined }
    readonly request: NamedFailure | null
    readLeftBehind(): NamedFailure[]
    mayInherit(failure: FailureRecord): boolean
  }
}

/**
 * Finds the file that exports a scenario by default: from the `file` option, else from the modules
 * that vitest has loaded, else (under other test runners) from the source text. A scenario that is
 * not found here still gets its saved failures: see `selectSavedFailures`.
 */
export function locateScenario(scenario: Scenario, hints: ScenarioHints): ScenarioLocation {
  const { file, test } = hints
  const loaded = searchLoadedModules(scenario)
  const common = { ...hints, declared: scenario }
  if (file !== undefined) return { ...common, name: getScenarioName(file), paths: loaded }
  const paths = loaded.length > 0 ? loaded : searchSourceText(scenario, test)
  const path =
    paths.find((candidate) => getNameWithin(scenarioFolder(), candidate) !== null) ?? paths[0]
  return { ...common, name: path === undefined ? null : getScenarioName(path), paths }
}

/**
 * Returns the loaded files that export the scenario. Matches by title and prefers the same `nodes`
 * object, which copies (`{ ...scenario }`) share but variants (`withParameters`) do not.
 */
function searchLoadedModules({ title, nodes }: Scenario): string[] {
  const sameTitle = [...findExportedScenarios()].filter(([, exported]) => exported.title === title)
  const sameNodes = sameTitle.filter(([, exported]) => exported.nodes === nodes)
  return (sameNodes.length > 0 ? sameNodes : sameTitle).map(([path]) => path)
}

/** The one file with the scenario's title among the test's imports, or else in `scenarios/`. */
function searchSourceText({ title }: Scenario, test: string | undefined): string[] {
  const withTitle = (paths: readonly string[]) =>
    [...new Set(paths)].filter((path) => readDefinition(path)?.title === title)
  const imported = test === undefined ? [] : withTitle(listDefaultImports(test))
  const found = imported.length > 0 ? imported : withTitle(listProjectScenarios())
  return found.length === 1 ? [realpathSync(found[0]!)] : []
}

/** The files of relative default imports, such as `import lock from '../lock.ts'`. */
function listDefaultImports(testPath: string): string[] {
  if (!isFile(testPath)) return []
  const imports = readFileSync(testPath, 'utf8').matchAll(
    /^import\s+[\w$]+(?:\s*,\s*\{[^}]*\})?\s+from\s+['"](\.[^'"]+)['"]/gm,
  )
  return [...imports].flatMap(([, specifier]) => {
    const path = resolve(dirname(testPath), specifier!)
    return [path, `${path}.ts`, path.replace(/\.js$/, '.ts')].find(isFile) ?? []
  })
}

function listProjectScenarios(): string[] {
  const folder = scenarioFolder()
  if (!isFolder(folder)) return []
  return listScriptFiles(folder).map((path) => resolve(folder, path))
}

/** Facts about a scenario that are read from its file's source text. */
interface Definition {
  /**
   * The file has `export default scenario(…)`, rather than re-exporting another file's scenario.
   */
  readonly isInline: boolean
  /** `null` unless the title is a plain string literal. */
  readonly title: string | null
}

/** Reads a scenario file without running it; `null` if its text reveals nothing. */
export function readDefinition(path: string): Definition | null {
  const text = readFileSync(path, 'utf8')
  const start = text.search(/^export default scenario\(/m)
  const titles = [
    ...text
      .slice(Math.max(start, 0))
      .matchAll(/\btitle:\s*(?:(['"`])((?:\\.|(?!\1)[^\\\n])*)\1(?=\s*[,}]))?/g),
  ]
  if (start < 0 && titles.length !== 1) return null
  const literal = titles[0]?.[2]
  const isPlain = literal !== undefined && !/\$\{|\\[^\\'"`]/.test(literal)
  return { isInline: start >= 0, title: isPlain ? literal.replace(/\\(.)/g, '$1') : null }
}
