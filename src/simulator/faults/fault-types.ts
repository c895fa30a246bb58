import type { Micros } from '../kernel/time.ts'
import type { LinkOptions } from '../network/link-behaviour.ts'
import type { PartitionShape } from '../network/partition.ts'
import type { DatabaseFaultKind, RuntimeFaultKind } from '../node/runtime-fault-kinds.ts'
import type { DiskError, DiskFaultKind } from '../storage/disk.ts'
import type { TearPoint } from '../storage/torn-write.ts'
import type { Delay } from './delay.ts'

/**
 * A fault, as plain data; the constructor functions document each type. With `lasts` (µs) it
 * ends automatically. Otherwise it lasts until a recovery action (`restart`, `resume`, `heal`) or
 * the scenario's `healAt`, the time at which all faults end.
 */
export type Fault<Id extends string = string> =
  | ({
      readonly type: 'crash'
      readonly node: Id
      readonly lasts?: Micros
      /** No unsynced write survives. By default a program's disk keeps a random part of them. */
      readonly losesUnsynced?: boolean
    } & Permanence)
  | { readonly type: 'kill'; readonly node: Id; readonly lasts?: Micros }
  | Deploy<Id>
  | Disconnect<Id>
  | {
      readonly type: 'database'
      readonly node: Id
      readonly fault: DatabaseFaultKind
      readonly lasts?: Micros
    }
  | { readonly type: 'restart'; readonly node: Id }
  | { readonly type: 'add'; readonly node: Id }
  | { readonly type: 'remove'; readonly node: Id; readonly keepsDisk?: boolean }
  | {
      readonly type: 'pause'
      readonly node: Id
      readonly lasts?: Micros
      /**
       * The node then runs its overdue timers before the messages that have waited, as Node.js does
       * if it was idle when it stopped. By default it handles both in the order of their times.
       */
      readonly timersFirst?: boolean
    }
  | { readonly type: 'resume'; readonly node: Id }
  | { readonly type: 'slow'; readonly node: Id; readonly factor: number; readonly lasts?: Micros }
  | { readonly type: 'wipe'; readonly node: Id; readonly lasts?: Micros }
  | { readonly type: 'upgrade'; readonly node: Id; readonly to: string; readonly lasts?: Micros }
  | ({
      readonly type: 'partition'
      readonly cut: PartitionShape
      readonly lasts?: Micros
    } & Permanence)
  | {
      readonly type: 'clog'
      readonly from: readonly Id[]
      readonly to: readonly Id[]
      readonly lasts?: Micros
    }
  | {
      readonly type: 'degrade'
      /** @defaultValue every node */
      readonly from?: readonly Id[]
      readonly to?: readonly Id[]
      readonly change: Partial<LinkOptions>
      readonly lasts?: Micros
    }
  | { readonly type: 'heal' }
  | { readonly type: 'clockJump'; readonly node: Id; readonly by: Micros }
  | {
      readonly type: 'clockDrift'
      readonly node: Id
      readonly drift: number
      readonly lasts?: Micros
    }
  /** The operating system flushes one file to disk, without an fsync. */
  | { readonly type: 'writeBack'; readonly node: Id; readonly file: string }
  | {
      readonly type: 'disk'
      readonly node: Id
      readonly fault: DiskFaultKind
      readonly lasts?: Micros
    }
  /** A quirk of the Node.js runtime, such as timers that fire early. */
  | {
      readonly type: 'runtime'
      readonly node: Id
      readonly fault: RuntimeFaultKind
      /** `runtimeFault` sets it on `early-timers`. In a plan, one without it reaches only programs. */
      readonly version?: 2
      readonly lasts?: Micros
    }
  | Delay<Id>
  | Outage
  | Intrusion<Id>
  | CallFault<Id>

/** The fault that `deploy` returns. */
export interface Deploy<Id extends string = string> {
  readonly type: 'deploy'
  readonly node: Id
  /** The time from SIGTERM to SIGKILL, in µs. Healing does not shorten it. @defaultValue 30 s */
  readonly grace?: Micros
  /** The time from the exit to the restart, in µs. @defaultValue 0 */
  readonly lasts?: Micros
}

