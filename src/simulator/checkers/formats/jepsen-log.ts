import { parseEdn } from './edn.ts'
import { checkLength, createLineError, excerpt, type Form, type FormReader } from './form.ts'

/** Matches process, type, function and value, separated by whitespace, after any logger prefix. */
const operationLine = /(?:^|\s)("[^"]*"|[^\s"]+)\s+:(invoke|ok|fail|info)\s+(:?)(\S+)(?:\s+(.*))?$/s

/** Process names that cannot be mistaken for an ordinary word in a log message. */
const unmistakableProcess = /^(?:-?\d+|:[\w.-]+|nil)$/

const eventType = /^:?(?:invoke|ok|fail|info)$/i

/**
 * Reads the lines that Jepsen writes to `history.txt` and to its log, such as
 * `0 :invoke :read nil`. Text after the value is an error message, and is ignored. Other log
 * messages are skipped, but a line that looks like a damaged operation is an error: without it, the
 * history could seem valid.
 */
export class JepsenLogReader implements FormReader {
  private buffered = ''
  private endsWithReturn = false
  private line = 0
  private readonly processes = new Set<string>()
  private readonly functions = new Set(['read', 'write', 'cas', 'txn'])

  push(text: string): readonly Form[] {
    if (text === '') return []
    // Only the new text is searched, so that a long line is not read again with each chunk.
    const rest = this.endsWithReturn ? text.replace(/^\n/, '') : text
    const lines = rest.split(/\r\n?|\n/)
    this.endsWithReturn = text.endsWith('\r')
    lines[0] = this.buffered + lines[0]
    this.buffered = lines.pop()!
    checkLength(this.buffered.length, this.line + 1, 'the line')
    return lines.flatMap((line) => this.read(line))
  }

  finish(): readonly Form[] {
    const forms = this.read(this.buffered)
    this.buffered = ''
    if (this.processes.size === 0) {
      throw createLineError(
        1,
        'expected operations as EDN, as JSON or as lines like `0 :invoke :write 3`, got none in the whole text.',
      )
    }
    return forms
  }

  private read(line: string): readonly Form[] {
    this.line++
    const [, name, type, keywordPrefix, f = '', value] = operationLine.exec(line.trimEnd()) ?? []
    const process = name?.replace(/^"(.*)"$/s, '$1')
    // "WARN got :fail response" is not an operation, but "alice :invoke :read" is.
    const isOperation =
      process !== undefined &&
      (keywordPrefix !== '' ||
        type === 'invoke' ||
        unmistakableProcess.test(process) ||
        this.processes.has(process))
    if (!isOperation) {
      if (this.isDamagedOperation(line))
        throw createLineError(
          this.line,
          `expected an operation like \`0 :invoke :write 3\`, got "${excerpt(line)}".`,
        )
      return []
    }
    this.processes.add(process)
    this.functions.add(f)
    const operation = {
      process,
      type,
      f,
      ...(value !== undefined && { value: parseEdn(value, this.line) }),
    }
    return [{ value: operation, line: this.line }]
  }

  /** Whether the line would be an operation but for one misspelt, missing or truncated word. */
  private isDamagedOperation(line: string): boolean {
    // Jepsen's analysis quotes operations as maps.
    const words = line
      .split('{:')[0]!
      .trim()
      .split(/[\s,;|]+/)
    return words.some((word, index) => {
      const [process = '', f] = [words[index - 1], words[index + 1]]
      const isKnown = this.processes.has(process)
      const isProcess = isKnown || /^\d+$/.test(process)
      const isKeyword = word.startsWith(':')
      const isFunction = (name = '') => this.functions.has(name.replace(/^:/, ''))
      if (isKnown && isKeyword && (f === undefined || isFunction(word))) return true
      // Otherwise require a known function, preceded by an event type or by a process and any
      // keyword.
      if (!isFunction(f)) return false
      return eventType.test(word) ? isKeyword || isProcess || index === 1 : isKeyword && isProcess
    })
  }
}
