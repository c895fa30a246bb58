import { sumBy } from '../../data/collections.ts'
import { formatTime } from '../../kernel/time.ts'
import type { EventKind, TraceEvent } from '../journal.ts'
import { formatMessage } from '../message-text.ts'
import { describeEvent } from '../transcript.ts'

/** Mermaid's default `maxTextSize`, in characters. It rejects longer diagrams. */
const textLengthMax = 50_000

/**
 * Exports a trace as a Mermaid sequence diagram (mermaid.js.org/syntax/sequenceDiagram.html).
 * Messages appear when they are handled, lost ones end in a cross, and other events are notes. A
 * run that exceeds Mermaid's size limit is reduced to the violation's causes, the faults and the
 * last events, with a note that says so.
 */
export function* mermaidDiagram(
  events: Iterable<TraceEvent>,
  nodes: readonly string[],
): Generator<string> {
  const participant = (node: string) => `p${nodes.indexOf(node)}`
  const allParticipants = nodes.length > 1 ? `p0,p${nodes.length - 1}` : 'p0'
  const head = [
    'sequenceDiagram',
    ...nodes.map((node) => `  participant ${participant(node)} as ${escapeText(node)}`),
  ]
  const all = [...events]
  const lengthLeft = textLengthMax - getTextLength(head)
  const inOrder = takeFittingLines(all, formatLine, lengthLeft)
  yield* head
  if (inOrder.size < all.length) {
    const note = (count: number) =>
      `  Note over ${allParticipants}: ${count} of ${all.length} events: the causes of the outcome, the faults and the last events (Mermaid's size limit).`
    const shown = takeFittingLines(
      orderByImportance(all),
      formatLine,
      lengthLeft - getTextLength([note(all.length)]),
    )
    yield note(shown.size)
    for (const event of all) if (shown.has(event)) yield shown.get(event)!
  } else yield* inOrder.values()

  function formatLine(event: TraceEvent): string {
    const { kind, node, peer, at, detail } = event
    const arrow = arrows[kind]
    const message = kind === 'lost' ? (detail as { message: unknown }).message : detail
    if (arrow && node !== null && peer !== null && message !== null)
      return `  ${participant(peer)}${arrow}${participant(node)}: ${escapeText(`${formatTime(at)} ${formatMessage(message, 60)}`)}`
    const text = escapeText(`${formatTime(at)} ${describeEvent(event)}`)
    return `  Note over ${node === null ? allParticipants : participant(node)}: ${text}`
  }
}

const arrows: Readonly<Partial<Record<EventKind, string>>> = {
  deliver: '->>',
  corrupted: '-->>',
  lost: '-x',
}

/** Formats events in order until `lengthLeft` is used up. */
function takeFittingLines(
  events: Iterable<TraceEvent>,
  formatLine: (event: TraceEvent) => string,
  lengthLeft: number,
): ReadonlyMap<TraceEvent, string> {
  const lines = new Map<TraceEvent, string>()
  let length = 0
  for (const event of events) {
    if (lines.has(event)) continue
    const line = formatLine(event)
    length += getTextLength([line])
    if (length > lengthLeft) break
    lines.set(event, line)
  }
  return lines
}

/**
 * Yields the violations (or else the last event) with their causal chains, then the faults, then
 * all events from last to first.
 */
function* orderByImportance(all: readonly TraceEvent[]): Generator<TraceEvent> {
  const violations = all.filter(({ kind }) => kind === 'violation')
  const byIndex = new Map(all.map((event) => [event.index, event]))
  for (const end of violations.length > 0 ? violations : all.slice(-1))
    for (let event: TraceEvent | undefined = end; event; event = byIndex.get(event.cause ?? -1))
      yield event
  for (const event of all) if (faultKinds.has(event.kind)) yield event
  yield* all.toReversed()
}

const faultKinds: ReadonlySet<EventKind> = new Set(['fault', 'fault-end', 'heal', 'crash'])

/** Includes the line breaks. */
function getTextLength(lines: readonly string[]): number {
  return sumBy(lines, ({ length }) => length + 1)
}

/** Collapses whitespace, and escapes the characters that are special in Mermaid or HTML. */
function escapeText(text: string): string {
  return text
    .replace(/\s+/g, ' ')
    .replace(/[#;%<>&$]/g, (character) => `#${character.charCodeAt(0)};`)
}
