// Quotes the user's code at a frame of a stack trace.

import { readSourceLine } from '../../runner/loader/source-locations.ts'
import { shorten } from '../../simulator/data/format.ts'
import { parseFrames } from '../../simulator/kernel/stack-frames.ts'

/** In characters. */
const awaitLength = 64
const statementsLength = 100

const sleepStatement = /^\s*await (?:\w+\.)?sleep\([^;]*\)(?:;|$)/

export function quoteAwait(frame: string): string {
  const { path, line } = parseFrames(frame)[0]!
  const code = readSourceLine(path, line)
    ?.trim()
    .replace(/^[^(]*?(?=\b(?:for\s+)?await\b)|;$/g, '')
  return code ? `\`${shorten(code, awaitLength)}\`` : 'a promise'
}

/**
 * Quotes the code after a statement that sleeps, up to the next `await` or the end of its block.
 * Returns `''` if there is none, or if the sleep is only a part of a statement.
 */
export function quoteStatementsAfter(frame: string): string {
  const { path, line } = parseFrames(frame)[0]!
  const read = (offset: number) =>
    readSourceLine(path, line + offset)
      ?.replace(/(?:^|\s)\/\/.*/, '')
      .trimEnd()
  const first = read(0) ?? ''
  if (!sleepStatement.test(first)) return ''
  let code = first.replace(sleepStatement, '').trim()
  for (let offset = 1; code.length < statementsLength && !/\bawait\b/.test(code); offset++) {
    const text = read(offset)
    if (text === '') continue
    if (text === undefined || sleepStatement.test(text) || text.search(/\S/) < first.search(/\S/))
      break
    const isNewStatement = /[\w)\]'"]$/.test(code) && /^\s*\w/.test(text)
    code = `${code}${isNewStatement ? ';' : ''} ${text.trim()}`.trimStart()
  }
  return code && `\`${shorten(code.replace(/;$/, ''), statementsLength)}\``
}
