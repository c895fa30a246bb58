import {
  createLineError,
  excerpt,
  type Form,
  type FormReader,
  MAX_DEPTH,
  MAX_VALUE_LENGTH,
  parseInteger,
} from './form.ts'

/**
 * A streaming reader for EDN, Clojure's data notation (github.com/edn-format/edn), as Jepsen prints
 * it. Values are mapped to JSON: keywords, symbols, characters and map keys become strings; lists,
 * vectors and sets become arrays; tags are dropped and the tagged value is kept.
 */
export class EdnReader implements FormReader {
  private readonly elements: boolean
  private readonly open: Open[] = []
  private rest = ''
  private line: number
  /** The pieces of the string being read; `null` outside a string. */
  private string: string[] | null = null
  private stringLine = 0
  private stringLength = 0
  private comment = false
  private forms: Form[] = []

  /**
   * @param streamsElements whether to emit each element of a top-level list or vector separately.
   *   If false, only the first value is read and the rest is ignored.
   * @param line the number of the first line.
   */
  constructor(elements = true, line = 1) {
    this.elements = elements
    this.line = line
  }

  push(text: string): readonly Form[] {
    // Parse up to the last whitespace and buffer the rest, so that no token is split. Only strings
    // and comments continue past whitespace.
    let end = text.length
    while (end > 0 && !isSpace(text, end - 1)) end--
    if (end === 0) {
      this.rest += text
      if (this.rest.length > MAX_VALUE_LENGTH)
        throw createLineError(this.line, 'expected EDN, got a text without any space.')
      return []
    }
    const complete = this.rest + text.slice(0, end)
    this.rest = text.slice(end)
    this.read(complete)
    return this.taken()
  }

  finish(): readonly Form[] {
    this.read(`${this.rest}\n`)
    this.rest = ''
    if (this.string !== null)
      throw createLineError(this.stringLine, 'expected the string that begins here to end.')
    const open = this.open.at(-1)
    if (open !== undefined)
      throw createLineError(
        open.line,
        `expected the \`${open.bracket}\` that is opened here to be closed.`,
      )
    return this.taken()
  }

  private taken(): readonly Form[] {
    const forms = this.forms
    this.forms = []
    return forms
  }

  private read(text: string): void {
    let at = 0
    while (at < text.length && (this.elements || this.forms.length === 0)) {
      if (this.comment) {
        const end = text.indexOf('\n', at)
        if (end === -1) return
        this.comment = false
        at = end
      }
      if (this.string !== null) {
        at = this.readString(text, at)
        continue
      }
      const char = text[at]!
      if (char === '\n') this.line++
      if (isSpace(text, at)) at++
      else if (char === ';') this.comment = true
      else if (char === '"') {
        this.string = []
        this.stringLine = this.line
        this.stringLength = 0
        at++
      } else if (char === '[' || char === '(' || char === '{') {
        this.appendValue(char)
        at++
      } else if (char === ']' || char === ')' || char === '}') {
        this.close(char)
        at++
      } else at = this.readToken(text, at)
    }
  }

  /** @returns the offset after the closing quote, or the length of the text. */
  private readString(text: string, from: number): number {
    const parts = this.string!
    let start = from
    for (let at = from; at < text.length; at++) {
      const char = text[at]
      if (char === '"') {
        parts.push(text.slice(start, at))
        this.string = null
        this.deliver(parts.join(''), this.stringLine)
        return at + 1
      }
      if (char === '\n') this.line++
      if (char !== '\\') continue
      const escaped = text[at + 1]
      const code = /^[\da-fA-F]{4}/.exec(text.slice(at + 2, at + 6))?.[0]
      const meant =
        escaped === 'u' && code
          ? String.fromCharCode(Number.parseInt(code, 16))
          : ESCAPES[escaped ?? '']
      if (meant === undefined)
        throw createLineError(this.line, `expected an escape sequence, got \`\\${escaped ?? ''}\`.`)
      parts.push(text.slice(start, at), meant)
      at += escaped === 'u' ? 5 : 1
      start = at + 1
    }
    parts.push(text.slice(start))
    this.stringLength += text.length - start
    if (this.stringLength > MAX_VALUE_LENGTH) {
      throw createLineError(this.stringLine, 'expected the string that begins here to end.')
    }
    return text.length
  }

  private readToken(text: string, from: number): number {
    TOKEN.lastIndex = from
    // A character literal can be any character, including a bracket.
    const token = (
      text[from] === '\\' ? CHARACTER.exec(text.slice(from, from + 16)) : TOKEN.exec(text)
    )![0]
    const end = from + token.length
    if (token === '#' && text[end] === '{') {
      this.appendValue('#{')
      return end + 1
    }
    // The regular expression `#"…"` is read as its text.
    if (token === '#') return end
    if (token.startsWith('#_')) {
      this.appendValue('#_')
      return from + 2
    }
    if (token.startsWith('##')) this.deliver(token.slice(2), this.line)
    else if (token.startsWith('#')) this.appendValue('#')
    else this.deliver(atom(token), this.line)
    return end
  }

