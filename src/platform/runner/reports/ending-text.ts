// The lines with which every report of a failure ends, in a test and on the command line: how the
// failure was found, and how to replay, debug, keep and view it.

import { searchTraits } from '../../../search/runs/run-kinds.ts'
import { formatRunSubject, getOriginalSeed, parseRunName } from '../../../search/runs/run-name.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'

/** Where a failure comes from. */
export interface FailureOrigin {
  /** Such as `Found with seed 10.` */
  readonly text: string
  /** For the full report: the label of the run, and how many others fail. */
  readonly details?: string | undefined
}

/** A line is left out if it has no text. */
type Line = string | false | undefined

export interface EndingLines {
  found: string
  replay?: Line
  debug?: Line
  keep?: Line
  viewer?: Line
}

/** @param seed The seed label of the failing run. */
export function describeOrigin(seed: string | number, details?: string): FailureOrigin {
  const label = getOriginalSeed(`${seed}`)
  const kind = parseRunName(label)?.kind
  if (kind === undefined) return { text: `Found with seed ${label}.`, details }
  const text = `Found by a search of ${searchTraits[kind].subject}.`
  return { text, details: details ?? `${formatRunSubject(label)} fails.` }
}

/**
 * Formats the first line of an ending, with the flags or a test's options that show more.
 * @param advisesBudget Whether more time may shrink the failure further.
 */
export function formatFound(
  { text, details }: FailureOrigin,
  { budget = 0, full }: { readonly budget?: Micros | undefined; readonly full?: boolean },
  syntax: 'flags' | 'options',
  advisesBudget = false,
): string {
  const seconds = Math.max(60, 3 * Math.ceil(budget / 1e6))
  const [fullOption, budgetOption] =
    syntax === 'flags'
      ? ['--full', `--budget ${seconds}s`]
      : ['{ full: true }', `{ budget: seconds(${seconds}) }`]
  return [
    text,
    full ? details : `Add ${fullOption} for every event.`,
    advisesBudget && `With ${budgetOption} it may get smaller.`,
  ]
    .filter(Boolean)
    .join(' ')
}

export function formatEnding({ found, replay, debug, keep, viewer }: EndingLines): string {
  return [
    found,
    replay && `Replay: ${replay}`,
    debug && `Debug:  ${debug}`,
    keep && `Keep:   ${keep}`,
    viewer && `Viewer: ${viewer}`,
  ]
    .filter(Boolean)
    .join('\n')
}
