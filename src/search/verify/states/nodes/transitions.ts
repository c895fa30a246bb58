import { GrowingInts } from '../../order/growing-ints.ts'

/** The length of a row, followed by the offsets of its fields. */
const rowLength = 5
const nextStateOffset = 0
const sendsStartOffset = 1
const sendsEndOffset = 2
const historyOffset = 3
const outcomeCountOffset = 4

/** The effect of one input at one node on the global state. */
export interface Transition {
  /** The id of the node's next state. */
  readonly next: number
  /** The ids of the messages that are sent. */
  readonly sends: readonly number[]
  /** The id of its outputs, invocations and returns; 0 for none. */
  readonly history: number
}

/**
 * The model checker's memoized single-node transitions, stored as integer rows because they are on
 * the hot path. An input with choices has one transition for each outcome, with consecutive ids.
 */
export class Transitions {
  size = 0
  /** The sent messages of all transitions, concatenated. */
  readonly sends = new GrowingInts()
  private readonly rows = new GrowingInts()

  /** Memory use in bytes. */
  get bytes(): number {
    return this.sends.bytes + this.rows.bytes
  }

  add(transition: Transition): void {
    const { rows, sends } = this
    // The order is that of the offsets.
    rows.push(transition.next)
    rows.push(sends.length)
    for (const envelope of transition.sends) sends.push(envelope)
    rows.push(sends.length)
    rows.push(transition.history)
    rows.push(1)
    this.size++
  }

  /** Marks the transitions from `first` on as the outcomes of one input. */
  groupOutcomes(first: number): void {
    this.rows.items[rowLength * first + outcomeCountOffset] = this.size - first
  }

  /** Returns the number of outcomes of an input, given the first; 1 for no transition. */
  countOutcomes(first: number): number {
    return first < 0 ? 1 : this.rows.items[rowLength * first + outcomeCountOffset]!
  }

  next(transition: number): number {
    return this.rows.items[rowLength * transition + nextStateOffset]!
  }

  /** Returns the start of a transition's messages in `sends`. */
  sendsFrom(transition: number): number {
    return this.rows.items[rowLength * transition + sendsStartOffset]!
  }

  /** Returns the end of a transition's messages in `sends`. */
  sendsEnd(transition: number): number {
    return this.rows.items[rowLength * transition + sendsEndOffset]!
  }

  /** Returns the id of a transition's outputs, invocations and returns; 0 for none. */
  history(transition: number): number {
    return this.rows.items[rowLength * transition + historyOffset]!
  }
}
