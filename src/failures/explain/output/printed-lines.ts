// Formats what simulated code prints. It uses no `util.format`, so that a terminal, a sandbox and a
// browser show the same lines.

import { escapeForTerminal, shorten } from '../../../simulator/data/format.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'

/** The most lines of a run that a report shows. */
export const printedLinesMax = 100
const lineLengthMax = 2_000

/** The last lines of some output, and the number of those before them. */
export class OutputTail {
  private lines: string[] = []
  private count = 0

  add(lines: readonly string[]): void {
    this.count += lines.length
    for (const line of lines) this.lines.push(line)
    if (this.lines.length > 2 * printedLinesMax) this.lines = this.lines.slice(-printedLinesMax)
  }

  /** Drops the lines so far, which still count. */
  clear(): void {
    this.lines = []
  }

  /** Lists the last lines, after a sign if there were more. */
  list(countMax = printedLinesMax): string[] {
    const lines = this.lines.slice(-countMax)
    const cut = this.count - lines.length
    return cut === 0 ? lines : [`… ${pluralize(cut, 'earlier line')} not shown`, ...lines]
  }
}

/** Marks a line of console output in a report, as the reports on programs do. */
export function quote(line: string): string {
  return `> ${line}`
}

export function splitLines(text: string): string[] {
  return escapeForTerminal(shorten(text, lineLengthMax)).split(/\r?\n/)
}

/** Formats the arguments of a call such as `console.log`. The first may have placeholders. */
export function formatArguments([...values]: readonly unknown[]): string {
  if (typeof values[0] !== 'string' || values.length === 1)
    return values.map(formatArgument).join(' ')
  const head = (values.shift() as string).replace(/%[sdifjoOc%]/g, (placeholder) => {
    if (placeholder === '%%') return '%'
    if (values.length === 0) return placeholder
    const value = values.shift()
    if (placeholder === '%c') return ''
    return formatArgument(
      placeholder === '%i' && typeof value === 'number' ? Math.trunc(value) : value,
    )
  })
  return [head, ...values.map(formatArgument)].join(' ')
}

/** Never throws, because a verdict must not depend on which lines are formatted. */
function formatArgument(value: unknown): string {
  try {
    return typeof value === 'string' || value instanceof Error
      ? String(value)
      : shortJson(value, Infinity)
  } catch {
    return '(unprintable)'
  }
}