  private appendValue(bracket: Open['bracket']): void {
    if (this.open.length >= MAX_DEPTH)
      throw createLineError(this.line, `expected nesting no deeper than ${MAX_DEPTH}.`)
    const whole =
      this.elements &&
      (bracket === '[' || bracket === '(') &&
      this.open.every((open) => open.bracket === '#')
    // Discard tags on the top-level collection.
    if (whole) this.open.length = 0
    this.open.push({ bracket, line: this.line, items: [], whole })
  }

  private close(bracket: string): void {
    const open = this.open.pop()
    if (open === undefined || CLOSING[open.bracket] !== bracket) {
      const what = open === undefined ? 'nothing' : `the \`${open.bracket}\` of line ${open.line}`
      throw createLineError(
        this.line,
        `expected something else than \`${bracket}\`, which closes ${what}.`,
      )
    }
    if (open.whole) return
    if (open.bracket !== '{') {
      this.deliver(open.items, open.line)
      return
    }
    if (open.items.length % 2 === 1)
      throw createLineError(
        open.line,
        'expected a value for every key of the map that begins here.',
      )
    const entries: [string, unknown][] = []
    for (let i = 0; i < open.items.length; i += 2) {
      const key = open.items[i]
      entries.push([typeof key === 'string' ? key : JSON.stringify(key), open.items[i + 1]])
    }
    this.deliver(Object.fromEntries(entries), open.line)
  }

  /**
   * Adds a value to the innermost open collection or the output, resolving pending tags and
   * discards.
   */
  private deliver(value: unknown, line: number): void {
    let begun = line
    for (;;) {
      const open = this.open.at(-1)
      if (open === undefined || open.whole) {
        this.forms.push({ value, line: begun })
        return
      }
      if (open.bracket !== '#' && open.bracket !== '#_') {
        open.items.push(value)
        return
      }
      this.open.pop()
      if (open.bracket === '#_') return
      begun = open.line
    }
  }
}

/** An unclosed bracket, or a tag (`#`) or discard (`#_`) that awaits its value. */
interface Open {
  readonly bracket: '[' | '(' | '{' | '#{' | '#' | '#_'
  readonly line: number
  readonly items: unknown[]
  /** Whether this is the top-level collection, whose elements are emitted as forms. */
  readonly whole: boolean
}

const CLOSING: Readonly<Record<string, string>> = { '[': ']', '(': ')', '{': '}', '#{': '}' }
const ESCAPES: Readonly<Record<string, string>> = {
  '"': '"',
  '\\': '\\',
  '/': '/',
  n: '\n',
  r: '\r',
  t: '\t',
  b: '\b',
  f: '\f',
}

/** EDN whitespace: control characters, space and comma, plus the byte order mark. */
function isSpace(text: string, at: number): boolean {
  const code = text.charCodeAt(at)
  return code <= 32 || code === 44 || code === 0xfeff
}

const TOKEN = /[^\s,()[\]{}";]+/y
const CHARACTER = /^\\(?:\w+|.)/s
const CHARACTERS: Readonly<Record<string, string>> = {
  newline: '\n',
  return: '\r',
  space: ' ',
  tab: '\t',
  backspace: '\b',
  formfeed: '\f',
}

function atom(token: string): unknown {
  switch (token) {
    case 'nil':
      return null
    case 'true':
      return true
    case 'false':
      return false
  }
  if (token.startsWith(':')) return token.slice(1)
  if (/^[+-]?\d+N?$/.test(token))
    return parseInteger(token.endsWith('N') ? token.slice(0, -1) : token)
  if (/^[+-]?\d+(\.\d*)?([eE][+-]?\d+)?M?$/.test(token)) return Number.parseFloat(token)
  if (token.startsWith('\\')) {
    const name = token.slice(1)
    if (/^u[\da-fA-F]{4}$/.test(name))
      return String.fromCharCode(Number.parseInt(name.slice(1), 16))
    return CHARACTERS[name] ?? name
  }
  return token
}

/**
 * Parses the first value of an EDN text and ignores the rest.
 * @throws UsageError with the line number, counted from `line`, if there is no value.
 */
export function parseEdn(text: string, line = 1): unknown {
  const reader = new EdnReader(false, line)
  const [form] = reader.push(`${text} `)
  if (form !== undefined) return form.value
  reader.finish()
  throw createLineError(line, `expected a value, got "${excerpt(text)}".`)
}
