import { createReadStream } from 'node:fs'
import { createInterface } from 'node:readline'
import { Readable } from 'node:stream'
import { isFile } from '../../corpus/project.ts'
import { fromJsonValue, toJsonValue } from '../../data/serialize.ts'
import { UsageError } from '../../kernel/errors.ts'
import { textOf } from '../text-stream.ts'

/** Serialized data, except that the stored formats write infinities and NaN as `{ $number }`. */
export function toJson(value: unknown): string {
  return JSON.stringify(toJsonValue(value), (_, part) =>
    part?.$lightcone === 'number' ? { $number: part.value } : part,
  )
}

/** What {@link toJson} wrote; `null` for all that is no JSON object. */
export function fromJson<Value extends object>(text: string): Value | null {
  try {
    const value = text.includes('"$number"')
      ? JSON.parse(text, (_, part) => (typeof part?.$number === 'string' ? Number(part.$number) : part))
      : JSON.parse(text)
    return typeof value === 'object' ? (fromJsonValue(value) as Value | null) : null
  } catch {
    return null
  }
}

/**
 * The lines of a file that are not blank, each with its place for a sentence.
 * @param what what it should be, for a sentence: 'a ledger'
 * @param read gives the bytes of the file
 * @throws UsageError when it is no file of text that can be read.
 */
export async function* linesOf(
  path: string,
  what: string,
  read: (path: string) => AsyncIterable<Uint8Array> = createReadStream,
): AsyncGenerator<{ readonly text: string; readonly where: string }> {
  if (!isFile(path)) throw new UsageError(`Expected ${what}, got '${path}', which is no file.`)
  const input = Readable.from(textOf(read(path)))
  let number = 0
  try {
    for await (const line of createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY })) {
      number++
      const text = line.trim()
      if (text !== '') yield { text, where: `${path}, line ${number}` }
    }
  } catch (error) {
    throw new UsageError(`Expected ${what}, got '${path}', which can't be read: ${(error as Error).message}`)
  }
}

/** The beginning of a line, for a sentence. */
export function glimpse(text: string): string {
  return `'${text.length > 60 ? `${text.slice(0, 60)}…` : text}'`
}
