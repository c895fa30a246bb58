import {
  alignRight,
  formatRoundedTime,
  lineLengthMax,
  shortenSource,
  wrapAfter,
} from '../event-text.ts'
import type { SummaryStep } from './row.ts'

/** The account of a failure with which its report opens. */
export interface FailureSummary {
  /** Which property or assertion failed, and when. */
  readonly headline: string
  /** What the property or the error says; empty if it says nothing. */
  readonly message: string
  /** The location of the failed assertion or the uncaught error, such as `lock.test.ts:12`. */
  readonly source: string | null
  /** Sentences that name the steps in which the code departs from its base, if it has one. */
  readonly departures?: readonly string[]
  /** For a history: one line for each operation in conflict, drawn as an interval. */
  readonly conflict?: readonly string[]
  /** Sentences on the faults that the failure needs, and on how the steps were chosen. */
  readonly introduction?: readonly string[]
  /** In order: the steps that suffice for the failure, or else the run without its repetitions. */
  readonly steps: readonly SummaryStep[]
  /** Sentences on the end of the run, such as who still waits for what. */
  readonly ending: readonly string[]
  /** Set if `ending` gives the fields that the property read. @internal */
  readonly hasPropertyReads?: boolean
  /** Set if a liveness property failed, so that no step is the violation. @internal */
  readonly isLiveness?: boolean
}

/** Formats a summary in lines of 120 columns. `!` marks a fault or what it hit, `◆` a departure. */
export function formatSummary(summary: FailureSummary): string[] {
  return [...formatHeadline(summary), ...formatSummaryBody(summary)]
}

/** Formats a summary without its headline and message. */
export function formatSummaryBody(summary: FailureSummary): string[] {
  const { departures = [], conflict = [], introduction = [], steps, ending } = summary
  const numbers = alignRight(steps.map(({ number }) => (number ? `${number}. ` : '')))
  const times = alignRight(steps.map(({ at }) => formatRoundedTime(at)))
  const wrap = (sentence: string) => wrapAfter('  ', sentence)
  return [
    ...[...departures, ...conflict, ...introduction].flatMap(wrap),
    ...steps.flatMap((step, index) =>
      formatStep(`${getMark(step)} ${numbers[index]}${times[index]}  `, step),
    ),
    ...ending.flatMap(wrap),
  ]
}

function getMark({ departure, isFault }: SummaryStep): string {
  if (departure !== undefined) return '◆'
  return isFault ? '!' : ' '
}

/** A clause that does not fit on the current line starts a new one. */
function formatStep(prefix: string, step: SummaryStep): string[] {
  const { text, departure } = step
  const clauses = step.namedClauses ?? step.clauses ?? [text]
  const indent = ' '.repeat(prefix.length + 2)
  const [first, ...rest] = clauses.with(-1, clauses.at(-1) + formatSource(step))
  const lines = wrapAfter(prefix, first!)
  for (const clause of rest) {
    const longer = `${lines.at(-1)} ${clause}`
    if (longer.length <= lineLengthMax) lines[lines.length - 1] = longer
    else lines.push(...wrapAfter(indent, clause))
  }
  return departure === undefined ? lines : [...lines, ...wrapAfter(indent, `◆ ${departure}`)]
}

function formatHeadline({ headline, message }: FailureSummary): string[] {
  const line = `✗ ${headline}${message === '' ? '' : `: ${message}`}`
  if (line.length <= lineLengthMax) return [line]
  return [...wrapAfter('✗ ', headline), ...(message === '' ? [] : wrapAfter('  ', message))]
}

/** Formats the location that follows a step's text, unless the text already ends with it. */
export function formatSource({ source, printedSource, text }: SummaryStep): string {
  if (source === null || printedSource === '' || text.endsWith(` (${source})`)) return ''
  return ` (${printedSource ?? shortenSource(source)})`
}
