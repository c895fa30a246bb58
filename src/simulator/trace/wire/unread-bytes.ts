// The input of a protocol's reader. Bytes are strings, with one character each.
//
// Appending to a string is cheap, but the first read afterwards copies all of it. A reader that
// inspected its input after each packet would thus copy a message of n packets n times. So a reader
// says what it lacks, and does not see the input again until that has arrived.

/** The length that the input must reach, or a delimiter that it must contain. */
export type Needs = number | string

export interface Incomplete {
  readonly role: 'incomplete'
  readonly needs: Needs
}

export const incomplete = (needs: Needs): Incomplete => ({ role: 'incomplete', needs })

export class UnreadBytes {
  private bytes = ''
  private needs: Needs = 1
  /** The last bytes, in which an awaited delimiter may begin. */
  private tail = ''

  get length(): number {
    return this.bytes.length
  }

  append(data: string): void {
    const { needs } = this
    this.bytes += data
    if (typeof needs === 'number') return
    const recent = this.tail + data
    if (recent.includes(needs)) this.needs = 1
    else this.tail = recent.slice(-needs.length)
  }

  /** Returns all the bytes; `null` if there are none, or they lack what `waitFor` has named. */
  peek(): string | null {
    const { bytes, needs } = this
    return typeof needs === 'number' && bytes.length >= needs ? bytes : null
  }

  /** @param needs A delimiter must not be among the present bytes. */
  waitFor(needs: Needs): void {
    this.needs = needs
    if (typeof needs === 'string') this.tail = this.bytes.slice(-needs.length)
  }

  /** Removes and returns the first bytes, and ends any wait. */
  take(length: number): string {
    const { bytes } = this
    this.bytes = bytes.slice(length)
    this.needs = 1
    return bytes.slice(0, length)
  }
}
