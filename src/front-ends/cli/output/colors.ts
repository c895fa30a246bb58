import { styleText } from 'node:util'

/** Styles text if standard output supports colour, honouring NO_COLOR and FORCE_COLOR. */
export function colorize(
  colour: 'red' | 'green' | 'yellow' | 'dim' | 'bold',
  text: string,
): string {
  return styleText(colour, text, { stream: process.stdout })
}

export type Status = 'passed' | 'failed' | 'undecided'

export const STATUS_COLORS = { passed: 'green', failed: 'red', undecided: 'yellow' } as const
const STATUS_MARKS = { passed: '✓', failed: '✗', undecided: '?' }

export function formatMark(status: Status): string {
  return colorize(STATUS_COLORS[status], STATUS_MARKS[status])
}
