import { TextDecoder } from 'node:util'
import { detectEncoding } from '../corpus/text-file.ts'
import { UsageError } from '../simulator/kernel/errors.ts'

/**
 * Decodes a byte stream as UTF-8 or UTF-16, which Windows tools write. UTF-16 is detected by a
 * byte-order mark or by zero bytes at the start.
 * @throws UsageError with the line number if the bytes are invalid.
 */
export async function* decodeText(source: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let decoder: TextDecoder | undefined
  let prefix = new Uint8Array()
  let line = 1
  for await (const chunk of source) {
    let bytes = chunk
    if (decoder === undefined) {
      prefix = Buffer.concat([prefix, chunk])
      if (prefix.length < 2) continue
      decoder = new TextDecoder(detectEncoding(prefix))
      bytes = prefix
    }
    const text = decoder.decode(bytes, { stream: true })
    // U+FFFD signals a decoding error only if the input does not contain it literally.
    if (
      text.includes(REPLACEMENT_CHARACTER) &&
      !Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).includes(REPLACEMENT_CHARACTER)
    )
      throw new UsageError(
        `line ${line + countNewlines(text.slice(0, text.indexOf(REPLACEMENT_CHARACTER)))}: expected text in UTF-8 or UTF-16, got bytes that are neither; save the file as UTF-8.`,
      )
    line += countNewlines(text)
    yield text
  }
  yield decoder === undefined ? new TextDecoder().decode(prefix) : decoder.decode()
}

const REPLACEMENT_CHARACTER = '\uFFFD'

function countNewlines(text: string): number {
  return text.split('\n').length - 1
}
