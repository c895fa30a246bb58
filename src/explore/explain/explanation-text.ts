import { formatTime } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import type { Violation } from '../../simulation/violation.ts'
import type { PlanSize } from '../shrink/plan-size.ts'
import { longestLine, shortLine } from './brief.ts'
import type { Explanation } from './explain.ts'

export interface ExplanationTextOptions {
  /** Tell every event and every line of the script, however long that gets. */
  readonly full?: boolean
}

/** What a screen has room for, together with a command to paste. */
const screen = 45

/**
 * The explanation as text: on one screen, unless all of it is asked for. What does not fit is told by what is nearest to
 * the failure, and repetitions by their first.
 */
export function explanationText(explanation: Explanation, options: ExplanationTextOptions = {}): string {
  const { full } = is.settings({ full: is.boolean(false) })(options, 'explanationText()')
  const { violation, script, necessary, story, diagram, omitted, brief } = explanation
  const badge = (line: string) => (necessary.includes(line.split(':')[0]!) ? '! ' : '  ')
  const marked = script.map((line) => badge(line) + line)
  const left = `${omitted} events are left out, as the failure does not depend on them`
  // The heading has told the whole message already.
  const once = story.map((line) => (/^ *[\d.]+ \S+ {2}✗ /.test(line) ? line.split('\n')[0]! : line))
  const whole = [
    heading(violation, violation.message),
    paragraph(`The script (${shrinkingOf(explanation)}):`, marked),
    paragraph(`What happens (${left}):`, once),
    diagram.map(indent).join('\n'),
  ].join('\n\n')
  if (full || rowsOf(whole) <= screen) return whole
  const count = `${brief.events} of ${story.length} events; lightcone explain --full tells all; ${left}`
  const message = firstLines(violation.message, 6).map((line) => shortLine(line))
  const short = [
    heading(violation, message.join('\n')),
    paragraph(`The script (${shrinkingOf(explanation)}):`, shortScript(marked, brief.parts)),
    paragraph(`What happens, in short (${count}):`, brief.story),
  ].join('\n\n')
  const withDiagram = `${short}\n\n${brief.diagram.map(indent).join('\n')}`
  return rowsOf(withDiagram) <= screen ? withDiagram : short
}

/** How many rows of a screen a text takes. */
function rowsOf(text: string): number {
  return text.split('\n').reduce((rows, { length }) => rows + Math.max(1, Math.ceil(length / longestLine)), 0)
}

function heading({ property, node, at }: Violation, message: string): string {
  return `✗ ${property} is violated${node ? ` at ${node}` : ''} after ${formatTime(at)}:\n${indent(message)}`
}

function shrinkingOf({ instead, before, after, necessary, minimal, trials }: Explanation): string {
  const how = [
    ...(instead === null ? [] : [`of ${instead}, which fails with less`]),
    `shrunk from ${inWords(before, 'messages')} to ${inWords(after, 'pinned messages')}`,
    `${trials} plans tried`,
  ]
  if (!minimal) how.push('stopped before the end')
  if (necessary.length > 0) how.push('! without it, the property holds')
  return how.join('; ')
}

function paragraph(head: string, lines: readonly string[]): string {
  return [head, ...lines.map(indent)].join('\n')
}

function firstLines(text: string, most: number): string[] {
  const lines = text.split('\n')
  return lines.length <= most
    ? lines
    : [...lines.slice(0, most - 1), `… ${lines.length - most + 1} lines more`]
}

/** Of each kind of thing in a script so many lines are shown. */
const linesOfKind = 4

/** @param told the parts that the story speaks of: after those that are necessary, the latest of them come first. */
function shortScript(script: readonly string[], told: readonly string[]): string[] {
  const nameOf = (line: string) => /^..(\w+#\d+):/.exec(line)?.[1] ?? ''
  const kindOf = (line: string) => nameOf(line).split('#')[0]!
  const rank = (line: string) => (line.startsWith('!') ? -told.length - 1 : -told.indexOf(nameOf(line)))
  return [...new Set(script.map(kindOf))].flatMap((kind) => {
    const lines = script.filter((line) => kindOf(line) === kind)
    if (kind === '' || lines.length <= linesOfKind) return lines.map((line) => shortLine(line))
    const shown = new Set([...lines].sort((a, b) => rank(a) - rank(b)).slice(0, linesOfKind - 1))
    return [
      ...lines.filter((line) => shown.has(line)).map((line) => shortLine(line)),
      `  … ${lines.length - shown.size} ${kind}s more`,
    ]
  })
}

/** `9 faults and 12 messages`. */
function inWords({ faults, operations, pins }: PlanSize, messages: string): string {
  const counts: [number, string][] = [
    [faults, 'faults'],
    [operations, 'operations'],
    [pins, messages],
  ]
  const some = counts
    .filter(([count]) => count > 0)
    .map(([count, what]) => `${count} ${count === 1 ? what.slice(0, -1) : what}`)
  if (some.length === 0) return 'its nodes alone'
  return some.length === 1 ? some[0]! : `${some.slice(0, -1).join(', ')} and ${some.at(-1)}`
}

function indent(text: string): string {
  return text.replace(/^/gm, '  ')
}
