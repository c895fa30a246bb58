import { readFileSync, realpathSync } from 'node:fs'
import { compileCached } from '../../compiler/compile.ts'
import { ownRequire } from '../../compiler/files.ts'
import { resolveInProject } from '../../compiler/resolve.ts'
import { portableModules } from '../package-paths.ts'
import { type LoadedModule, ModuleLoader } from './module-loader.ts'

/**
 * Runs each file once in this thread. It shares Node's cache, in case a package requires the file
 * too.
 */
export const sharedLoader = new ModuleLoader(ownRequire.cache as unknown as Record<string, LoadedModule>)

/**
 * Whether a second copy of a file shares no state with the first: it touches no global, and imports
 * nothing that Node loads. This goes by the text, comments included, and errs towards `false`.
 */
export function isSelfContained(path: string): boolean {
  const reachesOut =
    /\b(globalThis|global|prototype|process(\.\w|\[| as )|(import|require|eval|Function)\s*\()/
  const files = new Set([realpathSync(path)])
  for (const file of files) {
    if (!/\.m?ts$/.test(file) || reachesOut.test(readFileSync(file, 'utf8'))) return false
    const { importedNames, aliases } = compileCached(file, 'yield')
    for (const specifier of Object.keys(importedNames)) {
      if (specifier in portableModules) continue
      const imported = resolveInProject(specifier, { path: file, aliases })
      if (imported === null) return false
      files.add(imported)
    }
  }
  return true
}
