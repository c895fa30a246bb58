// Chooses the lines of the nodes' output that are printed above the report of a failure.

import { stripVTControlCharacters } from 'node:util'
import type { Explanation } from '../../../failures/explain/explain.ts'
import type { SummaryStep } from '../../../failures/explain/summary/row.ts'
import type { OutputLine } from '../../../real-code/inline/run/run-state.ts'
import { increment } from '../../../simulator/data/collections.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'

const wholeOutputLinesMax = 500
const repetitionsMax = 5
const outputLineLengthMax = 500
/** A suite's report opens with its own account of the failure, which must stay in view. */
const suiteLinesMax = 10

export function selectOutput(
  output: readonly OutputLine[],
  explanation: Explanation,
  isSuite: boolean,
): OutputLine[] {
  const end = findFailureTime(explanation)
  const beforeFailure = output.filter(({ at }) => at <= end)
  const others = omitLinesOfSteps(beforeFailure, explanation.overview.steps)
  const shown = isSuite ? others.slice(-suiteLinesMax) : omitRepetitions(others)
  const omissions = Object.entries({
    [isSuite ? 'earlier line' : 'repeated line']: others.length - shown.length,
    'later line': output.length - beforeFailure.length,
  }).flatMap(([noun, count]) => (count === 0 ? [] : pluralize(count, noun)))
  const notes = [
    ...(others.length < beforeFailure.length
      ? ['Lines that the report quotes are omitted here.']
      : []),
    ...(omissions.length > 0 ? [`Not shown without { full: true }: ${omissions.join(', ')}.`] : []),
  ]
  const lines = shown.map(shortenLongLines)
  if (lines.length === 0 || notes.length === 0) return lines
  return [...lines, { at: lines.at(-1)!.at, node: 'lightcone', text: notes.join(' ') }]
}

/** A history is checked at the end of a run, which may go on long after the conflict. */
function findFailureTime({ overview, brief }: Explanation): Micros {
  if (!overview.conflict?.length) return Infinity
  const operations = brief.steps.filter(({ reasons }) => reasons.includes('operation'))
  return Math.max(...[...operations, ...overview.steps].map(({ at }) => at))
}

function omitLinesOfSteps(
  lines: readonly OutputLine[],
  steps: readonly SummaryStep[],
): OutputLine[] {
  const printed = new Set<OutputLine | undefined>()
  for (const { at, node, detail } of steps.flatMap(({ notes = [] }) => notes)) {
    const text = /^std(?:out|err): (.*)/s.exec(stripVTControlCharacters(String(detail)))?.[1]
    const isSame = (line: OutputLine) => line.at === at && line.node === node && line.text === text
    printed.add(lines.find((line) => isSame(line) && !printed.has(line)))
  }
  // A step has only the first line of an error, without which its stack trace would be unclear.
  const isContinuation = (line?: OutputLine) => !printed.has(line) && line?.text.startsWith('  ')
  return lines.filter((line, index) => !printed.has(line) || isContinuation(lines[index + 1]))
}

/** A service that retries may log the same stack trace hundreds of times. */
function omitRepetitions(lines: readonly OutputLine[]): readonly OutputLine[] {
  if (lines.length <= wholeOutputLinesMax) return lines
  const counts = new Map<string, number>()
  return lines.filter(({ node, text }) => increment(counts, `${node} ${text}`) <= repetitionsMax)
}

/** A logger of JSON puts an error with its stack trace and all its causes on one line. */
function shortenLongLines(output: OutputLine): OutputLine {
  const shorten = (line: string) =>
    line.length > outputLineLengthMax
      ? `${line.slice(0, outputLineLengthMax)}… (whole with { full: true })`
      : line
  return { ...output, text: output.text.split('\n').map(shorten).join('\n') }
}
