import { describeFault } from '../faults/describe.ts'
import type { Fault } from '../faults/fault.ts'
import { formatTime } from '../kernel/time.ts'
import type { TraceEvent } from './journal.ts'
import { formatMessage, formatOutput } from './message-text.ts'
import { shortJson } from './short-json.ts'
import { formatViolationEvent } from './violation-text.ts'

const timeWidth = 13

/**
 * Lazily formats one line per event: `412.3 ms  n2 ← n1  appendEntries {term: 3}`.
 * @param remarks Further lines by the index of the event that they follow; −1 for the start.
 */
export function* formatTranscript(
  events: Iterable<TraceEvent>,
  remarks?: ReadonlyMap<number, readonly string[]>,
): Generator<string> {
  const listRemarks = (index: number) =>
    remarks?.get(index)?.map((line) => `${' '.repeat(timeWidth + 4)}${line}`) ?? []
  yield* listRemarks(-1)
  for (const event of events) {
    yield `${formatTime(event.at).padStart(timeWidth)}  ${describeEvent(event)}`
    yield* listRemarks(event.index)
  }
}

/** Names the node that requested a membership change, if any. */
export function formatRequester(peer: string | null): string {
  return peer === null ? '' : ` by ${peer}`
}

/** Formats an event without its time. */
export function describeEvent({ kind, node, peer, detail }: TraceEvent): string {
  switch (kind) {
    case 'deliver':
      return `${node} ← ${peer}  ${formatMessage(detail)}`
    case 'corrupted':
      return `${node} ← ${peer}  damaged: ${formatMessage(detail)}`
    case 'lost': {
      const { reason, message } = detail as { reason: string; message: unknown }
      const link = node === null ? '' : `${peer} ⇢ ${node}  `
      return `${link}lost (${reason})${message === null ? '' : `: ${formatMessage(message)}`}`
    }
    // A message that a fault delays.
    case 'held':
      return `${peer} ⇢ ${node}  held: ${formatMessage(detail)}`
    case 'duplicate':
      return `${peer} ⇢ ${node}  sent twice: ${formatMessage(detail)}`
    case 'timeout':
      return `${node}  timeout ${String(detail)}`
    // A completed fsync.
    case 'synced':
      return `${node}  ${String(detail)} is synced`
    // A completed `ctx.work`.
    case 'worked':
      return `${node}  has done ${detail === null ? 'its work' : formatMessage(detail)}`
    case 'boot':
      return `${node}  ${detail === 'added' ? `is added${formatRequester(peer)}` : 'starts'}`
    case 'crash':
      if (detail === 'killed') return `${node}  is killed`
      if (detail === 'exited') return `${node}  exits`
      if (detail === 'removed') return `${node}  is removed${formatRequester(peer)}`
      // The detail is `true` for a crash that also erases the disk.
      return `${node}  crashes${detail === true ? ', its disk is lost' : ''}`
    case 'fault':
      return `✂ ${describeFault(detail as Fault)}`
    case 'fault-end':
      return `✂ over: ${describeFault(detail as Fault)}`
    case 'heal':
      return `✂ all faults healed${detail === 'partial' ? ' but the permanent ones' : ''}`
    case 'note':
      return `${node}  note: ${String(detail)}`
    case 'output':
      return `${node}  outputs ${formatOutput(detail)}`
    // A client starts an operation, which ends with `return`.
    case 'invoke':
      return `${node}  asks for ${shortJson(detail)}`
    case 'return':
      return `${node}  got ${shortJson(detail)}`
    case 'violation':
      return formatViolationEvent(detail as { property: string; message: string })
    default:
      return kind satisfies never
  }
}

/** The type of the message that an event handles, the name of its timer, its note, or its kind. */
export function getEventName({ kind, detail }: TraceEvent): string {
  if (kind === 'deliver' || kind === 'corrupted') return (detail as { type: string }).type
  if (kind === 'worked') return (detail as { type: string } | null)?.type ?? 'work'
  return kind === 'timeout' || kind === 'note' ? String(detail) : kind
}
