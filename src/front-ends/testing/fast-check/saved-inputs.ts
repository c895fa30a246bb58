// A saved failure holds its operations as values, and replays them whatever has become of their
// arbitrary. If it still fails, the cause may be an input that the test no longer has.

import { shortJson } from '../../../simulator/trace/short-json.ts'
import type { Arbitrary } from './sampling.ts'

/** With this many lists, an arbitrary has shown whether it recognizes its own. */
const sampleCount = 50

interface SavedInputs {
  readonly path: string
  /** The seed of the run that was found. */
  readonly seed: string
  readonly operations: readonly unknown[]
  /** Whether that seed is known to generate other operations than it did. */
  readonly hasChanged?: boolean
}

interface InputSource {
  /** Begins a clause, such as `the option operations`. */
  readonly name: string
  readonly arbitrary: Arbitrary<unknown> | undefined
  /** Generates the operations of a seed, as they would be read from a file. */
  readonly draw: (seed: string) => readonly unknown[]
}

/** Returns a sentence for the report, unless the arbitrary is known to generate the operations. */
export function describeSavedInputs(saved: SavedInputs, source: InputSource): string | null {
  const { path, seed, operations, hasChanged } = saved
  const { name, arbitrary, draw } = source
  if (isRecognized(arbitrary, operations)) return null
  const seeds = [seed, ...Array.from({ length: sampleCount }, (_, index) => `${index}`)]
  // Many arbitraries recognize no value at all, as after `.map`.
  if (seeds.every((each) => isRecognized(arbitrary, draw(each))))
    return `But ${name} no longer generates its operations, ${shortJson(operations)}. Unless the code must still handle them, delete ${path}.`
  return hasChanged
    ? `But ${name} has changed since. If it no longer generates ${shortJson(operations)}, delete ${path}.`
    : `If ${name} no longer generates its operations, delete the file.`
}

function isRecognized(arbitrary: Arbitrary<unknown> | undefined, value: unknown): boolean {
  try {
    return arbitrary?.canShrinkWithoutContext?.(value) === true
  } catch {
    // The predicate of a `.filter` has met a value of another shape.
    return false
  }
}
