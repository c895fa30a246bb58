// Formats the selected rows together, because they refer to each other and share names for values.

import { equal } from '../../../simulator/data/equal.ts'
import type { TraceEvent } from '../../../simulator/trace/journal.ts'
import { type Analysis, hasRealCode } from '../analysis.ts'
import type { DescribedCall } from '../described-calls.ts'
import { joinClauses } from '../event-text.ts'
import { formatRepetitions } from '../folding/folding.ts'
import { clockLegend, createShortener, hasClockReading } from '../timeline/short-forms.ts'
import { generalizePath } from '../timeline/steps.ts'
import { createTextContext, type Detail } from '../timeline/text-context.ts'
import { ValuePrinter } from '../timeline/value-text.ts'
import { formatBody } from './call-text.ts'
import { formatDepartures, isMarked } from './departure-rows.ts'
import { omitRepeatedSources } from './effect-sources.ts'
import { findCitedRows } from './operation-rows.ts'
import type { Row, SummaryStep } from './row.ts'
import { isIncidental } from './step-rows.ts'

interface RowStyle {
  readonly detail: Detail
  readonly refersByTime?: boolean
}

interface FormattedRows {
  readonly steps: SummaryStep[]
  /** Gives a sentence the short forms of ids and times that the steps use. */
  readonly shorten: (text: string) => string
  /** Explains the times, if the reader must compare them with one in a sentence. */
  readonly legend: string[]
}

/** @param sentences The other texts of the summary. */
export function formatRows(
  rows: readonly Row[],
  analysis: Analysis,
  { detail, refersByTime }: RowStyle,
  sentences: readonly string[],
): FormattedRows {
  // An operation's row stands at its result, so it is not the step that sent its request.
  const shown = rows.flatMap(({ kind, steps }, index) =>
    steps.map((step) => [step, !refersByTime && kind === 'step' ? index + 1 : undefined] as const),
  )
  const isRealCode = hasRealCode(analysis)
  const printer = new ValuePrinter()
  if (isRealCode) for (const row of rows) addArguments(row, printer)
  const folded = new Set(
    rows.flatMap(({ repetitions = [] }) => repetitions.flatMap(({ steps }) => steps)),
  )
  const context = {
    ...createTextContext(analysis, new Map(shown), detail, printer),
    folded,
    ...(!refersByTime && { callNumbers: numberCalls(rows) }),
  }
  const texts = rows.map((row) => {
    const printedNotes = new Set<TraceEvent>()
    const text = row.format({ ...context, printedNotes })
    return {
      ...text,
      notes: [...printedNotes],
      repetition: formatRepetitions(row),
      clauses: [text.head, ...text.details],
    }
  })
  // A name could hide the decisive field of the step that fails, is marked, or informs a restarted node.
  const isDecisive = (row: Row) =>
    isMarked(row) ||
    (isRealCode && isFirstMessageAfterRestart(row, rows)) ||
    row.steps.some((step) => analysis.required.get(step)?.includes('violation'))
  const whole = texts.map(({ clauses }) => clauses)
  const named = printer.nameRecurringValues(omitRepeatedSources(whole, rows), (index) =>
    isDecisive(rows[index]!),
  )
  const labels = rows.flatMap(({ arrows }) => arrows.map(({ label }) => label))
  const shorten = isRealCode ? createShortener([...whole.flat(), ...labels, ...sentences]) : String
  const departures = formatDepartures(rows, context)
  const cited = findCitedRows(rows, analysis)
  const steps = rows.map((row, index): SummaryStep => {
    const { kind, event, at, node, source, isFault } = row
    const { clauses, label, repetition, notes, arrows = row.arrows } = texts[index]!
    const departure = departures[index]
    const { operation } = row.carries ?? row
    const text = shorten(joinClauses(clauses, kind)) + (repetition ? ` ${repetition}` : '')
    return {
      kind,
      number: index + 1,
      clauses: clauses.map(shorten),
      ...(!equal(named[index], clauses) && { namedClauses: named[index]!.map(shorten) }),
      event,
      at,
      node,
      text,
      ...(repetition !== undefined && { repetition }),
      source,
      ...(source !== null && hasShortSource(row) && { printedSource: source }),
      ...(row.functions && { functions: row.functions }),
      sourceKey: getSourceKey(row),
      ...(isRealCode && notes.length > 0 && { notes }),
      isFault,
      ...(operation && { operation: operation.index }),
      ...(cited.includes(row) && { isCited: true }),
      ...(isIncidental(row, analysis) && { isIncidental: true }),
      ...(departure !== undefined && { departure }),
      arrows: arrows.map((arrow) => ({
        ...arrow,
        label: shorten(arrow.label),
        ...(arrow.effect !== undefined && { effect: shorten(arrow.effect) }),
      })),
      label: shorten(label),
    }
  })
  const hasReadings =
    isRealCode && [whole.flat(), sentences].every((all) => all.some(hasClockReading))
  return { steps, shorten, legend: hasReadings ? [clockLegend] : [] }
}

function numberCalls(rows: readonly Row[]): Map<DescribedCall, number> {
  const numbers = new Map<DescribedCall, number>()
  for (const [index, row] of rows.entries())
    for (const { call, arrows } of row.parts ?? [row])
      if (call !== undefined && !arrows[0]!.isReply) numbers.set(call, index + 1)
  return numbers
}

function isFirstMessageAfterRestart(row: Row, rows: readonly Row[]): boolean {
  const inputs = rows.filter(
    ({ kind, node, steps: [step] }) =>
      kind === 'step' && node === row.node && ['boot', 'deliver'].includes(step?.event.kind ?? ''),
  )
  const previous = inputs[inputs.indexOf(row) - 1]?.steps[0]?.event
  return previous?.kind === 'boot' && previous.at > 0
}

function addArguments({ call, steps }: Row, printer: ValuePrinter): void {
  if (call === undefined) printer.addArguments(steps[0]?.origin?.message)
  else if (call.protocol === 'message') printer.addArguments(call.request.message)
  else printer.addText(/\{["\w].*\}/.exec(formatBody(call, call.requestText))?.[0] ?? '', 'body')
  for (const { before, after } of steps.flatMap(({ changes }) => changes))
    printer.addArguments([before, after], 'value')
}

/** Real code has short locations already, with the names of their packages. */
function hasShortSource({ source, call, steps }: Row): boolean {
  return call !== undefined || steps.some(({ description }) => description?.source === source)
}

function getSourceKey({ kind, call, steps: [step] }: Row): string {
  if (call !== undefined) return `call ${generalizePath(call.name)}`
  if (kind !== 'step' || step === undefined) return kind
  const { event, origin, description, timerFired } = step
  if (description === undefined) return origin?.message.type ?? timerFired?.label ?? event.kind
  // Real code has one handler for all messages.
  return origin?.to ? 'message' : generalizePath(description.text ?? event.kind)
}
