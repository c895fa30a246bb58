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
 * A streaming reader for JSON objects, either in one array or concatenated (as in NDJSON). Integers
 * beyond 2^53 are read as decimal strings.
 */
export class JsonReader implements FormReader {
  /** The text so far of the object being read. */
  private text = ''
  private line = 1
  private startLine = 1
  private depth = 0
  private inString = false
  private escaped = false
  private inArray = false
  private forms: Form[] = []

  push(text: string): readonly Form[] {
    let start = this.depth > 0 ? 0 : -1
    for (let offset = 0; offset < text.length; offset++) {
      const char = text[offset]!
      if (char === '\n') this.line++
      if (this.inString) {
        if (this.escaped) this.escaped = false
        else if (char === '\\') this.escaped = true
        else if (char === '"') this.inString = false
      } else if (this.depth === 0) {
        if (char === '{') {
          this.depth = 1
          this.startLine = this.line
          start = offset
        } else this.readSeparator(char)
      } else if (char === '"') this.inString = true
      else if (char === '{' || char === '[') checkDepth(++this.depth, this.line)
      else if (char === '}' || char === ']') {
        if (--this.depth > 0) continue
        this.forms.push({
          value: this.parse(this.text + text.slice(start, offset + 1)),
          line: this.startLine,
        })
        this.text = ''
        start = -1
      }
    }
    if (start !== -1) this.text += text.slice(start)
    checkLength(this.text.length, this.startLine, 'the JSON object that begins here')
    const forms = this.forms
    this.forms = []
    return forms
  }

  finish(): readonly Form[] {
    if (this.depth > 0)
      throw createLineError(this.startLine, 'expected the JSON object that begins here to end.')
    if (this.inArray)
      throw createLineError(this.line, 'expected the array of operations to end with `]`.')
    return []
  }

  private readSeparator(char: string): void {
    if (/[\s\uFEFF]/.test(char) || (char === ',' && this.inArray)) return
    if (char === '[' && !this.inArray) this.inArray = true
    else if (char === ']' && this.inArray) this.inArray = false
    else throw createLineError(this.line, `expected a JSON object, got \`${char}\`.`)
  }

  private parse(text: string): unknown {
    try {
      return JSON.parse(/\d{16}/.test(text) ? quoteLargeIntegers(text) : text)
    } catch {
      // `JSON.parse` errors differ between JavaScript engines, so report the line instead.
      throw createLineError(this.startLine, `expected a JSON object, got "${excerpt(text)}".`)
    }
  }
}

function quoteLargeIntegers(text: string): string {
  return text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g, (part) =>
    /^-?\d{16,}$/.test(part) ? JSON.stringify(parseInteger(part)) : part,
  )
}
