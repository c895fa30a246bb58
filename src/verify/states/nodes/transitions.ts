import { GrowingInts } from '../../order/growing-ints.ts'

/** The length of a row, followed by the offsets of its fields. */
const rowLength = 4
const nextAt = 0
const sendsFromAt = 1
const sendsEndAt = 2
const historyAt = 3

/** The effect of one input at one node on the global state. */
export interface Transition {
  /** The node's next state. */
  readonly next: number
  /** The messages that are sent. */
  readonly sends: readonly number[]
  /** The id of the client's invocations and returns; 0 for none. */
  readonly history: number
}

/** The memoized local transitions, stored as integer rows because they are on the hot path. */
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
    const offset = rows.length
    rows.length += rowLength
    rows.grow(rows.length)
    const { items } = rows
    items[offset + nextAt] = transition.next
    items[offset + sendsFromAt] = sends.length
    for (const envelope of transition.sends) sends.push(envelope)
    items[offset + sendsEndAt] = sends.length
    items[offset + historyAt] = transition.history
    this.size++
  }

  next(transition: number): number {
    return this.rows.items[rowLength * transition + nextAt]!
  }

  /** Returns the start of a transition's messages in `sends`. */
  sendsFrom(transition: number): number {
    return this.rows.items[rowLength * transition + sendsFromAt]!
  }

  /** Returns the end of a transition's messages in `sends`. */
  sendsEnd(transition: number): number {
    return this.rows.items[rowLength * transition + sendsEndAt]!
  }

  /** Returns the id of the client's invocations and returns; 0 for none. */
  history(transition: number): number {
    return this.rows.items[rowLength * transition + historyAt]!
  }
}
