import { createHash } from 'node:crypto'
import { realpathSync } from 'node:fs'
import type { Plugin } from 'rolldown'
import { getErrorMessage, UsageError } from '../../../simulator/kernel/errors.ts'
import { fixParameters } from '../../../simulator/simulation/scenario/parameters.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { isInstalled } from '../../compiler/files.ts'
import { resolveInProject } from '../../compiler/resolve.ts'
import { bundleUserCode } from './bundle.ts'
import { createCompilerPlugin } from './bundler-plugin.ts'
import { listEarlierSpellings, listWithoutZeroCrashes } from './earlier-spellings.ts'
import { ModuleLoader } from './module-loader.ts'
import type { ScenarioFile } from './scenario-files.ts'
import { loadScenario } from './scenario-loader.ts'

/** Matches code that may load files that a bundler cannot see. */
const loadsAtRunTime = /["'`]lightcone\/(external|host|maelstrom)["'`]|\bimport\(/

/** A call of the function that `createRequire` returns, with a relative path. */
const requireCall = /\b(?:require|createRequire\([^()]*\))\(\s*['"](\.[^'"]+)['"]\s*\)/g

/** Adds the files that are loaded through `createRequire`, which the bundler does not follow. */
const requiredFilesPlugin: Plugin = {
  name: 'lightcone-required-files',
  transform(code, path) {
    if (isInstalled(path) || !code.includes('createRequire')) return null
    const imports = [...code.matchAll(requireCall)]
      .map(([, specifier]) => resolveInProject(specifier!, { path, aliases: null }) ?? '')
      .filter((file) => /\.([cm]?[jt]s|json)$/.test(file))
      .map((file) => `;import(${JSON.stringify(file)}).then(console.log)`)
    return [code, ...imports].join('\n')
  },
}

/**
 * Returns the SHA-256 of a scenario file, its imports (except lightcone and Node built-ins) and the
 * Node.js programs that it runs. Comments and formatting in the scenario's files are ignored.
 * @throws UsageError if the code cannot be bundled or loaded.
 */
export async function sourceDigest(file: ScenarioFile): Promise<string> {
  const code = await bundle(file, true)
  const hash = createHash('sha256').update(code)
  if (loadsAtRunTime.test(code)) {
    // Use a fresh loader: a long-lived worker may have cached an earlier version.
    const loader = new ModuleLoader()
    const scenario = await loadScenario(file, loader)
    for (const compiled of loader.listCode()) hash.update(compiled)
    for (const program of hashPrograms(scenario)) hash.update(program)
  }
  return hash.digest('hex')
}

/**
 * Whether a stored checkpoint's digest is that of this scenario in an earlier form. Checkpoints of
 * 0.1.0 hashed a bundle that the bundler had compiled. Those up to 0.10.0 may have hashed a name
 * that the scenario has had to replace since, and those up to 0.11.0 may lack `crashes: 0`.
 */
export async function isEarlierDigest(file: ScenarioFile, digest: string): Promise<boolean> {
  for (const usesCompiler of [true, false])
    for (const bounded of listWithoutZeroCrashes(await bundle(file, usesCompiler)))
      for (const code of listEarlierSpellings(bounded))
        if (createHash('sha256').update(code).digest('hex') === digest) return true
  return false
}

async function bundle({ path, name }: ScenarioFile, usesCompiler: boolean): Promise<string> {
  try {
    const plugins = usesCompiler ? [requiredFilesPlugin, createCompilerPlugin()] : []
    return await bundleUserCode(realpathSync(path), { minify: true, plugins })
  } catch (error) {
    throw new UsageError(
      `Expected code that can be bundled, to compute the hash of '${name}', but: ${getErrorMessage(error)}`,
    )
  }
}

/**
 * Hashes a scenario's Node.js programs, for every value of every swarm parameter (one that each
 * seed picks at random).
 */
function hashPrograms(scenario: Scenario): string[] {
  const variants = [scenario.swarm, scenario.guidedSwarm]
    .flatMap((swarm) => Object.entries(swarm ?? {}))
    .flatMap(([name, values]) => values.map((value) => fixParameters(scenario, { [name]: value })))
  const specs = [scenario, ...variants].flatMap(({ nodes, versions }) => [
    ...Object.values(nodes),
    ...Object.values(versions),
  ])
  const definitions = new Set<{ readonly kind: string; readonly hashProgram?: () => string }>(
    specs.map(({ definition }) => definition),
  )
  return [...definitions].flatMap((definition) => definition.hashProgram?.() ?? [])
}
