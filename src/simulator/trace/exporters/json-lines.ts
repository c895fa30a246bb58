import { serialize } from '../../data/serialize.ts'
import type { TraceEvent } from '../journal.ts'

/** Exports a trace as JSON Lines (jsonlines.org): one `TraceEvent` per line, with times in µs. */
export function* traceJsonLines(events: Iterable<TraceEvent>): Generator<string> {
  for (const { index, at, kind, node, peer, cause, detail } of events)
    yield serialize({ index, at, kind, node, peer, cause, detail: detail ?? null })
}
