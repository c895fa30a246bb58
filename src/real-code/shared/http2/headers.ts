import { type Field, findField } from '../../../simulator/trace/wire/http2.ts'
import { token } from '../http/token.ts'
import { createHeaderNameError, createHttp2Error } from './errors.ts'

export type HeaderValue = string | number | readonly (string | number)[] | undefined

export type Headers = Record<string, HeaderValue>

/** A list has names and values in turn, or pairs of them. */
export type GivenHeaders = Headers | readonly unknown[] | null | undefined

const connectionHeader =
  /^(?:connection|upgrade|http2-settings|transfer-encoding|keep-alive|proxy-connection)$/
/** Like the pseudo-headers, these may occur only once. */
const singleValueHeaders = new Set([
  'access-control-allow-credentials',
  'access-control-max-age',
  'access-control-request-method',
  'age',
  'authorization',
  'content-encoding',
  'content-language',
  'content-length',
  'content-location',
  'content-md5',
  'content-range',
  'content-type',
  'date',
  'dnt',
  'etag',
  'expires',
  'from',
  'host',
  'if-match',
  'if-modified-since',
  'if-none-match',
  'if-range',
  'if-unmodified-since',
  'last-modified',
  'location',
  'max-forwards',
  'proxy-authorization',
  'range',
  'referer',
  'retry-after',
  'tk',
  'upgrade-insecure-requests',
  'user-agent',
  'x-content-type-options',
])
/** RFC 9113, §8.2.1. */
const invalidValue = /[^\t -~\x80-\xff]|^[\t ]|[\t ]$/

/** The pseudo-headers that Node.js lets each kind of header block have. */
const pseudoHeaders = {
  request: [':method', ':scheme', ':authority', ':path', ':protocol', ':status'],
  response: [':status'],
  trailers: [] as string[],
}

export function copyHeaders(given?: GivenHeaders): Headers {
  const headers: Headers = Object.create(null)
  if (!Array.isArray(given)) return Object.assign(headers, given)
  const list = Array.isArray(given[0]) ? given.flat() : given
  for (let index = 0; index < list.length; index += 2)
    appendHeader(headers, list[index], list[index + 1])
  return headers
}

export function appendHeader(headers: Headers, name: string, value: HeaderValue): void {
  const earlier = headers[name]
  headers[name] = earlier === undefined ? value : [earlier, value!].flat()
}

/** Lists the fields of a header block, in which pseudo-headers come first. */
export function toFields(headers: Headers, block: keyof typeof pseudoHeaders): Field[] {
  const pseudo: Field[] = []
  const regular: Field[] = []
  for (const [key, value] of Object.entries(headers)) {
    const name = key.toLowerCase()
    if (value === undefined || name === '') continue
    if (connectionHeader.test(name) || (name === 'te' && String(value) !== 'trailers'))
      throw createHttp2Error('INVALID_CONNECTION_HEADERS', `"${name}"`)
    const fields = name.startsWith(':') ? pseudo : regular
    if (fields === pseudo) requirePseudoHeader(name, block)
    else if (!token.test(name)) throw createHeaderNameError(name)
    const texts = [value].flat().map(toFieldValue)
    const count = texts.length + fields.filter((field) => field[0] === name).length
    if (count > 1 && (fields === pseudo || singleValueHeaders.has(name)))
      throw createHttp2Error('HEADER_SINGLE_VALUE', `"${name}" must only have a single value`)
    // Node's recipient ignores a field with an invalid value.
    for (const text of texts) if (!invalidValue.test(text)) fields.push([name, text])
  }
  return [...pseudo, ...regular]
}

function requirePseudoHeader(name: string, block: keyof typeof pseudoHeaders): void {
  if (pseudoHeaders[block].includes(name)) return
  const message = `"${name}" is an invalid pseudoheader or is used incorrectly`
  throw createHttp2Error('INVALID_PSEUDOHEADER', message)
}

/** Node.js sends the low byte of each character. */
function toFieldValue(value: unknown): string {
  const text = String(value)
  return /[\u0100-\uffff]/.test(text) ? Buffer.from(text, 'latin1').toString('latin1') : text
}

/** Whether a server takes a request (RFC 9113, §8.3.1). It resets the stream of any other. */
export function isWellFormedRequest(fields: readonly Field[]): boolean {
  const get = (name: string) => findField(fields, name) ?? ''
  const [method, scheme, path] = [get(':method'), get(':scheme'), get(':path')]
  const hasRoot = path.startsWith('/') || (path === '*' && method === 'OPTIONS')
  return (
    token.test(method) &&
    /^[a-z][a-z\d+.-]*$/i.test(scheme) &&
    /^[\w!$%&'()*+,.:;=@[\]~-]+$/.test(findField(fields, ':authority') ?? get('host')) &&
    /^[^\t ]+$/.test(path) &&
    (hasRoot || !/^https?$/i.test(scheme)) &&
    get(':status') + get(':protocol') === ''
  )
}

export function toHeaders(fields: readonly Field[]): Headers {
  const headers: Headers = Object.create(null)
  for (const [name, value] of fields) {
    const earlier = headers[name]
    if (name === ':status') headers[name] = Number(value)
    else if (name === 'set-cookie') headers[name] = [earlier ?? [], value].flat()
    else if (earlier === undefined) headers[name] = value
    else headers[name] = `${earlier}${name === 'cookie' ? ';' : ','} ${value}`
  }
  return headers
}
