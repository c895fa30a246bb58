import { increment } from '../../data/collections.ts'
import type { MessageType } from '../transport/message-types.ts'

/** Why a message never arrived. */
export type LossReason =
  | 'loss'
  | 'partition'
  /** A partition began, or its connection ended, after it was sent. */
  | 'cut in flight'
  | 'node down'
  | 'corrupted'
  /** The sender crashed while the message waited for a disk write, the CPU or bandwidth. */
  | 'crashed before sending'

/** Counts for one message type: sent + duplicated = delivered + dropped + inFlight. */
export interface MessageCounts {
  readonly sent: number
  readonly delivered: number
  readonly dropped: number
  readonly duplicated: number
  /** Still in flight or queued at the receiver when the run ended. */
  readonly inFlight: number
}

/** Counts of unhandled messages, by node kind and message type. */
export type IgnoredMessages = Readonly<Record<string, Readonly<Record<string, number>>>>

/** The counters of a run, as plain data. */
export interface Statistics {
  readonly messages: Readonly<Record<string, MessageCounts>>
  readonly dropped: Readonly<Record<LossReason, number>>
  /** Messages for which the receiver had no handler. */
  readonly unhandled: number
  /** Unhandled messages by node kind and type, excluding those sent to generator nodes. */
  readonly ignored: IgnoredMessages
  /** The number of timers that fired. */
  readonly timeouts: number
  /** Injection counts by fault kind, including the network's loss, duplication and corruption. */
  readonly faults: Readonly<Record<string, number>>
  /** How often each label was recorded with `ctx.note`. */
  readonly notes: Readonly<Record<string, number>>
  /** How many nodes were added and removed, by faults or by other nodes; absent if none were. */
  readonly nodes?: { readonly added: number; readonly removed: number }
}

/** Counts a run's events as they happen. */
export class Counters {
  readonly dropped: Record<LossReason, number> = {
    loss: 0,
    partition: 0,
    'cut in flight': 0,
    'node down': 0,
    corrupted: 0,
    'crashed before sending': 0,
  }
  readonly faults = new Map<string, number>()
  readonly notes = new Map<string, number>()
  /** Each `trigger`, `when` and `where` of a fault that has selected something. */
  readonly matched = new Set()
  private readonly ignored: Record<string, Record<string, number>> = {}
  unhandled = 0
  timeouts = 0
  duplicates = 0
  corruptions = 0
  added = 0
  removed = 0

  countFault(kind: string): void {
    increment(this.faults, kind)
  }

  countNote(label: string): void {
    increment(this.notes, label)
  }

  countIgnored(kind: string, type: string): void {
    this.ignored[kind] ??= {}
    const types = this.ignored[kind]
    types[type] = (types[type] ?? 0) + 1
  }

  /** @param inFlight The type of each message still in flight. */
  toStatistics(types: readonly MessageType[], inFlight: readonly MessageType[]): Statistics {
    const messages: Record<string, MessageCounts> = {}
    for (const type of types) {
      const { name, sent, delivered, dropped, duplicated } = type
      const waiting = inFlight.filter((other) => other === type).length
      messages[name] = { sent, delivered, dropped, duplicated, inFlight: waiting }
    }
    const faults = Object.fromEntries(this.faults)
    const fromNetwork = {
      loss: this.dropped.loss,
      duplication: this.duplicates,
      corruption: this.corruptions,
    }
    for (const [kind, count] of Object.entries(fromNetwork))
      if (count > 0) faults[kind] = (faults[kind] ?? 0) + count
    return {
      messages,
      dropped: { ...this.dropped },
      unhandled: this.unhandled,
      ignored: this.ignored,
      timeouts: this.timeouts,
      faults,
      notes: Object.fromEntries(this.notes),
      ...(this.added + this.removed > 0 && { nodes: { added: this.added, removed: this.removed } }),
    }
  }
}
