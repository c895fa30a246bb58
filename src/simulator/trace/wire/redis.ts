// The elements of Redis's protocol, RESP 2 and 3. Bytes are strings, with one character each.

import { type Incomplete, incomplete } from './unread-bytes.ts'

interface Element {
  /** The text of a scalar, the number of elements that follow an aggregate's header, or a null. */
  readonly content: string | number | null
  readonly end: number
}

/** What an incomplete element needs counts from `start`. */
export function readElement(bytes: string, start: number): Element | Incomplete | 'invalid' {
  const lineEnd = bytes.indexOf('\r\n', start)
  if (lineEnd < 0) return incomplete('\r\n')
  const type = bytes[start]!
  const line = bytes.slice(start + 1, lineEnd)
  const end = lineEnd + 2
  if ('+-:,#('.includes(type)) return { content: line, end }
  if (type === '_' || line === '-1') return { content: null, end }
  if (!/^\d+$/.test(line)) return 'invalid'
  if ('*~>'.includes(type)) return { content: Number(line), end }
  if (type === '%') return { content: 2 * Number(line), end }
  if (!'$=!'.includes(type)) return 'invalid'
  const dataEnd = end + Number(line)
  if (dataEnd + 2 > bytes.length) return incomplete(dataEnd + 2 - start)
  return { content: bytes.slice(end, dataEnd), end: dataEnd + 2 }
}
