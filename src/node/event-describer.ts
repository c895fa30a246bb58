/**
 * Describes the events of one node for `explain`, where the node's messages and timers are plumbing
 * that would mean nothing to its author, as with the TCP segments of a Node.js program.
 */
export interface EventDescriber {
  /**
   * Called once after each event at the node, in order, with the fields of its journal entry. Lost
   * messages count as events at their recipient.
   */
  describe(event: {
    readonly kind: string
    readonly peer: string | null
    readonly detail: unknown
  }): EventDescription
  /** Lists what the node is waiting for, such as `await fetch(…) at client.js:12`. */
  listPending(): readonly string[]
}

/** An event in the terms of the node's author. Omitted fields keep their defaults. */
export interface EventDescription {
  /** What happened, starting with the node's name, such as `store gets PUT /k1 from c1`. */
  readonly text?: string
  /** What the node did in response, such as `rename("a.tmp", "a") (store.js:31)`. */
  readonly effects?: readonly string[]
  /** The location of the code that ran, such as `store.js:28`. */
  readonly source?: string
  /** Whether the event is plumbing, such as a TCP handshake, that the timeline leaves out. */
  readonly isRoutine?: boolean
}
