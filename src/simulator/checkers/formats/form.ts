import { inputLimits } from '../../data/input-limits.ts'
import { UsageError } from '../../kernel/errors.ts'
import { formatCount } from '../../kernel/number-format.ts'

/** One parsed top-level value of a history file, and the line it starts on (1-based). */
export interface Form {
  readonly value: unknown
  readonly line: number
}

/** A streaming parser that turns chunks of text into forms. */
export interface FormReader {
  /**
   * Parses the next chunk, which may end anywhere.
   * @throws UsageError with the line number.
   */
  push(text: string): readonly Form[]
  /**
   * Signals the end of the input.
   * @throws UsageError with the line number.
   */
  finish(): readonly Form[]
}

export function createLineError(line: number, message: string): UsageError {
  return new UsageError(`line ${line}: ${message}`)
}

/** @throws UsageError with the line number, if a value has more levels than a history may. */
export function checkDepth(depth: number, line: number): void {
  const { historyDepth } = inputLimits
  if (depth > historyDepth)
    throw createLineError(line, `expected nesting no deeper than ${historyDepth}.`)
}

/** @throws UsageError with the line number, if `subject` is longer than a value may be. */
export function checkLength(length: number, line: number, subject: string): void {
  const { historyValueLength } = inputLimits
  if (length > historyValueLength)
    throw createLineError(
      line,
      `expected ${subject} to end within ${formatCount(historyValueLength)} characters.`,
    )
}

/** Shortens a text for an error message. */
export function excerpt(text: string): string {
  const line = text.trim().replace(/\s+/g, ' ')
  return line.length > 80 ? `${line.slice(0, 77)}…` : line
}

const MAX_SAFE_DIGITS = String(Number.MAX_SAFE_INTEGER)

/** Parses an integer. One beyond 2^53 stays a decimal string, so that no digits are lost. */
export function parseInteger(digits: string): number | string {
  if (digits.length < MAX_SAFE_DIGITS.length) return Number(digits)
  const plain = digits.replace(/^\+/, '')
  const magnitude = plain.replace(/^-/, '').replace(/^0+(?=\d)/, '')
  const fits =
    magnitude.length < MAX_SAFE_DIGITS.length ||
    (magnitude.length === MAX_SAFE_DIGITS.length && magnitude <= MAX_SAFE_DIGITS)
  return fits ? Number(plain) : plain
}

/** Formats a value as shortened JSON for an error message. */
export function quoteValue(value: unknown): string {
  return value === undefined ? 'none' : excerpt(JSON.stringify(value))
}
