import { UsageError } from '../kernel/errors.ts'
import type { Micros } from '../kernel/time.ts'

/**
 * The kinds of entry in the journal, the ordered log of a run's events. `invoke` and `return`
 * delimit a client operation. `synced` is a completed fsync, `worked` a completed `ctx.work`,
 * `held` a message that a fault delays, `note` a label from `ctx.note`, and `output` a record from
 * `ctx.output`.
 */
export const eventKinds = [
  'boot',
  'deliver',
  'corrupted',
  'timeout',
  'synced',
  'crash',
  'fault',
  'fault-end',
  'heal',
  'lost',
  'held',
  'duplicate',
  'note',
  'invoke',
  'return',
  'violation',
  'worked',
  'output',
] as const

/** The kind of a trace event. */
export type EventKind = (typeof eventKinds)[number]

/** Each kind's index in {@link eventKinds}. */
export const kindNumbers = Object.fromEntries(
  eventKinds.map((kind, index) => [kind, index]),
) as Record<EventKind, number>

/** One entry of the journal. */
export interface TraceEvent {
  readonly index: number
  readonly at: Micros
  readonly kind: EventKind
  /** The node where it occurred; `null` for a cluster-wide event. */
  readonly node: string | null
  /** The other end of a message. */
  readonly peer: string | null
  /** The index of the entry that caused this one; `null` if the scenario did. */
  readonly cause: number | null
  /** The message, timer name, fault or label, depending on the kind. */
  readonly detail: unknown
}

const chunkBits = 12
/** Entries per chunk. */
const chunkLength = 1 << chunkBits
const chunkMask = chunkLength - 1
// The node and peer indexes, each plus 1, are packed into one 32-bit word.
const nodeBits = 16
const nodeMask = (1 << nodeBits) - 1

/** The largest time offset that fits in 32 bits: about 71 minutes. */
const uint32Max = 4_294_967_295

/** A fixed-size block of entries in columnar form: 13 bytes each, plus the detail reference. */
class Chunk {
  /** The earliest time, µs. */
  readonly start: Micros
  /** Offsets from `start`. */
  times: Uint32Array | Float64Array = new Uint32Array(chunkLength)
  readonly kinds = new Uint8Array(chunkLength)
  /** The packed node and peer. */
  readonly endpoints = new Int32Array(chunkLength)
  readonly causes = new Int32Array(chunkLength)
  readonly details = new Array<unknown>(chunkLength)

  constructor(start: Micros) {
    this.start = start
  }

  /** Switches to 64-bit offsets, for chunks that span more than 71 minutes. */
  widen(): void {
    if (this.times instanceof Uint32Array) this.times = Float64Array.from(this.times)
  }
}

/** The ordered log of a run's events. */
export class Journal {
  length = 0
  private readonly nodes: readonly string[]
  private readonly chunks: Chunk[] = []
  private currentChunk = this.addChunk(0)

  /** @throws UsageError if there are 65,535 nodes or more. */
  constructor(nodes: readonly string[]) {
    if (nodes.length >= nodeMask)
      throw new UsageError(
        `Expected a recorded run to have fewer than ${nodeMask} nodes, got ${nodes.length}; run it without record, or with fewer nodes.`,
      )
    this.nodes = nodes
  }

  /** Adds an entry and returns its index. Pass −1 for no node, peer or cause. */
  add(
    kind: EventKind,
    time: Micros,
    node: number,
    peer: number,
    cause: number,
    detail: unknown,
  ): number {
    return this.write(kindNumbers[kind], time, node, peer, cause, detail)
  }

  /** Like `add`, but takes the kind's number, for the hot path. */
  write(
    kind: number,
    time: Micros,
    node: number,
    peer: number,
    cause: number,
    detail: unknown,
  ): number {
    const index = this.length++
    const offset = index & chunkMask
    if (offset === 0 && index > 0) this.currentChunk = this.addChunk(time)
    const { currentChunk } = this
    const elapsed = time - currentChunk.start
    if (elapsed > uint32Max) currentChunk.widen()
    currentChunk.times[offset] = elapsed
    currentChunk.kinds[offset] = kind
    currentChunk.endpoints[offset] = ((node + 1) << nodeBits) | (peer + 1)
    currentChunk.causes[offset] = cause
    currentChunk.details[offset] = detail
    return index
  }

  /** Returns the event at a 0-based index. */
  at(index: number): TraceEvent | undefined {
    if (!(index >= 0 && index < this.length) || !Number.isInteger(index)) return undefined
    const { start, times, kinds, endpoints, causes, details } = this.chunks[index >> chunkBits]!
    const offset = index & chunkMask
    const packedEndpoints = endpoints[offset]!
    const cause = causes[offset]!
    return {
      index,
      at: start + times[offset]!,
      kind: eventKinds[kinds[offset]!]!,
      node: this.nodes[(packedEndpoints >>> nodeBits) - 1] ?? null,
      peer: this.nodes[(packedEndpoints & nodeMask) - 1] ?? null,
      cause: cause < 0 ? null : cause,
      detail: details[offset],
    }
  }

  *[Symbol.iterator](): Generator<TraceEvent> {
    for (let index = 0; index < this.length; index++) yield this.at(index)!
  }

  private addChunk(start: Micros): Chunk {
    const chunk = new Chunk(start)
    this.chunks.push(chunk)
    return chunk
  }
}
