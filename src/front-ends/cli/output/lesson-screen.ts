// Feedback may be several screens long, and a terminal shows only its end. What the student must
// see therefore comes last: the newest hint, and the verdict again if it has scrolled away.

import { stripVTControlCharacters } from 'node:util'
import { wrapLine } from '../../../failures/explain/event-text.ts'
import { sumBy } from '../../../simulator/data/collections.ts'
import { colorize } from './colors.ts'

export interface TerminalSize {
  readonly columns: number
  readonly rows: number
}

/** A line of a verdict, without colours. */
export interface Headline {
  readonly color: 'red' | 'green' | 'yellow' | 'dim'
  readonly text: string
}

/** The texts of a screen, from top to bottom. Any may be empty. */
export interface LessonScreen {
  /** The task, or what a key has asked for. */
  readonly body: string
  /** The feedback on the latest attempt. */
  readonly status: string
  readonly hint: string
  /** The gist of the feedback, which is shown unless the start of `status` is on the screen. */
  readonly headlines: readonly Headline[]
  /** The response to a key, and the list of keys. */
  readonly prompt: string
}

/** For the cursor, or a shell's prompt of two lines. */
const spareRows = 2
/** A headline is cut if it needs more than this share of the rows. */
const headlineShare = 0.2
const tabWidth = 8

/** @param size `null` if the output is not a terminal */
export function formatScreen(
  { body, status, hint, headlines, prompt }: LessonScreen,
  size: TerminalSize | null,
): string {
  const feedback = joinSections(status, hint, prompt)
  if (
    size === null ||
    (status !== '' && countRows(feedback, size.columns) + spareRows <= size.rows)
  )
    return joinSections(body, feedback)
  const gist = headlines.map((headline) => formatHeadline(headline, size)).join('\n')
  const rule = colorize('dim', '─'.repeat(size.columns - 1))
  return joinSections(body, status, `${rule}\n${joinSections(hint, gist, prompt)}`)
}

/** Joins the descriptions of keys, and breaks lines only between them. */
export function formatKeys(keys: readonly string[], columns: number): string {
  const lines: string[] = []
  for (const key of keys) {
    const longer = `${lines.at(-1)}  ${key}`
    if (lines.length > 0 && countRows(longer, columns) === 1) lines[lines.length - 1] = longer
    else lines.push(key)
  }
  return lines.join('\n')
}

/** Returns `null` unless standard output is a terminal. One without a size counts as 80 × 24. */
export function getTerminalSize(): TerminalSize | null {
  const { isTTY, columns, rows } = process.stdout
  return isTTY ? { columns: columns || 80, rows: rows || 24 } : null
}

/** Counts the rows that a text fills. Characters from the East Asian scripts on count as wide. */
export function countRows(text: string, columns: number): number {
  const measure = (character: string) =>
    character === '\t' ? tabWidth : character >= '\u2e80' ? 2 : 1
  return sumBy(stripVTControlCharacters(text).split('\n'), (line) =>
    Math.max(1, Math.ceil(sumBy([...line], measure) / columns)),
  )
}

function formatHeadline({ color, text }: Headline, { columns, rows }: TerminalSize): string {
  const lines = wrapLine(text, Math.max(1, columns - ' …'.length))
  const kept = lines.slice(0, Math.ceil(headlineShare * rows))
  return colorize(color, kept.join('\n') + (kept.length < lines.length ? ' …' : ''))
}

function joinSections(...sections: readonly string[]): string {
  return sections.filter((section) => section !== '').join('\n\n')
}
