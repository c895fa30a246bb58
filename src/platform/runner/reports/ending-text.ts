// The lines with which every report of a failure ends, in a test and on the command line: how the
// failure was found, and how to replay, debug, keep and view it.

import type { SearchKind } from '../../../search/runs/run-kinds.ts'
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

const searchSubjects: Readonly<Record<SearchKind, string>> = {
  systematic: 'faults at calls',
  dense: 'long workloads with many faults',
  race: 'other orders of calls',
  jitter: 'other timings of sockets and timers',
  'short-write': 'partial writes to a full disk',
  guided: 'faults at critical steps',
  rough: 'harsher conditions',
  contested: 'slow links around a decision',
  long: 'long workloads',
}

/** @param seed The seed label of the failing run. */
export function describeOrigin(seed: string | number, details?: string): FailureOrigin {
  const label = getOriginalSeed(`${seed}`)
  const kind = parseRunName(label)?.kind
  if (kind === undefined) return { text: `Found with seed ${label}.`, details }
  const text = `Found by a search of ${searchSubjects[kind]}.`
  return { text, details: details ?? `${formatRunSubject(label)} fails.` }
}

/**
 * Formats the first line of an ending, with the flags or a test's options that show more.
 * @param isMinimal Whether more time would not shrink the failure further.
 */
export function formatFound(
  { text, details }: FailureOrigin,
  { budget = 0, full }: { readonly budget?: Micros | undefined; readonly full?: boolean },
  syntax: 'flags' | 'options',
  isMinimal = true,
): string {
  const seconds = Math.max(60, 3 * Math.ceil(budget / 1e6))
  const [fullOption, budgetOption] =
    syntax === 'flags'
      ? ['--full', `--budget ${seconds}s`]
      : ['{ full: true }', `{ budget: seconds(${seconds}) }`]
  return [
    text,
    full ? details : `Add ${fullOption} for every event.`,
    !isMinimal && `With ${budgetOption} it may get smaller.`,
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
