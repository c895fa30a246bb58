import type { Change } from '../data/change.ts'
import type { Micros } from '../kernel/time.ts'

/**
 * Describes the events of one node in failure reports (`explain`), for nodes whose raw messages and
 * timers are low-level details that their author never sees, such as the TCP segments of a Node.js
 * program.
 */
export interface EventDescriber {
  /**
   * Called once after each event at the node, in order, with the fields of its entry in the
   * recorded trace. Lost messages count as events at their recipient.
   */
  describe(event: {
    readonly index: number
    readonly at: Micros
    readonly kind: string
    readonly peer: string | null
    readonly detail: unknown
  }): EventDescription
  /** @internal For a run that is not recorded: the `changes` of the event that has just ended. */
  listLatestChanges?(): readonly Change[]
  /** @internal After the run: the descriptions that later events have changed, by event index. */
  listRevisions?(): readonly (readonly [number, EventDescription])[]
  /** @internal Saves the cost of changes and locations, in a run whose descriptions are not read. */
  skipDescriptions?(): void
  /** @internal Copies the node's data outside its state, such as its private fields. */
  readFields?(): Record<string, unknown>
  /** @internal Returns what the node has printed since the last call, unless the journal has it. */
  takeOutput?(): readonly string[]
  /** Describes the delivery of one of this node's messages to a node that has no describer. */
  describeDeliveryAt?(recipient: string, message: unknown): EventDescription | undefined
  /** Lists what the node is waiting for, such as `await fetch(…) at client.js:12`. */
  listPending(): readonly Wait[]
  /** Lists what could still wake the node's code. */
  listHandles?(): Handles
  /** Lists what happened without an event of its own. Call it when the run is over. */
  listNotices?(): readonly Notice[]
  /** Returns the location of the code that is sending a message. */
  locateSend?(): string | null
  /** Returns the location of the code behind each request on a connection that the node opened. */
  locateRequests?(connection: string, requests: readonly RequestPosition[]): (string | null)[]
  /** @internal Returns the index in the history of the operation that made each such request. */
  findOperations?(connection: string, requests: readonly RequestPosition[]): (number | undefined)[]
  /** For a database: lists what it ran. Call it when the run is over. */
  listCommands?(): CommandLog
}

/** Where a request and its reply are among the bytes of a connection. */
export interface RequestPosition {
  /** The position of its first byte in all that the client sent. */
  readonly offset: number
  /** The position after its reply in all that the server sent; `null` if there is no reply. */
  readonly replyEnd: number | null
  readonly isHandshake: boolean
}

/** What an event does for an operation of a suite, besides what the history records. @internal */
export interface OperationNote {
  /** Its index in the history. */
  readonly index: number
  /** The client begins it, a server begins to execute it, or the client gets an error. */
  readonly type: 'start' | 'task' | 'error'
  readonly text?: string
}

/** Something that a node is waiting for. */
export interface Wait {
  readonly text: string
  /** When the wait began, if that is known. */
  readonly since?: Micros
}

/** A node's open sockets and pending timers. */
export interface Handles {
  readonly connections: readonly string[]
  /** Such as `setInterval(5 s) of worker.js:12`. */
  readonly timers: readonly string[]
  /** The timers that were not set again after they fired, with the time of that. */
  readonly endedTimers: readonly Notice[]
}

/** Something that happened at a node, such as the expiry of a key. */
export interface Notice {
  readonly at: Micros
  readonly text: string
}

/** All that a database ran. */
export interface CommandLog {
  readonly node: string
  /** The versions of the server and of Node.js. */
  readonly version: string
  readonly commands: readonly Command[]
}

/** A command that a database ran or began, or something that it did by itself. */
export interface Command {
  readonly connection: string
  /** The position of its first byte in all that the client sent; `null` if no client sent it. */
  readonly offset: number | null
  readonly request: string
  /** Its result, or what it waits for. */
  readonly outcome: string
  readonly isWrite: boolean
  readonly isWaiting: boolean
  /** Whether another command ran before this one ended, and so may not have seen its writes. */
  readonly isOverlapped: boolean
  /** Its row in the table of commands, without its source line. */
  readonly line: string
}

/** An event in the terms of the node's author. Omitted fields keep their defaults. */
export interface EventDescription {
  /** What happened, starting with the node's name, such as `store gets PUT /k1 from c1`. */
  readonly text?: string
  /** What the node did in response, such as `rename("a.tmp", "a") (store.js:31)`. */
  readonly effects?: readonly string[]
  /** Those of `effects` that are not requests or replies, which the list of calls has. */
  readonly localEffects?: readonly string[]
  /** Those of `effects` that change files, each with a form without the data. @internal */
  readonly fileChanges?: ReadonlyMap<string, string>
  /** Whether one of `effects` has removed a file or a directory. @internal */
  readonly removesFile?: boolean
  /** The effects and notes that only say how far a suite has got. @internal */
  readonly progress?: readonly string[]
  /** @internal */
  readonly operationNotes?: readonly OperationNote[]
  /** The timers that it set and cancelled, such as `cancels setTimeout(4 s)`. */
  readonly timerChanges?: readonly string[]
  /** Changes of data outside the node's state, such as its private fields. */
  readonly changes?: readonly Change[]
  /** Whether the node's state is only bookkeeping, so that its changes are not shown. */
  readonly hidesState?: boolean
  /** The location of the code that ran, such as `store.js:28`. */
  readonly source?: string
  /**
   * Whether the event is a low-level detail, such as a TCP handshake, that the timeline leaves out.
   */
  readonly isRoutine?: boolean
  /** Whether it is only the timeout of a finished call. Call it when the run is over. @internal */
  readonly isUnusedTimeout?: () => boolean
  /** Whether the event reports I/O, such as a finished file call, rather than a timer. */
  readonly isIo?: boolean
  /** Whether `text` quotes statements, whose effects may be invisible. */
  readonly hasStatements?: boolean
  /** Whether the process got a signal. */
  readonly isSignal?: boolean
  /** Whether something went wrong in the event, such as a connection that broke. */
  readonly isAnomaly?: boolean
  /** Whether the node learns that another has refused its connection. */
  readonly isRefusal?: boolean
  /** Whether the message arrived on a lost connection, so that no code got it. @internal */
  readonly isDiscarded?: boolean
  /** A few words for a diagram, such as `rename`. */
  readonly label?: string
  /**
   * Whether the event began a wait that has not ended, or is the first anomaly at its node since
   * such a wait began. Call it when the run is over.
   */
  readonly isUnresolved?: () => boolean
}
