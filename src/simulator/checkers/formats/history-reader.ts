import { UsageError } from '../../kernel/errors.ts'
import * as is from '../../options/checks.ts'
import type { History } from '../history.ts'
import type { ParsedInput } from './drains.ts'
import { EdnReader } from './edn.ts'
import { checkLength, createLineError, type Form, type FormReader } from './form.ts'
import { JepsenLogReader } from './jepsen-log.ts'
import { JsonReader } from './json.ts'
import { OperationPairing } from './operation-pairing.ts'

/** `json` is an array of events or one event per line (NDJSON); `log` is Jepsen's log format. */
export type HistoryFormat = 'edn' | 'json' | 'log'

/** Options for parsing a recorded history. */
export interface HistoryReaderOptions {
  /** @defaultValue detected from the text */
  readonly format?: HistoryFormat
  /**
   * Whether values are `[key, value]` pairs, as in Jepsen's independent-key tests, or plain values.
   * By default they are pairs if every invocation has a pair and some read is invoked with
   * `[key, null]`.
   */
  readonly keys?: 'independent' | 'single'
  /**
   * Whether events are ordered as in the file, or by their `time`. By default they are ordered as
   * in the file, and it is an error if their times contradict that. If events have an `index`, it
   * is an error only if their times put two operations in the opposite order.
   */
  readonly order?: 'file' | 'time'
}

const checkOptions = is.options<HistoryReaderOptions>({
  format: is.oneOf(['edn', 'json', 'log']),
  keys: is.oneOf(['independent', 'single']),
  order: is.oneOf(['file', 'time']),
})

/** Detects the format from the beginning of a text. Returns `null` if more text is needed. */
export function formatOf(beginning: string): HistoryFormat | null {
  const text = beginning.replace(/^[\s,\uFEFF]+/, '')
  if (text === '') return null
  if (/^[(;#]/.test(text)) return 'edn'
  if (!/^[[{]/.test(text)) return 'log'
  let content = text
  for (const bracket of ['[', '{']) {
    if (content.startsWith(bracket)) content = content.slice(1).replace(/^[\s,]+/, '')
  }
  if (content === '') return null
  if (/^["}\]]/.test(content)) return 'json'
  return /^[:;#{]/.test(content) ? 'edn' : 'log'
}

/**
 * A streaming parser for histories recorded by other tools. It pairs invocations with completions,
 * treats unmatched invocations as indeterminate, and drops the events of Jepsen's nemesis (fault
 * injector). Error messages start with the line number, so that callers can prefix the file name.
 *
 * @example
 * const reader = new HistoryReader()
 * for (const chunk of chunks) reader.push(chunk)
 * const history = reader.finish()
 */
export class HistoryReader {
  private readonly pairing: OperationPairing
  private reader: FormReader | null
  private prefix = ''

  constructor(options: HistoryReaderOptions = {}) {
    checkOptions(options, 'readHistory()')
    this.pairing = new OperationPairing(options.keys, options.order)
    this.reader = options.format === undefined ? null : new formReaders[options.format]()
  }

  /**
   * Parses the next chunk, which may end anywhere.
   * @throws UsageError with the line number.
   */
  push(text: string): void {
    if (this.reader !== null) {
      this.consume(this.reader.push(text))
      return
    }
    this.prefix += text
    const format = /[^\s,\uFEFF]/.test(text) ? formatOf(this.prefix) : null
    if (format === null) {
      checkLength(this.prefix.length, 1, 'the blank start of the text')
      return
    }
    this.reader = new formReaders[format]()
    this.consume(this.reader.push(this.prefix))
    this.prefix = ''
  }

  /**
   * Returns the history after the last chunk.
   * @throws UsageError with the line number.
   */
  finish(): History<ParsedInput, unknown> {
    if (this.reader === null) {
      throw this.prefix.trim() === ''
        ? new UsageError('Expected a history, got an empty text.')
        : createLineError(
            1,
            `expected a history as EDN, JSON or log lines, got "${this.prefix.trim()}".`,
          )
    }
    this.consume(this.reader.finish())
    return this.pairing.finish()
  }

  private consume(forms: readonly Form[]): void {
    for (const { value, line } of forms) this.pairing.add(value, line)
  }
}

const formReaders = { edn: EdnReader, json: JsonReader, log: JepsenLogReader }

/**
 * Parses a complete history.
 * @throws UsageError with the line number.
 */
export function readHistory(
  text: string,
  options: HistoryReaderOptions = {},
): History<ParsedInput, unknown> {
  const reader = new HistoryReader(options)
  reader.push(text)
  return reader.finish()
}
