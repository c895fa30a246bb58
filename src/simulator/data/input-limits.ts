// The limits on what lightcone reads: histories, saved failures, tokens, links and parts. The table
// in docs/limits.md states them.

import { UsageError } from '../kernel/errors.ts'
import { formatCount } from '../kernel/number-format.ts'

const mebibyte = 1024 * 1024

export const inputLimits = {
  /** Levels of nesting in a history. The checkers recurse, and must not overflow the stack. */
  historyDepth: 200,
  /** Characters of one event or value. A longer one almost certainly lacks a quote or bracket. */
  historyValueLength: 50_000_000,
  /** Levels of nesting in what lightcone has stored. */
  storedDepth: 10_000,
  /** Bytes of a text that is read whole. V8 has no larger strings. */
  textBytes: 512 * mebibyte,
} as const

/** @throws UsageError naming `where`, if a JSON text is nested more deeply than `storedDepth`. */
export function checkStoredDepth(json: string, where: string): void {
  const { storedDepth } = inputLimits
  if (json.length <= storedDepth) return
  let depth = 0
  let isInString = false
  for (let index = 0; index < json.length; index++) {
    const character = json[index]
    if (character === '"') isInString = !isInString
    else if (isInString) index += character === '\\' ? 1 : 0
    else if (character === ']' || character === '}') depth--
    else if ((character === '[' || character === '{') && ++depth > storedDepth)
      throw new UsageError(
        `Expected ${where} to be nested at most ${formatCount(storedDepth)} levels deep, got more.`,
      )
  }
}

/** @throws UsageError naming `where`, if a text of so many characters could not be one string. */
export function checkTextSize(length: number, where: string): void {
  const { textBytes } = inputLimits
  const stringHeaderBytes = 24
  if (length > textBytes - stringHeaderBytes)
    throw new UsageError(
      `Expected ${where} to be smaller than ${textBytes / mebibyte} MiB, got more.`,
    )
}
