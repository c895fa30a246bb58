// Formats what a step did at its own node: its changes, its actions, and what it reported.

import { groupAdjacent } from '../../../simulator/data/collections.ts'
import { cutMiddle } from '../../../simulator/data/format.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { TraceEvent } from '../../../simulator/trace/journal.ts'
import { formatOutput } from '../../../simulator/trace/message-text.ts'
import { isConsoleOutput, removeColors } from '../event-text.ts'
import { annotateReadings } from './clock-readings.ts'
import { formatJsonAsMessage, shortenPayloads } from './payload-text.ts'
import { mergeSaves } from './saved-changes.ts'
import { omitTimestamp } from './short-forms.ts'
import { chooseWithinLength, formatChanges } from './state-text.ts'
import type { Step } from './steps.ts'
import type { TextContext } from './text-context.ts'

/** In characters. */
export const outputLength = 100
const noteLength = 220

/** A further line of what a program has printed, such as a stack frame or a field of an object. */
const continuedOutput = /^std(?:out|err): (?: {2}|[\]}]$)/

/** Lists what a step changed, did and reported at its own node. */
export function listLocalEffects(step: Step, context: TextContext, listsCalls = false): string[] {
  const { description } = step
  const { messageLength, isImportant, required, impliedResult, impliedEvents } = context
  const described = (listsCalls ? description?.effects : description?.localEffects) ?? []
  const { changes, effects } = mergeSaves(step, described)
  const actions = effects.map((text) => shortenPayloads(text, step, context))
  const briefs = effects.map((text) => description?.fileChanges?.get(text))
  // What the failing step has read is often what it fails on.
  const room = (required.get(step)?.includes('violation') ? 4 : 2) * messageLength
  const length = required.has(step) ? messageLength : outputLength
  const isDetail = ({ kind, detail }: TraceEvent) =>
    kind === 'note' && continuedOutput.test(String(detail)) && !isImportant(String(detail))
  const children = step.children.filter(
    (child) => child !== impliedResult && (listsCalls || !impliedEvents.has(child)),
  )
  const shown = description && !listsCalls ? children.filter((it) => !isDetail(it)) : children
  const reports = shown.map(({ kind, detail, at }) =>
    kind === 'note'
      ? formatNote(removeColors(String(detail)), at)
      : formatChild(kind, annotateReadings(detail, step, context), length, context),
  )
  if (shown.length < children.length) reports.push('> …')
  const printed = abridge(reports, room, context)
  for (const [index, child] of shown.entries()) {
    const isWhole = child.kind === 'note' && String(child.detail).length <= noteLength
    if (isWhole && printed.includes(reports[index]!)) context.printedNotes?.add(child)
  }
  // A program's output has no quotes, so each line of it stands alone.
  const reportGroups = groupAdjacent(printed, isConsoleOutput)
  return [
    formatChanges({ ...step, changes }, context),
    abridge(actions, room, context, briefs).join(', '),
    ...[...reportGroups].flatMap((texts) =>
      isConsoleOutput(texts[0]!) ? texts : texts.join(', '),
    ),
  ].filter((text) => text !== '')
}

/**
 * Effects that find no room are counted at their position, so that no two seem adjacent.
 * @param briefs The short forms of those that are then still named, in as much room again.
 */
function abridge(
  texts: readonly string[],
  room: number,
  { isImportant }: TextContext,
  briefs: readonly (string | undefined)[] = [],
): string[] {
  const whole = chooseWithinLength(texts, room, (text) => Number(isImportant(text)))
  let left = room
  const shown = texts.map((text, index) => {
    const brief = briefs[index]
    if (whole.has(index)) return text
    left -= brief?.length ?? 0
    return left >= 0 ? brief : undefined
  })
  return [...groupAdjacent(shown, (text) => text === undefined)].flatMap((group) =>
    group[0] === undefined ? `… ${group.length} more` : (group as string[]),
  )
}

/** Formats a program's output as `> text`, without a timestamp that only repeats the step's time. */
function formatNote(note: string, at: Micros): string {
  const [, stream, line] = /^(stdout|stderr): (.*)$/s.exec(note) ?? []
  if (line === undefined) return `notes "${cutMiddle(note, noteLength)}"`
  const text = omitTimestamp(line, at)
  return `> ${stream === 'stderr' ? 'stderr: ' : ''}${cutMiddle(formatJsonAsMessage(text), noteLength)}`
}

function formatChild(
  kind: string,
  detail: unknown,
  length: number,
  { formatValue }: TextContext,
): string {
  if (kind === 'invoke') return `invokes ${formatValue(detail, length)}`
  if (kind === 'output') return `outputs ${formatOutput(detail, length, formatValue)}`
  const { outcome, output } = detail as { readonly outcome: string; readonly output: unknown }
  const verb = outcome === 'ok' ? 'returns' : 'fails'
  return `its operation ${verb}${output === undefined ? '' : ` ${formatValue(output, length)}`}`
}
