// Encodes and decodes Redis's protocol, RESP 2 and 3.

export type RespValue = string | number | null | RespValue[]

/** Returns the value that starts at `start` and the index after it; `null` if it is incomplete. */
export function parse(bytes: string, start = 0): { value: RespValue; end: number } | null {
  const lineEnd = bytes.indexOf('\r\n', start)
  if (lineEnd < 0) return null
  const type = bytes[start]!
  const line = bytes.slice(start + 1, lineEnd)
  let end = lineEnd + 2
  if (type === '_' || (line === '-1' && '$*'.includes(type))) return { value: null, end }
  if ('$=!'.includes(type)) {
    const dataEnd = end + Number(line)
    return dataEnd + 2 > bytes.length
      ? null
      : { value: bytes.slice(end, dataEnd), end: dataEnd + 2 }
  }
  if (!'*~>%'.includes(type)) return { value: type === ':' ? Number(line) : line, end }
  const value: RespValue[] = []
  while (value.length < (type === '%' ? 2 : 1) * Number(line)) {
    const item = parse(bytes, end)
    if (item === null) return null
    value.push(item.value)
    end = item.end
  }
  return { value, end }
}

export const measure = (bytes: string): number => parse(bytes)?.end ?? 0

export const encodeString = (text: string): string => `$${text.length}\r\n${text}\r\n`

export function encodeCommand(words: readonly (string | number)[]): string {
  return `*${words.length}\r\n${words.map((word) => encodeString(`${word}`)).join('')}`
}
