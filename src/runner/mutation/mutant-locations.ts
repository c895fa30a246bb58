import { readFileSync } from 'node:fs'
import { WrittenPlaces } from '../loader/source-locations.ts'
import type { Mutant } from './instrumentation.ts'

/** Tells where mutants are written, such as `lock.ts:12`. */
export class MutantPlaces {
  private readonly written = new WrittenPlaces()
  private readonly texts = new Map<string, string>()

  of({ path, start }: Mutant): string {
    const text = this.texts.get(path) ?? readFileSync(path, 'utf8')
    this.texts.set(path, text)
    const before = text.slice(0, start).split('\n')
    return this.written.of(path, before.length - 1, before.at(-1)!.length)
  }
}
