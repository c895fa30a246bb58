import type { RecordedEvent } from '../causal-trace.ts'
import { truncateLine } from '../event-text.ts'

const eventTextLengthMax = 200

/** Lists the events whose text cannot be derived from the journal, each with that text. */
export function listEventTexts(events: readonly RecordedEvent[]): [number, string][] {
  const texts = new Map<number, string>()
  for (const { event, description } of events) {
    const { index, kind, node } = event
    if (description?.text !== undefined)
      texts.set(index, truncateLine(description.text, eventTextLengthMax))
    // Only a thrown error has a label. The simulator ends the thrower as if it had crashed.
    if (kind === 'violation' && description?.label) texts.set(index, `✗ ${description.label}`)
    if (kind === 'crash' && events[index - 1]?.event.kind === 'violation' && texts.has(index - 1))
      texts.set(index, `${node} stops after the error`)
  }
  return [...texts]
}
