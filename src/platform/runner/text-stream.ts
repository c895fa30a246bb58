import type { TextDecoder } from 'node:util'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { createDecoder } from '../corpus/text-file.ts'

const BYTE_ORDER_MARK_BYTES_MAX = 3

/**
 * Decodes a byte stream as UTF-8, or in the encoding of its byte order mark.
 * @throws UsageError with the line number if the bytes are invalid.
 */
export async function* decodeText(source: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let decoder: StrictDecoder | undefined
  let start = new Uint8Array()
  for await (const chunk of source) {
    if (decoder !== undefined) yield decoder.decode(chunk)
    else {
      start = Buffer.concat([start, chunk])
      if (start.length < BYTE_ORDER_MARK_BYTES_MAX) continue
      decoder = new StrictDecoder(start)
      yield decoder.decode(start)
    }
  }
  yield decoder?.decode(new Uint8Array(), false) ?? new StrictDecoder(start).decode(start, false)
}

/** A `TextDecoder` does not say where it failed, so a second one follows to find the line. */
class StrictDecoder {
  private readonly decoder: TextDecoder
  private readonly follower: TextDecoder
  private line = 1

  constructor(start: Uint8Array) {
    this.decoder = createDecoder(start, { fatal: true })
    this.follower = createDecoder(start, { fatal: true })
  }

  decode(bytes: Uint8Array, stream = true): string {
    try {
      const text = this.decoder.decode(bytes, { stream })
      this.follow(bytes)
      return text
    } catch {
      throw new UsageError(
        `line ${this.findInvalidLine(bytes)}: expected text in UTF-8, or in UTF-16 with a byte order mark, got other bytes; save the file as UTF-8.`,
      )
    }
  }

  private follow(bytes: Uint8Array): void {
    this.line += this.follower.decode(bytes, { stream: true }).split('\n').length - 1
  }

  private findInvalidLine(bytes: Uint8Array): number {
    try {
      for (const byte of bytes) this.follow(Uint8Array.of(byte))
    } catch {
      // The follower has reached the invalid byte.
    }
    return this.line
  }
}