/** The fault that `disconnect` returns. */
export interface Disconnect<Id extends string = string> {
  readonly type: 'disconnect'
  /**
   * - `close`: the data in flight is lost, and both ends read the end of the stream.
   * - `reset`: the data in flight is lost, and both ends get `ECONNRESET`.
   * - `silence`: nothing arrives any more, and neither end is notified.
   */
  readonly how: 'close' | 'reset' | 'silence'
  /** The node that opened the connection. */
  readonly from: Id
  readonly to: Id
  /** Its number among those from `from` to `to`, starting at 1. @defaultValue all that are open */
  readonly connection?: number
  /** How many bytes in flight still reach each socket first. @defaultValue none */
  readonly afterBytes?: number
  /** For `silence`: the time in µs until data flows again. @defaultValue never, even after healing */
  readonly lasts?: Micros
}

interface Permanence {
  /** Neither `healAt` nor a recovery action ends the fault. Set by `permanentFaults`. */
  readonly permanent?: boolean
}

/**
 * An action of a man-in-the-middle attacker who sees every message between machines but knows no
 * keys (Dolev & Yao, "On the security of public key protocols", 1983). Without `from` and `to`, it
 * applies to any link. A number in `change` or `message` is a seed from which the content is
 * generated out of observed messages.
 */
export type Intrusion<Id extends string = string> =
  | {
      readonly type: 'replay'
      readonly from?: Id
      readonly to?: Id
      /**
       * How many messages before the most recent one.
       * @defaultValue 0
       */
      readonly back?: number
    }
  /** Overwrites fields of the next message sent. */
  | {
      readonly type: 'alter'
      readonly from?: Id
      readonly to?: Id
      readonly change: Readonly<Record<string, unknown>> | number
    }
  | {
      readonly type: 'forge'
      readonly from?: Id
      readonly to?: Id
      readonly message: { readonly type: string } | number
    }

/** The sender and receiver whose messages an attacker targets. */
export interface Endpoints<Id extends string> {
  readonly from?: Id
  readonly to?: Id
}

/** A failure domain: a named machine, rack or site. */
export type Place =
  { readonly machine: string } | { readonly rack: string } | { readonly site: string }

/** A fault that affects all nodes of a machine, rack or site at once. */
export interface Outage {
  readonly type: 'outage'
  readonly fault: 'crash' | 'wipe' | 'pause' | 'isolate'
  readonly place: Place
  readonly lasts?: Micros
}

/** The `type` tag of a fault. */
export type FaultType = Fault['type']

export type CallPhase = 'request' | 'reply'

/**
 * What happens at a call. `drop` loses the request or reply, and resets its connection if it has
 * one. `hold` delays it by `by` µs; with `bodyOnly`, the headers of an HTTP/1 request arrive on time,
 * and its body that much later. `answer` loses an HTTP request or reply, gives the caller an error
 * with that status, and closes the connection. A fault is injected after the step that sends it. If
 * the connection ends, the data before the request or reply arrives, and `afterBytes` counts from
 * there. `disk-error` fails a program's call that changes files.
 */
export type CallAction<Id extends string = string> =
  | { readonly type: 'drop' }
  | { readonly type: 'hold'; readonly by: Micros; readonly bodyOnly?: boolean }
  | { readonly type: 'answer'; readonly status: number }
  | { readonly type: 'disk-error'; readonly error: DiskError }
  | Fault<Id>

/** An action on the request or reply itself. */
export type MessageAction = Exclude<CallAction, Fault>

/**
 * A fault that waits for a named call, such as the second `insert into orders` from `api` to `db`.
 * Unrelated traffic does not move it. If the call is never made, it has no effect.
 */
export interface CallFault<Id extends string = string> {
  readonly type: 'call'
  readonly from: Id
  readonly to: Id
  readonly name: string
  /** Counts such calls from 1, starting at the time of the fault. */
  readonly nth: number
  readonly phase: CallPhase
  /** The time in µs from the sending to the injection. Not for `drop`, `hold` and `answer`. */
  readonly after?: Micros
  /**
   * For a `kill` or `crash` of the sender: it comes first, so that the request or reply never leaves,
   * or the disk change is never made.
   */
  readonly before?: boolean
  /**
   * For a `kill` or `crash` at a `disk write`, in place of `before`: the write is stored up to this
   * point. If Linux would not tear that write there, none of it is.
   */
  readonly tears?: TearPoint
  readonly action: CallAction<Id>
}

/** A fault and its injection time, in µs of simulation time. */
export interface TimedFault<Id extends string = string> {
  readonly at: Micros
  readonly fault: Fault<Id>
}
