import { UsageError } from '../../kernel/errors.ts'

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

/** Deeper nesting is rejected, because it could overflow the stack of recursive code. */
export const MAX_DEPTH = 200

/** In characters. A longer value almost certainly has a missing quote or bracket. */
export const MAX_VALUE_LENGTH = 50_000_000

export function createLineError(line: number, message: string): UsageError {
  return new UsageError(`line ${line}: ${message}`)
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
