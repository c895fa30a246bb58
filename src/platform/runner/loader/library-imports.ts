import { pathToFileURL } from 'node:url'
import { withoutDeterminismGuard } from '../../../simulator/simulation/determinism-guard.ts'
import { libraryRequire } from '../../compiler/files.ts'
import type { Exports } from '../../compiler/namespace.ts'
import { publicModules, resolveLibraryModule } from '../../package-paths.ts'

/**
 * Defined by the build, which thereby drops the top-level `await` below. That would make
 * `lightcone/inline` asynchronous, so that later imports would see the real globals.
 */
declare const IS_BUILT: true | undefined

/**
 * Preloaded entry points when lightcone runs from TypeScript sources, which `require` cannot load.
 */
const sources: Record<string, Exports> | null = resolveLibraryModule('engine').endsWith('.ts')
  ? {}
  : null
// Import sequentially: vitest returns partially loaded modules to concurrent imports.
if (typeof IS_BUILT === 'undefined' && sources !== null)
  for (const name of ['engine', ...Object.values(publicModules)])
    sources[name] = await importLibraryModule(name)

/**
 * Imports the entry points that some code names, so that `require` finds them loaded. Under Yarn
 * Plug'n'Play, `require` cannot resolve the imports of an ES module itself.
 */
export async function preloadEntryPoints(code: string): Promise<void> {
  const specifiers = Object.keys(publicModules).filter((name) => code.includes(name))
  for (const name of ['entries/core', 'engine', ...specifiers.map((name) => publicModules[name]!)])
    await importLibraryModule(name)
}

/**
 * Resolves a user's import of `lightcone` or one of its entry points to the running engine, loading
 * only as much as the file needs. Returns a copy with plain properties instead of the namespace's
 * getters.
 * @param names the names that the file uses; `null` for any
 * @returns `undefined` for other specifiers
 */
export function importLightcone(
  specifier: string,
  names: readonly string[] | null,
): Exports | undefined {
  if (!Object.hasOwn(publicModules, specifier)) return undefined
  // Try the cheaper modules first.
  if (specifier === 'lightcone' && names !== null)
    for (const moduleName of ['entries/core', 'engine']) {
      const exports = loadLibraryModule(moduleName)
      if (names.every((name) => name in exports)) return { ...exports }
    }
  return { ...loadLibraryModule(publicModules[specifier]!) }
}

function importLibraryModule(name: string): Promise<Exports> {
  return import(/* @vite-ignore */ pathToFileURL(resolveLibraryModule(name)).href)
}

function loadLibraryModule(name: string): Exports {
  return (
    // A running simulation traps globals such as `Date.now`, which loading may need.
    sources?.[name] ?? withoutDeterminismGuard(() => libraryRequire(resolveLibraryModule(name)))
  )
}
