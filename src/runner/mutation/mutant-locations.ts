import { readFileSync } from 'node:fs'
import { findPosition } from '../../compiler/source-map.ts'
import { getOrCreate } from '../../simulator/data/collections.ts'
import { SourceMapper } from '../loader/source-locations.ts'
import type { Mutant } from './instrumentation.ts'

/** Formats the source location of a mutant, such as `lock.ts:12`. */
export class MutantLocator {
  private readonly sourceMapper = new SourceMapper()
  private readonly texts = new Map<string, string>()

  locate({ path, start }: Mutant): string {
    const text = getOrCreate(this.texts, path, () => readFileSync(path, 'utf8'))
    const { line, column } = findPosition(text, start)
    return this.sourceMapper.formatLocation(path, line - 1, column - 1)
  }
}
