import { token } from '../../shared/http/token.ts'

export type HeadersByName = Record<string, string | string[] | undefined>

/**
 * A message's parsed header lines, and the framing and connection options that they specify.
 * Immutable.
 */
export interface HeaderFields {
  /** Alternating names and values, as received. */
  readonly raw: readonly string[]
  readonly headers: Readonly<HeadersByName>
  /** The Content-Length, if given. */
  readonly length: number | null
  /** The final Transfer-Encoding. */
  readonly coding: 'none' | 'chunked' | 'other'
  readonly connection: 'close' | 'keep-alive' | null
  /** The sender's keep-alive timeout for idle connections. */
  readonly keepAliveMs: number
  /** Whether the message asks for a protocol upgrade. */
  readonly upgrades: boolean
}

/** Node.js keeps only the first occurrence of these headers. */
const SINGLE_VALUE_HEADERS =
  /^(age|authorization|content-type|etag|expires|from|host|if-(un)?modified-since|last-modified|location|max-forwards|proxy-authorization|referer|retry-after|server|user-agent)$/

export function toDistinctHeaders(raw: readonly string[]): Record<string, string[]> {
  const headers: Record<string, string[]> = Object.create(null)
  for (let index = 0; index < raw.length; index += 2) {
    const name = raw[index]!.toLowerCase()
    headers[name] ??= []
    headers[name].push(raw[index + 1]!)
  }
  return headers
}

export function toHeaders(raw: readonly string[]): HeadersByName {
  const headers: HeadersByName = {}
  for (let index = 0; index < raw.length; index += 2) {
    const name = raw[index]!.toLowerCase()
    const value = raw[index + 1]!
    if (name === 'set-cookie') headers[name] = [...(headers[name] ?? []), value]
    else if (!Object.hasOwn(headers, name)) headers[name] = value
    else if (!SINGLE_VALUE_HEADERS.test(name))
      headers[name] += `${name === 'cookie' ? ';' : ','} ${value}`
  }
  return headers
}

const MAX_CACHE_ENTRIES = 1_000

/**
 * Caches a parser's results across runs, because programs send the same header lines repeatedly.
 */
export function memoize<Result>(read: (text: string) => Result): (text: string) => Result {
  const cache = new Map<string, Result>()
  return (text) => {
    let result = cache.get(text)
    if (result === undefined) {
      if (cache.size === MAX_CACHE_ENTRIES) cache.clear()
      result = read(text)
      cache.set(text, result)
    }
    return result
  }
}

/** Parses header lines. Returns an llhttp error code if they are invalid. */
export const parseHeaderFields = memoize((lines): HeaderFields | string => {
  const raw: string[] = []
  for (const line of lines === '' ? [] : lines.split('\r\n')) {
    const name = line.slice(0, Math.max(0, line.indexOf(':')))
    if (line.includes('\r')) return 'LF_EXPECTED'
    if (!token.test(name) || /[^\t -~\x80-\xff]/.test(line)) return 'INVALID_HEADER_TOKEN'
    raw.push(name, line.slice(name.length + 1).replace(/^[ \t]+|[ \t]+$/g, ''))
  }
  const headers = toHeaders(raw)
  const {
    'content-length': length,
    'transfer-encoding': coding,
    'keep-alive': keepAlive = '',
    connection = '',
  } = headers as Record<string, string>
  if (length !== undefined && coding !== undefined) return 'INVALID_TRANSFER_ENCODING'
  if (length?.includes(', ')) return 'UNEXPECTED_CONTENT_LENGTH'
  if (length !== undefined && !/^\d+$/.test(length)) return 'INVALID_CONTENT_LENGTH'
  return {
    raw,
    headers,
    length: length === undefined ? null : Number(length),
    coding: coding === undefined ? 'none' : /(^|, *)chunked$/i.test(coding) ? 'chunked' : 'other',
    connection: /\bclose\b/i.test(connection)
      ? 'close'
      : /keep-alive/i.test(connection)
        ? 'keep-alive'
        : null,
    keepAliveMs: Number(/^timeout=(\d+)/.exec(keepAlive)?.[1] ?? Infinity) * 1_000,
    upgrades: headers.upgrade !== undefined && /upgrade/i.test(connection),
  }
})
