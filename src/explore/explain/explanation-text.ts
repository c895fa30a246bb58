import { formatTime } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import type { Violation } from '../../simulation/properties/violation.ts'
import { formatRunName } from '../adversary/run-name.ts'
import type { PlanSize } from '../shrink/plan-size.ts'
import { lineLengthMax, truncateLine } from './brief.ts'
import type { Explanation } from './explain.ts'

export interface ExplanationTextOptions {
  /**
   * Print every event and script line, however long the output.
   * @defaultValue false
   */
  readonly full?: boolean
}

/** Rows available on one screen, leaving room for the replay command. */
const screenRows = 45

/**
 * Formats an explanation as text: the violation, the minimized plan (`script`) and the events that
 * lead to the failure (`story`). Unless `full` is set, long output is cut to one screen by keeping
 * the events closest to the failure and collapsing repetitions.
 */
export function explanationText(
  explanation: Explanation,
  options: ExplanationTextOptions = {},
): string {
  const { full } = is.settings({ full: is.boolean(false) })(options, 'explanationText()')
  const { violation, script, necessary, story, diagram, omitted, brief, statesRead } = explanation
  const getNecessityMarker = (line: string) =>
    necessary.includes(line.split(':')[0]!) ? '! ' : '  '
  const markedScript = script.map((line) => getNecessityMarker(line) + line)
  const omittedNote =
    omitted === 1
      ? '1 event omitted that does not affect the failure'
      : `${omitted} events omitted that do not affect the failure`
  // The heading already shows the violation's full message.
  const storyLines = story.map((line) =>
    /^ *[\d.]+ \S+ {2}✗ /.test(line) ? line.split('\n')[0]! : line,
  )
  const fullText = [
    formatHeading(violation, statesRead ?? violation.message),
    formatSection(`Counterexample (${describeShrinking(explanation)}):`, markedScript),
    formatSection(`What happens (${omittedNote}):`, storyLines),
    diagram.map(indent).join('\n'),
  ].join('\n\n')
  if (full || countRows(fullText) <= screenRows) return fullText
  const countsNote = `${brief.events} of ${story.length} events; lightcone explain --full shows all; ${omittedNote}`
  const message = takeFirstLines(violation.message, 6).map((line) => truncateLine(line))
  const short = [
    formatHeading(violation, statesRead ?? message.join('\n')),
    formatSection(
      `Counterexample (${describeShrinking(explanation)}):`,
      abbreviateScript(markedScript, brief.parts),
    ),
    formatSection(`What happens, in short (${countsNote}):`, brief.story),
  ].join('\n\n')
  const withDiagram = `${short}\n\n${brief.diagram.map(indent).join('\n')}`
  return countRows(withDiagram) <= screenRows ? withDiagram : short
}

/** Counts terminal rows, including wrapped lines. */
function countRows(text: string): number {
  return text
    .split('\n')
    .reduce((rows, { length }) => rows + Math.max(1, Math.ceil(length / lineLengthMax)), 0)
}

function formatHeading({ property, node, at }: Violation, message: string): string {
  return `✗ ${property} is violated${node ? ` at ${node}` : ''} after ${formatTime(at)}:\n${indent(message)}`
}

/** Summarizes the shrinking. `instead` names another seed, if that one gave the smaller plan. */
function describeShrinking({
  instead,
  before,
  after,
  necessary,
  minimal,
  trials,
}: Explanation): string {
  const [from, to] = [formatPlanSize(before, 'messages'), formatPlanSize(after, 'pinned messages')]
  const details = [
    ...(instead === null
      ? []
      : [`from ${formatRunName(instead.replace(/^seed /, ''))}, which shrinks further`]),
    ...(from === to ? [] : [`shrunk from ${from} to ${to}`]),
    `${trials} ${trials === 1 ? 'plan' : 'plans'} tried`,
  ]
  if (!minimal) details.push('stopped early')
  if (necessary.length > 0) details.push('! marks what the failure needs')
  return details.join('; ')
}

function formatSection(head: string, lines: readonly string[]): string {
  return [head, ...lines.map(indent)].join('\n')
}

function takeFirstLines(text: string, linesMax: number): string[] {
  const lines = text.split('\n')
  return lines.length <= linesMax
    ? lines
    : [...lines.slice(0, linesMax - 1), `… ${lines.length - linesMax + 1} lines more`]
}

const linesPerKindMax = 4

/**
 * Keeps at most `linesPerKindMax` lines for each kind of entry.
 * @param mentioned Entries that the causal trace refers to. Necessary entries are shown first, then
 *   the most recently mentioned.
 */
function abbreviateScript(script: readonly string[], mentioned: readonly string[]): string[] {
  const getEntryName = (line: string) => /^..(\w+#\d+):/.exec(line)?.[1] ?? ''
  const getEntryKind = (line: string) => getEntryName(line).split('#')[0]!
  const rank = (line: string) =>
    line.startsWith('!') ? -mentioned.length - 1 : -mentioned.indexOf(getEntryName(line))
  return [...new Set(script.map(getEntryKind))].flatMap((kind) => {
    const lines = script.filter((line) => getEntryKind(line) === kind)
    if (kind === '' || lines.length <= linesPerKindMax)
      return lines.map((line) => truncateLine(line))
    const shown = new Set(
      [...lines].sort((a, b) => rank(a) - rank(b)).slice(0, linesPerKindMax - 1),
    )
    return [
      ...lines.filter((line) => shown.has(line)).map((line) => truncateLine(line)),
      `  … ${lines.length - shown.size} ${kind}s more`,
    ]
  })
}

/** Formats a plan's size, such as `9 faults and 12 messages`. */
function formatPlanSize({ faults, operations, pins }: PlanSize, messages: string): string {
  const counts: [number, string][] = [
    [faults, 'faults'],
    [operations, 'operations'],
    [pins, messages],
  ]
  const phrases = counts
    .filter(([count]) => count > 0)
    .map(([count, noun]) => `${count} ${count === 1 ? noun.slice(0, -1) : noun}`)
  if (phrases.length === 0) return 'only its nodes'
  return phrases.length === 1
    ? phrases[0]!
    : `${phrases.slice(0, -1).join(', ')} and ${phrases.at(-1)}`
}

function indent(text: string): string {
  return text.replace(/^/gm, '  ')
}
