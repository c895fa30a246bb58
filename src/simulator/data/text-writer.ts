import { explainOverflow } from './depth.ts'
import type { RepeatFinder } from './graph.ts'
import {
  type Binary,
  binaryElements,
  builtInName,
  classify,
  className,
  type Fields,
  isObject,
  type Kind,
  readOpaqueContents,
} from './kind.ts'
import { describeMisusedCollection } from './validate.ts'

/** How a {@link TextWriter} orders keys and handles values that JSON does not cover. */
export interface TextStyle {
  readonly sortsKeys: boolean
  /** Whether the entries of maps and the members of sets are sorted. */
  readonly sortsCollections: boolean
  readonly negativeZero: '0' | '-0'
  /** May return a shorter text for binary data. */
  summarize?(value: Binary): string | undefined
  /** Whether an object other than a record or a plain array can be written. */
  accepts(value: object, kind: Kind): boolean
  /**
   * Handles a function, a symbol or an object that `accepts` refuses: returns a placeholder or
   * throws. `root` is the whole value being written, and `where` returns its name for the error.
   */
  reject(part: unknown, root: unknown, where: () => string): string
}

/**
 * Writes a value as JSON, extended for what JSON lacks: `undefined`, `NaN`, `5n`, `Set{1,2}`,
 * `Map{"a"=>1}`, `bytes[1,2]`, `Int32Array[1,2]`, `Date(0)`, `Point{"x":1}`, and `Cycle(2)` for a
 * reference to the object two levels up. Fields that are `undefined` are left out.
 *
 * The texts of JSON values and of bytes are hashed into saved model-checker searches and HMAC
 * signatures, and must not change.
 */
export class TextWriter {
  private readonly style: TextStyle
  private readonly root: unknown
  private readonly where: () => string
  private readonly ancestors: object[] = []
  private readonly repeats: RepeatFinder | undefined

  /** With `repeats`, a dense graph has labels, as in `#1={…}`, and references to them, as `#1`. */
  constructor(style: TextStyle, root: unknown, where: () => string, repeats?: RepeatFinder) {
    this.repeats = repeats
    this.style = style
    this.root = root
    this.where = where
  }

  /** @throws UsageError if the value is too deep for the stack. */
  writeRoot(): string {
    try {
      return this.write(this.root)
    } catch (error) {
      throw explainOverflow(error, this.root, this.where() || undefined)
    }
  }

  private writePrimitive(value: unknown): string {
    if (typeof value === 'string') return quote(value)
    if (typeof value === 'number')
      return Object.is(value, -0) ? this.style.negativeZero : `${value}`
    if (typeof value === 'bigint') return `${value}n`
    if (typeof value === 'function' || typeof value === 'symbol')
      return this.style.reject(value, this.root, this.where)
    return String(value)
  }

  private write(value: unknown): string {
    if (!isObject(value)) return this.writePrimitive(value)
    const { ancestors } = this
    const level = ancestors.indexOf(value)
    if (level >= 0) return `Cycle(${ancestors.length - level})`
    if (this.repeats?.isRepeat(value)) return `#${this.repeats.getId(value)}`
    const id = this.repeats?.getId(value)
    ancestors.push(value)
    const text = this.writeContents(value, classify(value))
    ancestors.pop()
    return id === undefined ? text : `#${id}=${text}`
  }

  private writeContents(value: object, kind: Kind): string {
    const isPlain = kind === 'record' || Object.getPrototypeOf(value) === Array.prototype
    if (
      (!isPlain && !this.style.accepts(value, kind)) ||
      (kind !== 'record' && describeMisusedCollection(value) !== null)
    )
      return this.style.reject(value, this.root, this.where)
    switch (kind) {
      case 'record':
        return this.writeFields(value as Fields)
      case 'array':
        return this.writeElements(value as unknown[])
      case 'map': {
        const entries = [...(value as Map<unknown, unknown>)]
        return `Map${this.join(entries.map(([key, part]) => `${this.write(key)}=>${this.write(part)}`))}`
      }
      case 'set':
        return `Set${this.join([...(value as Set<unknown>)].map((part) => this.write(part)))}`
      case 'binary':
        return this.style.summarize?.(value as Binary) ?? this.writeBinary(value as Binary)
      case 'date':
        return `Date(${Number(value)})`
      case 'instance':
        return className(value) + this.writeFields(value as Fields)
      case 'opaque':
        return `${className(value)}(${this.write(readOpaqueContents(value))})`
    }
  }

  private writeBinary(value: Binary): string {
    const name = builtInName(value)
    const elements = binaryElements(value)
    // `join` is many times faster, but omits the `n` of a bigint and the sign of zero.
    const text = /^(?:Big|Float)/.test(name)
      ? this.writeElements(elements)
      : `[${Uint8Array.prototype.join.call(elements)}]`
    return (name === 'Uint8Array' ? 'bytes' : name) + text
  }

  private writeElements(elements: ArrayLike<unknown>): string {
    let text = '['
    for (let index = 0; index < elements.length; index++)
      text += (index > 0 ? ',' : '') + this.write(elements[index])
    return `${text}]`
  }

  private writeFields(fields: Fields): string {
    const names = Object.keys(fields)
    let text = '{'
    for (const name of this.style.sortsKeys ? sortNames(names) : names) {
      const part = fields[name]
      if (part !== undefined)
        text += `${text.length > 1 ? ',' : ''}${quote(name)}:${this.write(part)}`
    }
    return `${text}}`
  }

  private join(texts: string[]): string {
    return `{${(this.style.sortsCollections ? texts.sort() : texts).join()}}`
  }
}

/** Up to this length, a loop is faster than a call of the built-in function. */
const shortLengthMax = 16

/** `JSON.stringify` of a string. */
function quote(text: string): string {
  if (text.length > shortLengthMax) return JSON.stringify(text)
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index)
    // Non-printable and non-ASCII characters, quotes and backslashes may need escaping.
    if (code < 0x20 || code > 0x7e || code === 0x22 || code === 0x5c) return JSON.stringify(text)
  }
  return `"${text}"`
}

/** `names.sort()`: in place, by code units. */
function sortNames(names: string[]): string[] {
  if (names.length > shortLengthMax) return names.sort()
  for (let next = 1; next < names.length; next++) {
    const name = names[next]!
    let index = next
    for (; index > 0 && names[index - 1]! > name; index--) names[index] = names[index - 1]!
    names[index] = name
  }
  return names
}
