import { realpathSync } from 'node:fs'
import { isFile } from '../../platform/corpus/project.ts'
import { isScenario, type Scenario } from '../../simulator/simulation/scenario/scenario.ts'

/** The part of vitest's `WorkerGlobalState` that is read here; `check` must work without vitest. */
interface VitestWorker {
  readonly evaluatedModules?: { readonly idToModuleMap: ReadonlyMap<string, VitestModule> }
}

interface VitestModule {
  readonly file: string
  readonly exports?: object
  readonly meta?: { readonly code?: string; readonly sourceMap?: string }
}

/**
 * Returns the default-exported scenarios of the loaded modules, by real path. It reads vitest's
 * module runner, so aliases and re-exports are already resolved. Empty under other test runners.
 */
export function findExportedScenarios(): Map<string, Scenario> {
  const scenarios = new Map<string, Scenario>()
  for (const { file, exports } of listVitestModules()) {
    const scenario = readDefaultScenario(exports)
    if (scenario !== null && isFile(file)) scenarios.set(realpathSync(file), scenario)
  }
  return scenarios
}

/** The paths of the user's modules that vitest has loaded, including virtual ones without a file. */
export function listLoadedFiles(): string[] {
  return listVitestModules()
    .map(({ file }) => file)
    .filter((file) => !file.includes('node_modules'))
}

export function listVitestModules(): VitestModule[] {
  const { __vitest_worker__: worker } = globalThis as { __vitest_worker__?: VitestWorker }
  return [...(worker?.evaluatedModules?.idToModuleMap.values() ?? [])]
}

function readDefaultScenario(exports: { readonly default?: unknown } | undefined): Scenario | null {
  try {
    const exported = exports?.default
    return isScenario(exported) ? exported : null
  } catch {
    // A mocked module throws for an export it lacks, and so does one that is still being evaluated.
    return null
  }
}
