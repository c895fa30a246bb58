// Formats the selected rows together, because they refer to each other and share names for values.

import { equal } from '../../../simulator/data/equal.ts'
import { type Analysis, hasRealCode } from '../analysis.ts'
import { formatRepetitions } from '../folding/folding.ts'
import { clockLegend, createShortener, hasClockReading } from '../timeline/short-forms.ts'
import { createTextContext, type Detail } from '../timeline/text-context.ts'
import { ValuePrinter } from '../timeline/value-text.ts'
import { formatDepartures, isMarked } from './departure-rows.ts'
import type { Row, SummaryStep } from './row.ts'
import { isIncidental } from './step-rows.ts'

interface RowStyle {
  readonly detail: Detail
  readonly isNumbered: boolean
  readonly departureText?: string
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
  { detail, isNumbered, departureText }: RowStyle,
  sentences: readonly string[],
): FormattedRows {
  // An operation's row stands at its result, so it is not the step that sent its request.
  const shown = rows.flatMap(({ kind, steps }, index) =>
    steps.map((step) => [step, isNumbered && kind === 'step' ? index + 1 : undefined] as const),
  )
  const isRealCode = hasRealCode(analysis)
  const printer = new ValuePrinter()
  if (isRealCode) for (const row of rows) addArguments(row, printer)
  const folded = new Set(
    rows.flatMap(({ repetitions = [] }) => repetitions.flatMap(({ steps }) => steps)),
  )
  const context = { ...createTextContext(analysis, new Map(shown), detail, printer), folded }
  const texts = rows.map((row) => {
    const text = row.format(context)
    const repetition = formatRepetitions(row)
    const clauses = repetition ? [...text.clauses, repetition] : text.clauses
    return { ...text, repetition, clauses: isNumbered ? clauses : [clauses.join(' ')] }
  })
  // A name could hide the decisive field of the step that fails, is marked, or informs a restarted node.
  const isDecisive = (row: Row) =>
    isMarked(row) ||
    (isRealCode && isFirstMessageAfterRestart(row, rows)) ||
    row.steps.some((step) => analysis.relevance.required.get(step)?.includes('violation'))
  const whole = texts.map(({ clauses }) => clauses)
  const named = printer.nameRecurringValues(whole, (index) => isDecisive(rows[index]!))
  const labels = rows.flatMap(({ arrows }) => arrows.map(({ label }) => label))
  const shorten = isRealCode ? createShortener([...whole.flat(), ...labels, ...sentences]) : String
  const departures = formatDepartures(rows, context)
  const steps = rows.map((row, index): SummaryStep => {
    const { kind, event, at, node, source, isFault } = row
    const { clauses, label, action, repetition, arrows = row.arrows } = texts[index]!
    const departure = departures[index]
    const text = shorten(clauses.join(' '))
    const printedSource = formatRowSource(row, rows)
    const hasNames = (isNumbered || isRealCode) && !equal(named[index], clauses)
    return {
      kind,
      ...(isNumbered && { number: index + 1, clauses }),
      ...(hasNames && { namedClauses: named[index]!.map(shorten) }),
      event,
      at,
      node,
      text,
      ...(action !== undefined && { action: shorten(action) }),
      ...(repetition !== undefined && { repetition }),
      source,
      ...(printedSource !== null && { printedSource }),
      isFault,
      ...(isIncidental(row, analysis) && { isIncidental: true }),
      ...(departure !== undefined && { departure: departureText ?? departure }),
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
  else printer.addText(/\{".*\}/.exec(call.requestText)?.[0] ?? '', 'body')
  for (const { before, after } of steps.flatMap(({ changes }) => changes))
    printer.addArguments([before, after], 'value')
}

/**
 * Real code has short locations already, with the names of their packages. It has one handler for all
 * messages, whose line is printed once.
 */
function formatRowSource(row: Row, rows: readonly Row[]): string | null {
  const { source, call, steps } = row
  if (source === null) return null
  if (call === undefined && steps.every(({ description }) => description?.source !== source))
    return null
  const isHandler = (other: Row) =>
    other.kind === 'step' && other.source === source && Boolean(other.steps[0]?.origin?.to)
  return isHandler(row) && rows.find(isHandler) !== row ? '' : source
}
