import { formatRunName } from '../../search/runs/run-name.ts'
import { groupBy } from '../../simulator/data/collections.ts'
import { escapeForTerminal, joinPhrases } from '../../simulator/data/format.ts'
import { pluralize } from '../../simulator/kernel/number-format.ts'
import * as is from '../../simulator/options/checks.ts'
import { addHiddenValuesNote } from '../../simulator/trace/credentials.ts'
import type { PlanSize } from '../plans/plan-size.ts'
import type { ScriptLine } from '../plans/script.ts'
import type { CommandList } from './command-lists.ts'
import { alignRight, formatRoundedTime, wrapAfter } from './event-text.ts'
import type { Explanation } from './explain.ts'
import { formatSummary } from './summary/summary-text.ts'
import type { Brief, BriefStep } from './timeline/brief.ts'

export interface ExplanationTextOptions {
  /**
   * Print every event and script line, however long the output.
   * @defaultValue false
   */
  readonly full?: boolean
}

const evidenceLinesMax = 14

/**
 * Formats an explanation as text: its account of the failure (`overview`), and the inputs that the
 * account does not name. `full` adds the commands of databases, the timeline, the final states, the
 * minimized plan (`script`), the causal trace and its diagram.
 */
export function explanationText(
  explanation: Explanation,
  options: ExplanationTextOptions = {},
): string {
  const { full } = is.settings({ full: is.boolean(false) })(options, 'explanationText()')
  return addHiddenValuesNote(listSections(explanation, full).join('\n\n'))
}

/** Returns the paragraphs of `explanationText`, of which the first is the account of the failure. */
export function listSections(explanation: Explanation, full: boolean): string[] {
  const { violation, overview, evidence, notes, statesRead } = explanation
  // The evidence ends with the operations in conflict, with which the account opens.
  const remaining = evidence.slice(0, evidence.length - (overview.conflict?.length ?? 0))
  const sections = [
    [...formatSummary(overview), ...(explanation.otherOutput ?? []).map(indent)].join('\n'),
    formatSection(
      violation.stack === undefined ? 'In detail:' : 'Thrown:',
      full ? evidence : takeFirstLines(remaining, evidenceLinesMax),
    ),
    (full || !overview.hasPropertyReads) && statesRead?.includes('\n') ? statesRead : '',
    ...(full ? listDetails(explanation) : [formatNeededInputs(explanation)]),
    notes.join('\n'),
    ...(full ? listCausalTrace(explanation) : []),
  ]
  return sections.filter((section) => section !== '').map(escapeForTerminal)
}

function listDetails(explanation: Explanation): string[] {
  const { commands = [], brief, finalStates, violation, scriptLines, necessary } = explanation
  return [
    ...commands.filter(({ lines }) => lines.length > 0).map(formatCommands),
    formatTimeline(brief),
    formatSection(
      `State at ${formatRoundedTime(violation.at)}:`,
      finalStates.flatMap((state) => wrapAfter('', state)),
    ),
    formatSection(
      `Counterexample (${describeShrinking(explanation)}):`,
      scriptLines.map(({ name = '', text }) => `${necessary.includes(name) ? '!' : ' '} ${text}`),
    ),
  ]
}

function listCausalTrace({ story, omitted, diagram }: Explanation): string[] {
  // The headline already has the violation's full message.
  const lines = story.map((line) => line.split('\n')[0]!)
  const heading = `The whole causal trace (${lines.length} of ${lines.length + omitted} events):`
  return [formatSection(heading, lines), diagram.map(indent).join('\n')]
}

/** Formats the short timeline under a heading that counts its lines and explains its notation. */
function formatTimeline({ story, steps, omitted, values }: Brief): string {
  const marks = steps.map(getMark)
  const count = `${omitted === 0 ? `all ${story.length}` : `${story.length} of ${story.length + omitted}`} steps`
  const legend = [
    count,
    '> leads to the failure',
    marks.includes('!') && '! a fault or its effect',
    marks.includes('*') && `* involves ${values.join(' or ')}`,
  ]
  const times = alignRight(steps.map(({ at }) => formatRoundedTime(at)))
  const lines = steps.flatMap(({ text }, row) => wrapAfter(`${marks[row]} ${times[row]}  `, text))
  return [...wrapAfter('', `What happens (${legend.filter(Boolean).join('; ')}):`), ...lines].join(
    '\n',
  )
}

