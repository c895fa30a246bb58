import { formatValue } from '../data/format.ts'

/** Formats a value for an error message, truncated to 200 characters. */
export function abbreviateValue(value: unknown): string {
  const text = formatValue(value)
  return text.length > 200 ? `${text.slice(0, 200)}…` : text
}
