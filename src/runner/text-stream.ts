import { TextDecoder } from 'node:util'
import { detectEncoding } from '../corpus/text-file.ts'
import { UsageError } from '../kernel/errors.ts'

/**
 * The text of a file or of standard input, piece by piece: UTF-8, or UTF-16 as Windows' tools save it, which a byte-order
 * mark tells, or else the zeros beside every letter of its beginning.
 * @throws UsageError naming the line where the bytes are neither.
 */
export async function* textOf(source: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let decoder: TextDecoder | undefined
  let beginning = new Uint8Array()
  let line = 1
  for await (const piece of source) {
    let bytes = piece
    if (decoder === undefined) {
      beginning = Buffer.concat([beginning, piece])
      if (beginning.length < 2) continue
      decoder = new TextDecoder(detectEncoding(beginning))
      bytes = beginning
    }
    const text = decoder.decode(bytes, { stream: true })
    // The sign for what can't be decoded may as well be written in the file itself.
    if (
      text.includes(UNKNOWN) &&
      !Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).includes(UNKNOWN)
    )
      throw new UsageError(
        `line ${line + newLines(text.slice(0, text.indexOf(UNKNOWN)))}: expected text in UTF-8 or UTF-16, got bytes that are neither; save the file as UTF-8.`,
      )
    line += newLines(text)
    yield text
  }
  yield decoder === undefined ? new TextDecoder().decode(beginning) : decoder.decode()
}

const UNKNOWN = '\uFFFD'

function newLines(text: string): number {
  return text.split('\n').length - 1
}
