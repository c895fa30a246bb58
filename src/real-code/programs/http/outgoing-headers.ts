import { validateHeaderName, validateHeaderValue } from 'node:http'
import { createCodedError } from '../../shared/system-error.ts'
import { stream } from '../builtins/streams.ts'
import { memoize } from './header-fields.ts'

export type HeaderValue = string | number | readonly string[]
export type HeadersInput =
  Readonly<Record<string, HeaderValue>> | readonly (string | readonly string[])[]

interface Header {
  /** The name in lower case. */
  readonly key: string
  name: string
  value: HeaderValue
}

const normalizeHeaderName = memoize((name) => {
  validateHeaderName(name)
  return name.toLowerCase()
})

/**
 * The header methods of `http.OutgoingMessage`. Internal names start with `_` to avoid clashes with
 * those that frameworks add.
 */
export class OutgoingHeaders extends stream.Stream {
  /** The start line and headers, once built. serverless-http resets this to an empty string. */
  _header: string | null = null
  readonly #headers: Header[] = []
  #removed: Set<string> | null = null

  get headersSent(): boolean {
    return Boolean(this._header)
  }

  setHeader(name: string, value: HeaderValue): this {
    this._requireUnsent('set')
    const key = normalizeHeaderName(name)
    validateHeaderValue(name, value as string)
    const existing = this._find(key)
    if (existing === undefined) this.#headers.push({ key, name, value })
    else Object.assign(existing, { name, value })
    return this
  }

  setHeaders(headers: Headers | Map<string, HeaderValue>): this {
    for (const [name, value] of headers)
      this.setHeader(
        name,
        name === 'set-cookie' && 'getSetCookie' in headers ? headers.getSetCookie() : value,
      )
    return this
  }

  appendHeader(name: string, value: HeaderValue): this {
    const existing = this._find(normalizeHeaderName(name))
    return existing
      ? this.setHeader(existing.name, [existing.value, value].flat().map(String))
      : this.setHeader(name, value)
  }

  removeHeader(name: string): void {
    this._requireUnsent('remove')
    const existing = this._find(name.toLowerCase())
    if (existing) this.#headers.splice(this.#headers.indexOf(existing), 1)
    this.#removed = (this.#removed ?? new Set()).add(name.toLowerCase())
  }

  getHeader(name: string): HeaderValue | undefined {
    return this._find(name.toLowerCase())?.value
  }

  hasHeader(name: string): boolean {
    return this.getHeader(name) !== undefined
  }

  getHeaderNames(): string[] {
    return this.#headers.map(({ key }) => key)
  }

  getRawHeaderNames(): string[] {
    return this.#headers.map(({ name }) => name)
  }

  getHeaders(): Record<string, HeaderValue> {
    const headers = Object.create(null)
    for (const { key, value } of this.#headers) headers[key] = value
    return headers
  }

  protected _find(key: string): Header | undefined {
    return this.#headers.find((header) => header.key === key)
  }

  /** Returns true if the program has neither set nor removed a header, so its default applies. */
  protected _needsDefault(key: string): boolean {
    return this._find(key) === undefined && !this.#removed?.has(key)
  }

  protected _formatHeaders(): string {
    let lines = ''
    for (const { key, name, value } of this.#headers)
      lines += formatHeaderLines(
        name,
        key === 'cookie' && Array.isArray(value) ? value.join('; ') : value,
      )
    return lines
  }

  protected _requireUnsent(verb: string): void {
    if (this._header)
      throw createCodedError(
        'ERR_HTTP_HEADERS_SENT',
        `Cannot ${verb} headers after they are sent to the client`,
      )
  }

  protected _applyHeaders(headers: HeadersInput): void {
    if (!Array.isArray(headers)) {
      for (const name of Object.keys(headers)) this.setHeader(name, Reflect.get(headers, name))
      return
    }
    const flat = Array.isArray(headers[0]) ? headers.flat() : headers
    for (let index = 0; index < flat.length; index += 2) this.removeHeader(flat[index])
    for (let index = 0; index < flat.length; index += 2)
      this.appendHeader(flat[index], flat[index + 1])
  }
}

export function formatHeaderLines(name: string, value: HeaderValue): string {
  return Array.isArray(value)
    ? value.map((item) => formatHeaderLines(name, item)).join('')
    : `${name}: ${value}\r\n`
}
