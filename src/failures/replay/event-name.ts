import { formatTime } from '../../simulator/kernel/time.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'
import { describeEvent, getEventName } from '../../simulator/trace/transcript.ts'

/**
 * Formats an event for a file that users commit: `12.925 ms server ← c1 acquire`. It omits the
 * contents of messages, results and output, which may be secret.
 */
export function formatEventName(event: TraceEvent): string {
  return `${formatTime(event.at)} ${describeWithoutContents(event)}`.replace(/\s+/g, ' ')
}

function describeWithoutContents(event: TraceEvent): string {
  const { kind, node, peer } = event
  switch (kind) {
    case 'deliver':
      return `${node} ← ${peer} ${getEventName(event)}`
    case 'corrupted':
    case 'lost':
    case 'held':
    case 'duplicate':
      return node === null ? kind : `${peer} ⇢ ${node} ${kind}`
    case 'synced':
    case 'worked':
    case 'note':
    case 'output':
    case 'invoke':
    case 'return':
      return `${node} ${kind}`
    case 'violation':
      return kind
    case 'timeout':
    case 'boot':
    case 'crash':
    case 'fault':
    case 'fault-end':
    case 'heal':
      return describeEvent(event)
    default:
      return kind satisfies never
  }
}
