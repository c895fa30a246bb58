import type { TraceEvent } from '../../../simulator/trace/journal.ts'
import type { Analysis } from '../analysis.ts'
import type { DescribedCall } from '../described-calls.ts'
import { createWatchTest } from './anchors.ts'
import { mentionsAny } from './named-values.ts'
import type { Step } from './steps.ts'
import { ValuePrinter } from './value-text.ts'

/** How much a line says. Lengths are in characters. */
export interface Detail {
  /** For the message that a step handles, or a request or reply. */
  readonly messageLength: number
  /** For each value that it writes. */
  readonly valueLength: number
  readonly changesMax: number
  /** For a message that it sends, if no other line has it. With 0, it has only its type. */
  readonly sentLength: number
}

/** What the text of a step depends on besides the step. */
export interface TextContext extends Analysis, Detail {
  /** The steps that are printed, each with the number of its line if lines have numbers. */
  readonly shown: ReadonlyMap<Step | undefined, number | undefined>
  /** The steps that are counted on a printed line. */
  readonly folded?: ReadonlySet<Step>
  /** The number of the line that has each call's request. */
  readonly callNumbers?: ReadonlyMap<DescribedCall, number>
  /** The end of an operation that the head of the line reports already. */
  readonly impliedResult?: TraceEvent | undefined
  /** Receives the notes, such as the lines of a program's output, that are printed whole. */
  readonly printedNotes?: Set<TraceEvent>
  /** Whether a text of real code contains a value that the failure names. */
  isImportant(text: string): boolean
  /** Whether the property reads a field. */
  isWatched(path: string): boolean
  /** Formats a value in about `length` characters. `noun` is the field that holds it, if any. */
  formatValue(value: unknown, length: number, noun?: string): string
}

export function createTextContext(
  analysis: Analysis,
  shown: TextContext['shown'],
  detail: Detail,
  printer = new ValuePrinter(),
): TextContext {
  const { values, propertyReads } = analysis.findings
  const isImportant = (text: string) => mentionsAny(text, values)
  return {
    ...analysis,
    ...detail,
    shown,
    isImportant,
    isWatched: createWatchTest(propertyReads),
    formatValue: (value, length, noun) => printer.format(value, length, noun),
  }
}
