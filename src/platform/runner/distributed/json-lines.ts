import { createReadStream } from 'node:fs'
import { shorten } from '../../../simulator/data/format.ts'
import { fromJsonValue, toJsonValue } from '../../../simulator/data/serialize.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { withExactPlans } from '../../../simulator/simulation/scenario/plan-json.ts'
import { isFile } from '../../corpus/project.ts'
import { splitLines } from '../../processes/split-lines.ts'
import { decodeText } from '../text-stream.ts'

/** Serializes a value. The stored formats encode infinities and NaN as `{ $number }`. */
export function toJson(value: unknown): string {
  // `toJsonValue` tags values that JSON lacks with `$lightcone`.
  return JSON.stringify(toJsonValue(value, withExactPlans), (_, part) =>
    part?.$lightcone === 'number' ? { $number: part.value } : part,
  )
}

/** The inverse of {@link toJson}. Returns `null` if the text is not a JSON object. */
export function fromJson<Value extends object>(text: string): Value | null {
  try {
    const value = text.includes('"$number"')
      ? JSON.parse(text, (_, part) =>
          typeof part?.$number === 'string' ? Number(part.$number) : part,
        )
      : JSON.parse(text)
    return typeof value === 'object' ? (fromJsonValue(value, Buffer) as Value | null) : null
  } catch {
    return null
  }
}

/**
 * Yields a file's non-blank lines, each with its location for error messages.
 * @param description the expected kind of file, such as 'a campaign log'
 * @param read opens the file as a byte stream
 * @throws UsageError if the file is not readable text.
 */
export async function* readLines(
  path: string,
  description: string,
  read: (path: string) => AsyncIterable<Uint8Array> = createReadStream,
): AsyncGenerator<{ readonly text: string; readonly location: string }> {
  if (!isFile(path))
    throw new UsageError(`Expected ${description}, got '${path}', which is not a file.`)
  let number = 0
  try {
    for await (const line of splitLines(decodeText(read(path)))) {
      number++
      const text = line.trim()
      if (text !== '') yield { text, location: `${path}, line ${number}` }
    }
  } catch (error) {
    throw new UsageError(
      `Expected ${description}, got '${path}', which can't be read: ${(error as Error).message}`,
    )
  }
}

/** Quotes the start of a line for an error message. */
export function excerpt(text: string): string {
  return `'${shorten(text, 60)}'`
}
