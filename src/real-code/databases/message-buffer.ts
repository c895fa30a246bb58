import { type Needs, UnreadBytes } from '../../simulator/trace/wire/unread-bytes.ts'

/**
 * Measures how much of the bytes belongs to the current message, and does not get that part again.
 * With `needs`, the message goes on after it.
 */
export type Measure = (bytes: string) => { readonly length: number; readonly needs?: Needs }

/** Returns the measure of messages that state their length. */
export function measureBy(findLength: (bytes: string) => number): Measure {
  return (bytes) => {
    const length = findLength(bytes)
    return length <= bytes.length ? { length } : { length: 0, needs: length }
  }
}

/** Divides the bytes of a connection into whole messages. */
export class MessageBuffer {
  private readonly measure: Measure
  private readonly unread = new UnreadBytes()
  /** The measured part of the current message. */
  private start = ''

  constructor(measure: Measure) {
    this.measure = measure
  }

  get isEmpty(): boolean {
    return this.start.length + this.unread.length === 0
  }

  append(bytes: string): void {
    this.unread.append(bytes)
  }

  /** Removes and returns the next message; `''` if it is incomplete. */
  take(): string {
    const bytes = this.unread.peek()
    if (bytes === null) return ''
    const { length, needs } = this.measure(bytes)
    const message = this.start + this.unread.take(length)
    this.start = needs === undefined ? '' : message
    if (needs === undefined) return message
    this.unread.waitFor(needs)
    return ''
  }
}
