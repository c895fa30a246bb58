// Encodes and decodes Redis's protocol, RESP 2 and 3.

import { readElement } from '../../../simulator/trace/wire/redis.ts'
import type { Measure } from '../message-buffer.ts'

export type RespValue = string | number | null | RespValue[]

/** Returns the value that starts at `start` and the index after it; `null` if it is incomplete. */
export function parse(bytes: string, start = 0): { value: RespValue; end: number } | null {
  const element = readElement(bytes, start)
  // Any other line, such as an inline command, counts as one value.
  if (element === 'invalid') {
    const lineEnd = bytes.indexOf('\r\n', start)
    return { value: bytes.slice(start + 1, lineEnd), end: lineEnd + 2 }
  }
  if ('needs' in element) return null
  let { content, end } = element
  if (typeof content !== 'number')
    return { value: bytes[start] === ':' ? Number(content) : content, end }
  const value: RespValue[] = []
  while (value.length < content) {
    const item = parse(bytes, end)
    if (item === null) return null
    value.push(item.value)
    end = item.end
  }
  return { value, end }
}

/** Returns the measure for the values of one connection. */
export function createMeasure(): Measure {
  /** The elements that the current value lacks. */
  let remaining = 0
  return (bytes) => {
    let length = 0
    for (remaining ||= 1; remaining > 0; remaining--) {
      const element = readElement(bytes, length)
      if (element === 'invalid') length = parse(bytes, length)!.end
      else if ('needs' in element) return { length, needs: element.needs }
      else {
        if (typeof element.content === 'number') remaining += element.content
        length = element.end
      }
    }
    return { length }
  }
}

export const encodeString = (text: string): string => `$${text.length}\r\n${text}\r\n`

export function encodeCommand(words: readonly (string | number)[]): string {
  return `*${words.length}\r\n${words.map((word) => encodeString(`${word}`)).join('')}`
}
