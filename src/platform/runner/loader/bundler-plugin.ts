import { readFileSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import type { Plugin } from 'rolldown'
import { compileCached } from '../../compiler/compile.ts'
import { isTypeScript } from '../../compiler/files.ts'
import { type Aliases, resolveInProject } from '../../compiler/resolve.ts'
import { createPositionMap, type Position } from '../../compiler/source-map.ts'
import { libraryRoot } from '../../package-paths.ts'

/**
 * Compiles and resolves user files with lightcone's compiler instead of the bundler's, so that
 * bundled code behaves like loaded code. Must be the last plugin.
 */
export function createCompilerPlugin(): Plugin {
  const aliases = new Map<string, Aliases | null>()
  return {
    name: 'lightcone-compiler',
    resolveId(specifier, path) {
      if (path === undefined || !aliases.has(path)) return null
      return resolveInProject(specifier, { path, aliases: aliases.get(path) ?? null })
    },
    transform(text, path) {
      if (!isCompiled(path)) return null
      const compiled = compileCached(path, 'bundle', text)
      aliases.set(path, compiled.aliases)
      return { code: compiled.code, moduleType: 'js' }
    },
  }
}

/** Maps a position that the bundler reports, which is in compiled code, to the source. */
export function findBundledSource(path: string, position: Position): Position {
  if (!isCompiled(path)) return position
  return createPositionMap(
    path,
    compileCached(path, 'bundle', readFileSync(path, 'utf8')).mappings,
  ).find(position)
}

function isCompiled(path: string): boolean {
  return isAbsolute(path) && isTypeScript(path) && !path.startsWith(libraryRoot)
}
