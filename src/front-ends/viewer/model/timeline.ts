import { formatEventSummary } from '../../../failures/explain/event-text.ts'
import { formatAllJsonAsMessages } from '../../../failures/explain/timeline/payload-text.ts'
import type { LogLine } from '../../../failures/recording/annotations.ts'
import type { Recording } from '../../../failures/recording/recording.ts'
import { groupBy, partitionPoint } from '../../../simulator/data/collections.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { EventKind, TraceEvent } from '../../../simulator/trace/journal.ts'
import { isNodeEvent } from '../../../simulator/trace/message-order.ts'
import { describeEvent } from '../../../simulator/trace/transcript.ts'

/** In characters. */
const payloadLength = 100

/** A recording indexed for fast look-up. An "entry" is an index into its event log (`journal`). */
export class Timeline {
  readonly recording: Recording
  readonly length: number
  /** End of the displayed range in µs, slightly after the last entry. */
  readonly end: Micros
  readonly times: Float64Array
  /** The kind of each entry, as an index into `kinds`. */
  readonly entryKinds: Uint8Array
  readonly kinds: readonly EventKind[]
  /** Each entry's node index; −1 for cluster-wide events. */
  readonly entryNodes: Int32Array
  /** Each entry's peer, such as the sender of a delivered message; −1 if there is none. */
  readonly entryPeers: Int32Array
  /** The entry that directly caused each entry; −1 if there is none. */
  readonly entryCauses: Int32Array
  /** The simulation step that wrote each entry. */
  readonly entrySteps: Int32Array
  /** The entries that each node observed. */
  readonly entriesByNode: readonly (readonly number[])[]
  readonly logsByEntry: ReadonlyMap<number, readonly LogLine[]>

  constructor(recording: Recording) {
    const { journal, nodes, steps } = recording
    this.recording = recording
    this.length = journal.at.length
    this.times = Float64Array.from(journal.at)
    const last = this.times[this.length - 1] ?? 0
    this.end = Math.max(1, last, Math.min(recording.endedAt, Math.ceil(last * 1.02)))
    this.entryKinds = Uint8Array.from(journal.kind)
    this.kinds = journal.kinds as readonly EventKind[]
    this.entryNodes = Int32Array.from(journal.node)
    this.entryPeers = Int32Array.from(journal.peer)
    this.entryCauses = Int32Array.from(journal.cause)
    this.entrySteps = new Int32Array(this.length)
    const entriesByNode: number[][] = nodes.map(() => [])
    let step = 0
    for (let entry = 0; entry < this.length; entry++) {
      while (step < steps.length - 1 && entry >= steps[step]!) step++
      this.entrySteps[entry] = step
      const node = this.entryNodes[entry]!
      if (node >= 0 && isNodeEvent(this.kind(entry))) entriesByNode[node]!.push(entry)
    }
    this.entriesByNode = entriesByNode
    this.logsByEntry = groupBy(recording.logs ?? [], ({ event }) => event)
  }

  kind(entry: number): EventKind {
    return this.kinds[this.entryKinds[entry]!]!
  }

  /** An entry's payload, such as its message, timer name or fault. */
  detail(entry: number): unknown {
    return this.recording.details[this.recording.journal.detail[entry]!]
  }

  event(entry: number): TraceEvent {
    const { nodes } = this.recording
    const cause = this.entryCauses[entry]!
    return {
      index: entry,
      at: this.times[entry]!,
      kind: this.kind(entry),
      node: nodes[this.entryNodes[entry]!]?.id ?? null,
      peer: nodes[this.entryPeers[entry]!]?.id ?? null,
      cause: cause < 0 ? null : cause,
      detail: this.detail(entry),
    }
  }

  /** An annotated run has the words of its report, and others those of a transcript. Logs follow. */
  describe(entry: number): string {
    const { annotations } = this.recording
    const event = this.event(entry)
    const logs = this.logsByEntry.get(entry) ?? []
    const head = annotations
      ? formatAllJsonAsMessages(
          annotations.texts.get(entry) ?? formatEventSummary(event, payloadLength),
        )
      : describeEvent(event)
    return [head, ...logs.map(({ text }) => text)].join(' > ')
  }

  *events(): Generator<TraceEvent> {
    for (let entry = 0; entry < this.length; entry++) yield this.event(entry)
  }

  /** The last entry at or before a time; 0 when there is none. */
  lastAt(time: Micros): number {
    return Math.max(0, firstAbove(this.times, time) - 1)
  }

  listEntries(kind: EventKind): number[] {
    const entries: number[] = []
    for (let entry = 0; entry < this.length; entry++)
      if (this.kind(entry) === kind) entries.push(entry)
    return entries
  }
}

/** Binary search for the first value above `limit`; `values.length` if there is none. */
export function firstAbove(values: ArrayLike<number>, limit: number): number {
  return partitionPoint(values, (value) => value <= limit)
}
