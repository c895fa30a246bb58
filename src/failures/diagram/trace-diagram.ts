import { getDisconnectReason } from '../../simulator/node/connection.ts'
import { wakeUpTimer } from '../../simulator/node/generator/generator-run.ts'
import { abbreviateIfLong } from '../../simulator/trace/abbreviate.ts'
import type { EventKind, TraceEvent } from '../../simulator/trace/journal.ts'
import {
  getEndedMessage,
  isNodeEvent,
  isPartOfStep,
  isSentBy,
} from '../../simulator/trace/message-order.ts'
import { formatMessage } from '../../simulator/trace/message-text.ts'
import { formatEventSummary } from '../explain/event-text.ts'
import type { Diagram, DiagramMessage, DiagramNote, Moment } from './diagram.ts'
import { getMoment, listOutages } from './fault-spans.ts'

interface TraceDiagramOptions {
  /** Selects the events to draw. A message is drawn from its send even if that is not selected. */
  readonly isShown?: (event: TraceEvent) => boolean
  /**
   * Returns the index of the event that sent an event's message. The journal lacks that for a
   * message that a partition cuts in flight, whose loss is otherwise drawn as a note.
   */
  readonly findSend?: (event: TraceEvent) => number | undefined
  readonly describeMessage?: (message: { readonly type: string }) => string
  /** Returns the note beside an event: empty for none, `undefined` for the default. */
  readonly describeEvent?: (event: TraceEvent) => string | undefined
}

/** In characters. */
const payloadLength = 70
const faultKinds: ReadonlySet<EventKind> = new Set([
  'fault',
  'crash',
  'corrupted',
  'lost',
  'violation',
])

/**
 * Creates the diagram of a run from its journal, which lacks the messages that are still in flight.
 * @param events All events from the start of the run.
 */
export function createTraceDiagram(
  events: readonly TraceEvent[],
  nodes: readonly string[],
  {
    isShown = () => true,
    describeMessage = (message) => formatMessage(message, payloadLength, abbreviateIfLong),
    describeEvent,
    findSend,
  }: TraceDiagramOptions = {},
): Diagram {
  const messages: DiagramMessage[] = []
  const notes: DiagramNote[] = []
  for (const event of events.filter(isShown)) {
    const { kind, node } = event
    const cause = events[findSend?.(event) ?? event.cause ?? -1]
    const isFault = faultKinds.has(kind)
    const sent = locateSend(event, cause)
    if (sent !== null)
      messages.push({
        from: event.peer!,
        to: node!,
        label: describeMessage(getEndedMessage(event)!),
        sent,
        ended: getMoment(event),
        isLost: kind === 'lost',
        isReply: false,
        isFault,
      })
    const label = describeEvent?.(event) ?? describeByDefault(event, sent !== null)
    const step = isPartOfStep(kind) && cause?.node === node && cause.at === event.at ? cause : event
    if (label !== '')
      notes.push({ ...getMoment(step), node: isNodeEvent(kind) ? node : null, label, isFault })
  }
  return { nodes, messages, notes, outages: listOutages(events, nodes) }
}

/** A script sends in a node's name, in no step of that node. Its arrow starts just before its end. */
function locateSend(event: TraceEvent, cause: TraceEvent | undefined): Moment | null {
  if (isSentBy(event, cause)) return getMoment(cause)
  const { kind, index, at, peer, detail } = event
  const isInjected = kind === 'deliver' && peer !== null && getDisconnectReason(detail) === null
  return isInjected ? { event: index - 0.5, at } : null
}

/** Leaves out what the arrows and lanes already show. */
function describeByDefault(event: TraceEvent, hasArrow: boolean): string {
  const { kind, at, detail } = event
  if (hasArrow) return kind === 'corrupted' ? 'damaged' : ''
  if (kind === 'held' || kind === 'duplicate' || (kind === 'boot' && at === 0)) return ''
  if (kind === 'timeout') return detail === wakeUpTimer ? '' : `timeout ${String(detail)}`
  if (kind === 'lost' && getEndedMessage(event) === null) return ''
  return formatEventSummary(event)
}
