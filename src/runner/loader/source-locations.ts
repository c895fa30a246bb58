import { existsSync, readFileSync } from 'node:fs'
import { SourceMap, type SourceMapPayload } from 'node:module'
import { dirname, relative, resolve } from 'node:path'
import { ownFolder, resolvePackagePath } from '../package-paths.ts'

/** Tells where code is written. */
export class WrittenPlaces {
  /** Of lightcone's own modules, by their paths; `null` of one that is not built. */
  private readonly maps = new Map<string, SourceMap | null>()

  /**
   * `lock.ts:12`, seen from where the command runs.
   * @param line from 0
   * @param column from 0
   */
  of(path: string, line: number, column: number): string {
    if (!path.startsWith(ownFolder)) return `${relative(process.cwd(), path)}:${line + 1}`
    const source = this.mapOf(path)?.findEntry(line, column)
    return source !== undefined && 'originalSource' in source
      ? `lightcone/${relative(sources, resolve(dirname(path), source.originalSource))}:${source.originalLine + 1}`
      : `lightcone/${relative(ownFolder, path)}:${line + 1}`
  }

  private mapOf(path: string): SourceMap | null {
    let map = this.maps.get(path)
    if (map === undefined) {
      const file = `${path}.map`
      map = existsSync(file)
        ? new SourceMap(JSON.parse(readFileSync(file, 'utf8')) as SourceMapPayload)
        : null
      this.maps.set(path, map)
    }
    return map
  }
}

const sources = resolvePackagePath('src')
