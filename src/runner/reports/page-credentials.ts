// Removes credentials from the data of a page. A page holds more than a text report does: source code,
// logs and raw traffic, where a credential may have no name. So a first pass hides what
// `credentials.ts` recognizes by name, and a second hides every other copy of the values found.

import { classify, type Fields, isObject, setField } from '../../simulator/data/kind.ts'
import { fromJsonValue, toJsonValue } from '../../simulator/data/serialize.ts'
import { urlPassword } from '../../simulator/kernel/url-passwords.ts'
import {
  collectCredentials,
  describeSecret,
  hideCredentials,
  hideCredentialsInCode,
  isCredential,
} from '../../simulator/trace/credentials.ts'

/** The part of a text that holds a credential, or a piece of one. */
interface Span {
  readonly start: number
  readonly end: number
  readonly credential: string
}

type Path = readonly unknown[]

/** Returns a copy of the data without credentials, including those that `create` hid as it ran. */
export function createWithoutCredentials<Data>(create: () => Data): Data {
  const { result, credentials } = collectCredentials(() =>
    replaceTexts(fromJsonValue(toJsonValue(create(), { toBase64 })), hideByName),
  )
  if (credentials.size === 0) return result as Data
  const findCopies = createCopyFinder(credentials)
  return replaceTexts(result, (text, path) => hideSpans(text, findCopies(text), path)) as Data
}

export function toBase64({ buffer, byteOffset, byteLength }: DataView): string {
  return Buffer.from(buffer, byteOffset, byteLength).toString('base64')
}

/** The field of a packet that has its bytes. Their length must not change, or framing would break. */
const bytesField = 'bytes'

/** Replaces strings, keys and binary data, in place. */
function replaceTexts(root: unknown, replace: (text: string, path: Path) => string): unknown {
  const visited = new Set<object>()
  const visit = (value: unknown, path: Path): unknown => {
    if (typeof value === 'string') return replace(value, path)
    if (!isObject(value) || visited.has(value)) return value
    visited.add(value)
    if (Array.isArray(value)) {
      for (const [index, item] of value.entries()) value[index] = visit(item, path)
    } else if (value instanceof Set) {
      const members = [...value]
      value.clear()
      for (const member of members) value.add(visit(member, path))
    } else if (value instanceof Map) {
      const entries = [...value]
      value.clear()
      for (const [key, child] of entries) value.set(visit(key, []), visit(child, [...path, key]))
    } else if (classify(value) === 'binary') {
      const bytes = Buffer.from(ArrayBuffer.isView(value) ? value.buffer : (value as ArrayBuffer))
      bytes.write(replace(bytes.toString('latin1'), [bytesField]), 'latin1')
    } else {
      for (const [key, child] of Object.entries(value)) {
        const name = replace(key, [])
        if (name !== key) delete (value as Fields)[key]
        setField(value as Fields, name, visit(child, [...path, key]))
      }
    }
    return value
  }
  return visit(root, [])
}

/** A name with a quoted value, as in JSON, code or a log. The value may contain further ones. */
const quotedField =
  /(?<![\w-])([\w-]{4,64})\\?["']? ?[:=] ?(\\?["'`])(?=((?:[^\\\n]|\\.){0,4096}?)\2)/g
const httpHeader = /\r\n([\w-]+): *(?=([^\r\n]+))/g

function hideByName(original: string, path: Path): string {
  if (isCredential(path)) return hideCredentials(original, path) as string
  const text = path.at(-1) === '$method' ? hideCredentialsInCode(original) : original
  if (!/[:=]/.test(text)) return text
  const spans: Span[] = []
  const add = (start: number, credential: string) => {
    const isLiteral = !/^$|^<(?:secret|function|promise)\b|\$\{/.test(credential)
    if (isLiteral) spans.push({ start, end: start + credential.length, credential })
  }
  for (const { index, 0: label, 1: name, 3: value } of text.matchAll(quotedField))
    if (isCredential([name])) add(index + label.length, value!)
  for (const { index, 0: label, 1: name, 2: value } of text.matchAll(httpHeader))
    if (isCredential(['headers', name])) add(index + label.length, value!)
  for (const { index, 1: prefix, 2: password } of text.matchAll(urlPassword))
    add(index + prefix!.length, password!)
  // Some names count only within settings. The second pass hides what this finds.
  hideCredentials(parseEmbeddedJson(text))
  return hideSpans(text, spans, path)
}

function parseEmbeddedJson(text: string): unknown {
  const start = text.indexOf('{"')
  try {
    return start < 0 ? null : JSON.parse(text.slice(start, text.lastIndexOf('}') + 1))
  } catch {
    return null
  }
}

/** Overlapping spans become one. */
function hideSpans(text: string, spans: readonly Span[], path: Path): string {
  let result = ''
  let position = 0
  for (const { start, end, credential } of spans.toSorted((a, b) => a.start - b.start)) {
    const placeholder = describeSecret(credential)
    result += text.slice(position, start)
    if (path.at(-1) === bytesField) result = result.padEnd(end, '*')
    else if (start >= position) result += placeholder
    position = Math.max(position, end)
  }
  return result + text.slice(position)
}

/** A long credential is found by its pieces, because lines, packets and abbreviations cut it. */
const [pieceLengthMin, pieceLengthMax] = [6, 16]
/** Such a value, like `test` or `postgres`, is also a part of names, so it counts only in quotes. */
const ordinaryValue = /^(?:.{0,5}|[a-z]{0,8})$/s

function createCopyFinder(credentials: ReadonlySet<string>): (text: string) => Span[] {
  const pieces = new Map<string, { credential: string; margin: number }>()
  for (const credential of credentials) {
    const isOrdinary = ordinaryValue.test(credential)
    const forms = isOrdinary
      ? [...'"\'`'].map((quote) => quote + credential + quote)
      : listEncodings(credential).filter((form) => !ordinaryValue.test(form))
    for (const form of forms)
      for (let start = Math.max(0, form.length - pieceLengthMax); start >= 0; start--)
        pieces.set(form.slice(start, start + pieceLengthMax), {
          credential,
          margin: Number(isOrdinary),
        })
  }
  const prefixes = new Set([...pieces.keys()].map((piece) => piece.slice(0, pieceLengthMin)))
  return (text) => {
    const spans: Span[] = []
    for (let start = 0; start + pieceLengthMin <= text.length; start++) {
      if (!prefixes.has(text.slice(start, start + pieceLengthMin))) continue
      const endMax = Math.min(text.length, start + pieceLengthMax)
      for (let end = endMax; end >= start + pieceLengthMin; end--) {
        const piece = pieces.get(text.slice(start, end))
        if (piece) spans.push({ ...piece, start: start + piece.margin, end: end - piece.margin })
      }
    }
    return spans
  }
}

function listEncodings(credential: string): string[] {
  const token = credential.replace(/^(?:Bearer|Basic) /i, '')
  const bytes = Buffer.from(token)
  return [
    token,
    JSON.stringify(token).slice(1, -1),
    encodeURIComponent(bytes.toString()),
    new URLSearchParams([['', token]]).toString().slice(1),
    bytes.toString('latin1'),
    bytes.toString('base64'),
  ]
}
