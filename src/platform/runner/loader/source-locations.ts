import { existsSync, readFileSync } from 'node:fs'
import { SourceMap } from 'node:module'
import { dirname, resolve } from 'node:path'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { formatPath } from '../../corpus/project.ts'
import { libraryRoot, resolvePackagePath } from '../../package-paths.ts'

/** Formats code positions, applying source maps to lightcone's own modules. */
export function createLocationFormatter(): (path: string, line: number, column: number) => string {
  /** Source maps by module path; `null` for a module that has none. */
  const maps = new Map<string, SourceMap | null>()

  /**
   * Returns a location such as `lock.ts:12`, relative to the working directory. `line` and `column`
   * are zero-based.
   */
  function formatLocation(path: string, line: number, column: number): string {
    if (!path.startsWith(libraryRoot)) return `${formatPath(path)}:${line + 1}`
    const file = `${path}.map`
    const map = getOrCreate(maps, path, () =>
      existsSync(file) ? new SourceMap(JSON.parse(readFileSync(file, 'utf8'))) : null,
    )
    const source = map?.findEntry(line, column)
    return source !== undefined && 'originalSource' in source
      ? `lightcone/${formatPath(resolve(dirname(path), source.originalSource), sourceRoot)}:${source.originalLine + 1}`
      : `lightcone/${formatPath(path, libraryRoot)}:${line + 1}`
  }

  return formatLocation
}

/** Returns a line (from 1) of a file, or `null` if there is none. */
export function readSourceLine(path: string, line: number): string | null {
  return existsSync(path) ? (readFileSync(path, 'utf8').split('\n')[line - 1] ?? null) : null
}

const sourceRoot = resolvePackagePath('src')
