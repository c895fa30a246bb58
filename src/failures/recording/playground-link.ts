import { checkStoredDepth } from '../../simulator/data/input-limits.ts'
import { deserialize, serialize } from '../../simulator/data/serialize.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Edit } from './plan-edits.ts'
import type { Setup } from './playable-scenario.ts'

const linkFormat = 'lightcone-link/1'

/** The moment of a run that a link to the playground opens. */
export interface PlaygroundLink {
  readonly setup: Setup
  readonly edits: readonly Edit[]
  readonly time: Micros
  readonly story?: StoryProgress
}

/** How far a story has been played. Its script holds functions, so a link refers to it by count. */
export interface StoryProgress {
  readonly title: string
  readonly step: number
  /** How many items of the step's script remain. */
  readonly itemsLeft: number
  /** What remains of the first of them, if it is a wait. */
  readonly waitLeft?: Micros
}

/** Returns the fragment of the link's URL, without `#`. */
export function encodeLink(link: PlaygroundLink): string {
  return encodeURIComponent(serialize({ format: linkFormat, ...link }))
}

/**
 * Reads the fragment of a URL. One that names no format has the first.
 * @throws Error if it is damaged, or has another format.
 */
export function decodeLink(fragment: string): PlaygroundLink {
  const json = decodeURIComponent(fragment)
  checkStoredDepth(json, 'the link')
  const stored = deserialize(json) as PlaygroundLink & { format?: string }
  const { format = linkFormat, setup, edits, time, story } = stored
  if (format !== linkFormat)
    throw new UsageError(
      `Expected the format '${linkFormat}', got '${format}'. Open it with a newer lightcone.`,
    )
  if (!Number.isSafeInteger(time) || time < 0) throw new UsageError('It holds no time.')
  return { setup, edits, time, ...(story && { story }) }
}
