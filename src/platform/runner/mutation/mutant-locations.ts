import { readFileSync } from 'node:fs'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { findPosition } from '../../compiler/source-map.ts'
import { createLocationFormatter } from '../loader/source-locations.ts'
import type { Mutant } from './instrumentation.ts'

/** Creates a function that formats the source location of a mutant, such as `lock.ts:12`. */
export function createMutantLocator(): (mutant: Mutant) => string {
  const formatLocation = createLocationFormatter()
  const texts = new Map<string, string>()
  return ({ path, start }: Mutant): string => {
    const text = getOrCreate(texts, path, () => readFileSync(path, 'utf8'))
    const { line, column } = findPosition(text, start)
    return formatLocation(path, line - 1, column - 1)
  }
}
