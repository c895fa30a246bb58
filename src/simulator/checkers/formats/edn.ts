import {
  checkDepth,
  checkLength,
  createLineError,
  excerpt,
  type Form,
  type FormReader,
  parseInteger,
} from './form.ts'

/**
 * A streaming reader for EDN, Clojure's data notation (github.com/edn-format/edn), as Jepsen prints
 * it. Values are mapped to JSON: keywords, symbols, characters and map keys become strings; lists,
 * vectors and sets become arrays; tags are dropped and the tagged value is kept.
 */
export class EdnReader implements FormReader {
  private readonly streamsElements: boolean
  private readonly stack: OpenForm[] = []
  private buffered = ''
  private line: number
  /** The pieces of the string being read; `null` outside a string. */
  private stringParts: string[] | null = null
  private stringLine = 0
  private stringLength = 0
  private inComment = false
  private forms: Form[] = []

  /**
   * @param streamsElements whether to emit each element of a top-level list or vector separately.
   *   If false, only the first value is read and the rest is ignored.
   * @param line the number of the first line.
   */
  constructor(streamsElements = true, line = 1) {
    this.streamsElements = streamsElements
    this.line = line
  }

  push(text: string): readonly Form[] {
    // Parse up to the last whitespace and buffer the rest, so that no token is split. Only strings
    // and comments continue past whitespace.
    let end = text.length
    while (end > 0 && !isSpace(text, end - 1)) end--
    if (end === 0) {
      this.buffered += text
      checkLength(this.buffered.length, this.line, 'a text without any space')
      return []
    }
    const complete = this.buffered + text.slice(0, end)
    this.buffered = text.slice(end)
    this.read(complete)
    return this.takeForms()
  }

  finish(): readonly Form[] {
    this.read(`${this.buffered}\n`)
    this.buffered = ''
    if (this.stringParts !== null)
      throw createLineError(this.stringLine, 'expected the string that begins here to end.')
    const open = this.stack.at(-1)
    if (open !== undefined)
      throw createLineError(
        open.line,
        `expected the \`${open.bracket}\` that is opened here to be closed.`,
      )
    return this.takeForms()
  }

  private takeForms(): readonly Form[] {
    const forms = this.forms
    this.forms = []
    return forms
  }

  private read(text: string): void {
    let offset = 0
    while (offset < text.length && (this.streamsElements || this.forms.length === 0)) {
      if (this.inComment) {
        const end = text.indexOf('\n', offset)
        if (end === -1) return
        this.inComment = false
        offset = end
      }
      if (this.stringParts !== null) {
        offset = this.readString(text, offset)
        continue
      }
      const char = text[offset]!
      if (char === '\n') this.line++
      if (isSpace(text, offset)) offset++
      else if (char === ';') this.inComment = true
      else if (char === '"') {
        this.stringParts = []
        this.stringLine = this.line
        this.stringLength = 0
        offset++
      } else if (char === '[' || char === '(' || char === '{') {
        this.openBracket(char)
        offset++
      } else if (char === ']' || char === ')' || char === '}') {
        this.close(char)
        offset++
      } else offset = this.readToken(text, offset)
    }
  }

  /** @returns the offset after the closing quote, or the length of the text. */
  private readString(text: string, from: number): number {
    const parts = this.stringParts!
    let start = from
    for (let offset = from; offset < text.length; offset++) {
      const char = text[offset]
      if (char === '"') {
        parts.push(text.slice(start, offset))
        this.stringParts = null
        this.emit(parts.join(''), this.stringLine)
        return offset + 1
      }
      if (char === '\n') this.line++
      if (char !== '\\') continue
      const escaped = text[offset + 1]
      const code = /^[\da-fA-F]{4}/.exec(text.slice(offset + 2, offset + 6))?.[0]
      const unescaped =
        escaped === 'u' && code
          ? String.fromCharCode(Number.parseInt(code, 16))
          : ESCAPES[escaped ?? '']
      if (unescaped === undefined)
        throw createLineError(this.line, `expected an escape sequence, got \`\\${escaped ?? ''}\`.`)
      parts.push(text.slice(start, offset), unescaped)
      offset += escaped === 'u' ? 5 : 1
      start = offset + 1
    }
    parts.push(text.slice(start))
    this.stringLength += text.length - start
    checkLength(this.stringLength, this.stringLine, 'the string that begins here')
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
      this.openBracket('#{')
      return end + 1
    }
    // The regular expression `#"…"` is read as its text.
    if (token === '#') return end
    if (token.startsWith('#_')) {
      this.openBracket('#_')
      return from + 2
    }
    if (token.startsWith('##')) this.emit(token.slice(2), this.line)
    else if (token.startsWith('#')) this.openBracket('#')
    else this.emit(parseAtom(token), this.line)
    return end
  }

  private openBracket(bracket: OpenForm['bracket']): void {
    checkDepth(this.stack.length + 1, this.line)
    const isTopLevel =
      this.streamsElements &&
      (bracket === '[' || bracket === '(') &&
      this.stack.every((open) => open.bracket === '#')
    // Discard tags on the top-level collection.
    if (isTopLevel) this.stack.length = 0
    this.stack.push({ bracket, line: this.line, items: [], isTopLevel })
  }

  private close(bracket: string): void {
    const open = this.stack.pop()
    if (open === undefined || CLOSING[open.bracket] !== bracket) {
      const mismatch =
        open === undefined
          ? 'closes nothing'
          : `does not match the \`${open.bracket}\` of line ${open.line}`
      throw createLineError(this.line, `unexpected \`${bracket}\`, which ${mismatch}.`)
    }
    if (open.isTopLevel) return
    if (open.bracket !== '{') {
      this.emit(open.items, open.line)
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
      const name = typeof key === 'string' ? key : JSON.stringify(key)
      // Each map that is the key of another doubles the escapes.
      checkLength(name.length, open.line, 'each key of the map that begins here, as JSON,')
      entries.push([name, open.items[i + 1]])
    }
    this.emit(Object.fromEntries(entries), open.line)
  }

  /**
   * Adds a value to the innermost open collection or the output, resolving pending tags and
   * discards.
   */
  private emit(value: unknown, line: number): void {
    let startLine = line
    for (;;) {
      const open = this.stack.at(-1)
      if (open === undefined || open.isTopLevel) {
        this.forms.push({ value, line: startLine })
        return
      }
      if (open.bracket !== '#' && open.bracket !== '#_') {
        open.items.push(value)
        return
      }
      this.stack.pop()
      if (open.bracket === '#_') return
      startLine = open.line
    }
  }
}

/** An unclosed bracket, or a tag (`#`) or discard (`#_`) that awaits its value. */
interface OpenForm {
  readonly bracket: '[' | '(' | '{' | '#{' | '#' | '#_'
  readonly line: number
  readonly items: unknown[]
  /** Whether this is the top-level collection, whose elements are emitted as forms. */
  readonly isTopLevel: boolean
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
function isSpace(text: string, offset: number): boolean {
  const code = text.charCodeAt(offset)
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

function parseAtom(token: string): unknown {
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
