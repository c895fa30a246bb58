import { readFileSync, realpathSync } from 'node:fs'
import { compileCached } from '../../compiler/compile.ts'
import { libraryRequire } from '../../compiler/files.ts'
import { resolveInProject } from '../../compiler/resolve.ts'
import { browserModules } from '../package-paths.ts'
import { type LoadedModule, ModuleLoader } from './module-loader.ts'

/**
 * Runs each file once in this thread. It shares Node's cache, in case a package requires the file
 * too.
 */
export const sharedLoader = new ModuleLoader(
  libraryRequire.cache as unknown as Record<string, LoadedModule>,
)

/**
 * Returns true if a second copy of a file would share no state with the first: it uses no globals
 * and imports nothing that Node.js loads. The check is textual and conservative.
 */
export function isSelfContained(path: string): boolean {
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
