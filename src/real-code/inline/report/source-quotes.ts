// Quotes the user's code at a frame of a stack trace.

import { readSourceLine } from '../../../platform/runner/loader/source-locations.ts'
import { shorten } from '../../../simulator/data/format.ts'
import { formatLocation, parseFrames } from '../../../simulator/kernel/stack-frames.ts'

/** In characters. */
const awaitLength = 64
const statementsLength = 100

const sleepStatement =
  /^\s*await (?:(?:\w+\.)?(?:sleep|delay|setTimeout)|new Promise\([\w() ]+=> setTimeout)\([^;]*\)(?:;|$)/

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
  const read = createLineReader(frame)
  const first = read(0) ?? ''
  if (!sleepStatement.test(first)) return ''
  let code = first.replace(sleepStatement, '').trim()
  let previous = first
  for (let offset = 1; code.length < statementsLength && !/\bawait\b/.test(code); offset++) {
    const text = read(offset)
    if (text === '') continue
    if (text === undefined || sleepStatement.test(text) || text.search(/\S/) < first.search(/\S/))
      break
    // A deeper line continues a statement, like the body of a `for` without braces.
    const isDeeper = text.search(/\S/) > previous.search(/\S/)
    const isNewStatement = !isDeeper && /[\w)\]'"]$/.test(code) && /^\s*\w/.test(text)
    previous = text
    code = `${code}${isNewStatement ? ';' : ''} ${text.trim()}`.trimStart()
  }
  return quote(code)
}

/** Returns the location of the code that `quoteStatementsAfter` quotes. */
export function locateStatementAfter(frame: string): string {
  const { path, line } = parseFrames(frame)[0]!
  const read = createLineReader(frame)
  let offset = 0
  while (read(offset)?.replace(sleepStatement, '') === '') offset++
  return formatLocation(path, line + offset)
}

export function isSleep(frame: string): boolean {
  return sleepStatement.test(createLineReader(frame)(0) ?? '')
}

/**
 * Counts the lines from one frame to another within the block that the first opens, or in which it
 * declares a variable. Returns `Infinity` if the second is elsewhere.
 */
export function countLinesIntoScope(outer: string, inner: string): number {
  const [from, to] = [parseFrames(outer)[0]!, parseFrames(inner)[0]!]
  if (from.path !== to.path || to.line < from.line) return Infinity
  const read = createLineReader(outer)
  const first = read(0) ?? ''
  const indentationMin = first.search(/\S/) + (/^\s*(?:const|let) .*[^{]$/.test(first) ? 0 : 1)
  const lines = Array.from({ length: to.line - from.line }, (_, index) => read(index + 1))
  return lines.some((text) => text && text.search(/\S/) < indentationMin) ? Infinity : lines.length
}

/** Quotes the calls and assignments, of one line each, just before a statement that awaits. */
export function quoteStatementsBefore(frame: string): string {
  const read = createLineReader(frame)
  const last = read(0) ?? ''
  if (!/\bawait\b/.test(last) || /^\s*(?:for|while)\b/.test(last)) return ''
  const statements: string[] = []
  for (let offset = -1; ; offset--) {
    const text = read(offset) ?? ''
    const isPlain = /^\s*[\w$.!?[\]]+(?:\(.*\)| = .*);?$/.test(text) && !/\bawait\b/.test(text)
    if (!isPlain || text.search(/\S/) !== last.search(/\S/)) return quote(statements.join('; '))
    statements.unshift(text.trim().replace(/;$/, ''))
  }
}

/** Returns a function that reads a line, without its comment, by its distance from a frame. */
function createLineReader(frame: string): (offset: number) => string | undefined {
  const { path, line } = parseFrames(frame)[0]!
  return (offset) =>
    readSourceLine(path, line + offset)
      ?.replace(/(?:^|\s)\/\/.*/, '')
      .trimEnd()
}

function quote(code: string): string {
  return code && `\`${shorten(code.replace(/;$/, ''), statementsLength)}\``
}
