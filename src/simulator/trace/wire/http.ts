// The framing of HTTP/1. Bytes are strings, with one character each.

/** The rest of a body: a number of bytes, chunks, or chunks that each hold a server-sent event. */
export type Body = number | 'chunks' | 'events'

export const lineEnd = '\r\n'
export const headEnd = '\r\n\r\n'

const requestLine = /^([A-Z-]+ \S+) HTTP\/1\.[01]\r\n/
const statusLine = /^HTTP\/1\.[01] (\d{3}(?: [^\r]+)?) ?\r\n/

/** Returns the method and target of the HTTP request with which the bytes start, if they do. */
export function findRequestLine(bytes: string): string | undefined {
  return requestLine.exec(bytes)?.[1]
}

/** Returns the status and reason of the HTTP response with which the bytes start, if they do. */
export function findStatusLine(bytes: string): string | undefined {
  return statusLine.exec(bytes)?.[1]
}

/** Returns the length of the head with which the bytes start. */
export function measureHead(bytes: string): number {
  return bytes.indexOf(headEnd) + headEnd.length
}

/** Returns the body that a head announces, if it does. */
export function findBody(head: string): Body | undefined {
  if (/^transfer-encoding:.*chunked/im.test(head))
    return /^content-type: *text\/event-stream/im.test(head) ? 'events' : 'chunks'
  const length = /^content-length: *(\d+)/im.exec(head)?.[1]
  return length === undefined ? undefined : Number(length)
}

/** By content encoding. The engine has no `zlib`, so the layers for real code supply them. */
export const contentDecoders = new Map<string, (bytes: string) => string>()

/** Undoes the content encoding that a head announces, if it is a known one. */
export function decodeContent(head: string, content: string): string {
  const encoding = /^content-encoding: *(\S+)/im.exec(head)?.[1]?.toLowerCase()
  return contentDecoders.get(encoding ?? '')?.(content) ?? content
}

/** Locates the data of the chunk with which the bytes start. The last chunk has the size 0. */
export function readChunkHeader(
  bytes: string,
): { start: number; size: number } | 'incomplete' | 'invalid' {
  const lineLength = bytes.indexOf(lineEnd)
  if (lineLength < 0) return 'incomplete'
  const size = Number.parseInt(bytes.slice(0, lineLength), 16)
  return size >= 0 ? { start: lineLength + lineEnd.length, size } : 'invalid'
}
