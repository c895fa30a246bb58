import type { LoggedCommand, Replica } from '../../../../protocols/problems/sessions.ts'

/**
 * A transaction id: the epoch of the proposing leader, and a counter within that epoch that starts
 * at 1.
 */
export type Zxid = readonly [epoch: number, counter: number]

/** An entry of the history. */
export interface Transaction {
  readonly zxid: Zxid
  readonly value:
    | LoggedCommand
    | { readonly type: 'query'; readonly command: unknown }
    /** An opaque value that the node embedding Zab applies itself. */
    | { readonly type: 'broadcast'; readonly value: unknown }
}

/** A prefix of a history: its length and its last zxid. */
export interface Prefix {
  readonly length: number
  readonly zxid: Zxid
}

/** The state after a committed prefix of the history. */
export interface Snapshot extends Prefix {
  /** The state machine and its client sessions. */
  readonly replica: Replica
  /** The application state of the node that embeds Zab. */
  readonly held: unknown
}

/** A history whose prefix may be purged. Lengths and indexes include the purged prefix. */
export interface Log {
  readonly purged: Prefix
  readonly history: readonly Transaction[]
}

/** The last zxid of an empty history. */
export const noZxid: Zxid = [0, 0]

export function isAfter([epoch, counter]: Zxid, other: Zxid): boolean {
  return epoch > other[0] || (epoch === other[0] && counter > other[1])
}

export function isSameZxid(a: Zxid, b: Zxid): boolean {
  return a[0] === b[0] && a[1] === b[1]
}

export function logLength({ purged, history }: Log): number {
  return purged.length + history.length
}

/** The transaction at a zero-based index, or `undefined` if it is purged. */
export function transactionAt({ purged, history }: Log, index: number): Transaction | undefined {
  return index < purged.length ? undefined : history[index - purged.length]
}

/**
 * The last zxid of the first `length` transactions. `length` must be at least the purged length.
 */
export function zxidAt(log: Log, length: number): Zxid {
  return (transactionAt(log, length - 1) ?? log.purged).zxid
}

export function lastLoggedZxid(log: Log): Zxid {
  return zxidAt(log, logLength(log))
}

/** The number of transactions up to and including `zxid`, but at least the purged length. */
export function lengthUpTo({ purged, history }: Log, zxid: Zxid): number {
  return (
    purged.length + history.findLastIndex((transaction) => !isAfter(transaction.zxid, zxid)) + 1
  )
}