function formatCommands({ node, lines }: CommandList): string {
  const legend = 'a#2 is the second connection of a; ! a wait, an error or a lost reply'
  return [`Commands at ${node} (all ${lines.length}; ${legend}):`, ...lines].join('\n')
}

function getMark({ reasons }: BriefStep): string {
  if (reasons.includes('violation')) return '>'
  if (reasons.includes('value')) return '*'
  if (reasons.includes('fault')) return '!'
  return reasons.length > 0 ? '>' : ' '
}

/** Summarizes the shrinking. `instead` names another seed, if that one was shrunk to the end. */
function describeShrinking({
  instead,
  original,
  before,
  after,
  necessary,
  minimal,
  trials,
  plan,
}: Explanation): string {
  const [from, to] = [
    formatPlanSize(before, 'messages'),
    // A message is pinned if the plan fixes its delivery.
    formatPlanSize(after, plan.network ? 'pinned messages' : 'messages'),
  ]
  const details = [
    ...(instead === null
      ? []
      : [
          `from ${formatRunName(original.seed)}, which was smaller than the given failure at one stage of shrinking`,
        ]),
    ...(from === to ? [] : [`shrunk from ${from} to ${to}`]),
    `${trials} ${trials === 1 ? 'plan' : 'plans'} tried`,
  ]
  if (!minimal) details.push('stopped early')
  if (necessary.length > 0) details.push('! marks what the failure needs')
  return details.join('; ')
}

function formatSection(head: string, lines: readonly string[]): string {
  return lines.length === 0 ? '' : [head, ...lines.map(indent)].join('\n')
}

function takeFirstLines(lines: readonly string[], linesMax: number): readonly string[] {
  return lines.length <= linesMax
    ? lines
    : [...lines.slice(0, linesMax - 1), `… ${lines.length - linesMax + 1} lines more`]
}

/** So many operations or faults are listed even if none was shown to be necessary. */
const unprovenEntriesMax = 4

/** Lists the generated operations, and the faults and delays unless the account opens with all. */
function formatNeededInputs(explanation: Explanation): string {
  const { scriptLines, necessary, overview, summary } = explanation
  const referenced = overview.introduction?.includes(summary[2]!) && explanation.referencedEntries
  const isNecessary = ({ name }: ScriptLine) => necessary.includes(name!)
  const lines = [...groupBy(scriptLines, ({ kind }) => kind)].flatMap(([kind, entries]) => {
    if (kind === undefined) return entries
    if (kind !== 'operation' && referenced)
      return entries.filter(({ name }) => referenced.includes(name!))
    // Most pins and timers of a shortened run only order its steps.
    if ((kind === 'pin' || kind === 'timer') && entries.length > unprovenEntriesMax)
      return entries.filter(isNecessary)
    const shown = entries.filter((line, index) => index < unprovenEntriesMax || isNecessary(line))
    const rest = entries.length - shown.length
    return rest === 0 ? shown : [...shown, { kind, text: `… ${pluralize(rest, kind)} more` }]
  })
  return formatInputs(lines)
}

/** Formats the lines of a script, without those on its nodes, network and length. */
export function formatInputs(lines: readonly ScriptLine[]): string {
  const inputs = lines.filter(({ kind, text }) => kind || /^parameters | begins with /.test(text))
  return formatSection(
    'Inputs of this run:',
    inputs.flatMap(({ text }) => wrapAfter('', text, 4)),
  )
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
  return phrases.length === 0 ? 'no faults' : joinPhrases(phrases)
}

function indent(text: string): string {
  return text.replace(/^/gm, '  ')
}
