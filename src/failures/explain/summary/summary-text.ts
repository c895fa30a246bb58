import {
  alignRight,
  formatFunctions,
  formatRoundedTime,
  isConsoleOutput,
  joinClauses,
  lineLengthMax,
  shortenSource,
  wrapAfter,
} from '../event-text.ts'
import type { DiagramData } from './diagram-data.ts'
import type { SummaryStep } from './row.ts'

/** The account of a failure with which its report opens. */
export interface FailureSummary {
  /** Which property or assertion failed, and when. */
  readonly headline: string
  /** What the property or the error says; empty if it says nothing. */
  readonly message: string
  /** The lines of the whole message, if `message` joins or cuts them. @internal */
  readonly messageLines?: readonly string[]
  /** The indexes in the history of the operations that the checker names. @internal */
  readonly citedOperations?: readonly number[]
  /** The location of the failed assertion or the uncaught error, such as `lock.test.ts:12`. */
  readonly source: string | null
  /** Sentences that name the steps in which the code departs from its base, if it has one. */
  readonly departures?: readonly string[]
  /** For a history: one line for each operation in conflict, drawn as an interval. */
  readonly conflict?: readonly string[]
  /** Sentences on the faults that the failure needs, and on how the steps were chosen. */
  readonly introduction?: readonly string[]
  /** The sentences of `introduction` that are about shrinking or the notation. @internal */
  readonly remarks?: readonly string[]
  /** In order: the steps that suffice for the failure, or else the run without its repetitions. */
  readonly steps: readonly SummaryStep[]
  /** What the page draws besides the steps. @internal */
  readonly diagram?: DiagramData
  /** Sentences on the end of the run, such as who still waits for what. */
  readonly ending: readonly string[]
  /** Set if `ending` gives the fields that the property read. @internal */
  readonly hasPropertyReads?: boolean
  /** Set if a liveness property failed, so that no step is the violation. @internal */
  readonly isLiveness?: boolean
}

const detailIndent = 2

/** Formats a summary in lines of 120 columns. `!` marks a fault or what it hit, `◆` a departure. */
export function formatSummary(summary: FailureSummary): string[] {
  return [...formatHeadline(summary), ...formatSummaryBody(summary)]
}

/** Formats a summary without its headline and message. */
export function formatSummaryBody(summary: FailureSummary): string[] {
  const { departures = [], conflict = [], introduction = [], steps, ending } = summary
  const numbers = alignRight(steps.map(({ number }, index) => `${number ?? index + 1}. `))
  const times = alignRight(steps.map(({ at }) => formatRoundedTime(at)))
  const sources = listNewSources(steps)
  const wrap = (sentence: string) => wrapAfter('  ', sentence)
  return [
    ...[...departures, ...conflict, ...introduction].flatMap(wrap),
    ...steps.flatMap((step, index) =>
      formatStep(`${getMark(step)} ${numbers[index]}${times[index]}  `, step, sources[index]!),
    ),
    ...ending.flatMap(wrap),
  ]
}

function getMark({ departure, isFault }: SummaryStep): string {
  if (departure !== undefined) return '◆'
  return isFault ? '!' : ' '
}

/** Leaves out the handler of an unmarked step if the previous step of its kind has the same. */
function listNewSources(steps: readonly SummaryStep[]): string[] {
  const latest = new Map<string | undefined, string>()
  return steps.map((step) => {
    const key = step.method?.name ?? step.sourceKey
    const source = formatSource(step)
    const isRepeated = latest.get(key) === source && getMark(step) === ' ' && !step.functions
    if (source !== '') latest.set(key, source)
    return isRepeated ? '' : source
  })
}

/** A step that does not fit on one line has its head there, and its details below. */
function formatStep(prefix: string, step: SummaryStep, source: string): string[] {
  const { kind, text, repetition, departure } = step
  const clauses = step.namedClauses ?? step.clauses ?? [text]
  const remarks = (repetition ? ` ${repetition}` : '') + source
  const indent = ' '.repeat(prefix.length + detailIndent)
  const line = prefix + joinClauses(clauses, kind) + remarks
  const marks = (step.printed ?? []).map((printed) => indent + printed)
  if (departure !== undefined) marks.push(...wrapAfter(indent, `◆ ${departure}`))
  // Beside the source line of an effect, that of the step could not be told from it.
  const hasTwoSources = source !== '' && /:\d+\)$/.test(clauses.slice(1).join())
  if (line.length <= lineLengthMax && !hasTwoSources) return [line, ...marks]
  const isLongCall = kind === 'call' && (prefix + clauses[0] + remarks).length > lineLengthMax
  const [head, ...details] = isLongCall ? moveBodyToDetails(clauses) : clauses
  return [
    ...wrapAfter(prefix, head + remarks, 2 * detailIndent),
    // The details of a call belong to different nodes.
    ...(kind === 'step'
      ? packDetails(indent, details)
      : details.flatMap((detail) => wrapAfter(indent, detail))),
    ...marks,
  ]
}

function moveBodyToDetails([head = '', ...details]: readonly string[]): string[] {
  const [, title, body] = /^([^{[('"→]+) ((?:\$\w+=)?[{→].*)$/.exec(head) ?? []
  return body === undefined ? [head, ...details] : [title!, body, ...details]
}

/** A detail that does not fit on the current line starts a new one. Console output stands alone. */
function packDetails(indent: string, details: readonly string[]): string[] {
  const lines: string[] = []
  for (const [index, detail] of details.entries()) {
    const longer = `${lines.at(-1)}; ${detail}`
    const mayJoin = index > 0 && ![details[index - 1]!, detail].some(isConsoleOutput)
    if (mayJoin && longer.length <= lineLengthMax) lines[lines.length - 1] = longer
    else lines.push(...wrapAfter(indent, detail))
  }
  return lines
}

function formatHeadline({ headline, message }: FailureSummary): string[] {
  const line = `✗ ${headline}${message === '' ? '' : `: ${message}`}`
  if (line.length <= lineLengthMax) return [line]
  return [...wrapAfter('✗ ', headline), ...(message === '' ? [] : wrapAfter('  ', message))]
}

/** Formats the location that follows a step's text, unless the text already ends with it. */
export function formatSource(step: SummaryStep): string {
  const { source, printedSource, functions, method, text } = step
  if (functions !== undefined) return ` (${formatFunctions(functions)})`
  if (method !== undefined) {
    const isNamed = method.name === '' || text.includes(`${method.name}()`)
    return isNamed ? ` (${method.source})` : ` (${method.name}, ${method.source})`
  }
  if (source === null || text.endsWith(` (${source})`)) return ''
  return ` (${printedSource ?? shortenSource(source)})`
}
