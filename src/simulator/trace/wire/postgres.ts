// A message of PostgreSQL's protocol is a type byte, a length that counts itself, and a body. The
// client's first messages have no type. Bytes are strings, with one character each.

import { readUnsigned } from './integers.ts'

interface Message {
  readonly type: string
  readonly body: string
  readonly end: number
}

const lengthSize = 4

/** The type byte and the length. */
export const headerLength = 1 + lengthSize

/** Returns the length of the message at `start`, or that of a header if its own is incomplete. */
export function measureMessage(bytes: string, start = 0): number {
  return 1 + readUnsigned(bytes, start + 1, lengthSize) || headerLength
}

/** Likewise for a client's first messages. */
export function measureStartup(bytes: string): number {
  return bytes.length < lengthSize ? lengthSize : readUnsigned(bytes, 0, lengthSize)
}

/** Yields the complete messages with which the bytes start. */
export function* listMessages(bytes: string): Generator<Message> {
  for (let start = 0; ;) {
    const end = start + measureMessage(bytes, start)
    if (end > bytes.length) return
    yield { type: bytes[start]!, body: bytes.slice(start + headerLength, end), end }
    start = end
  }
}
