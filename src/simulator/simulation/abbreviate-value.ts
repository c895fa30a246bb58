import { formatValue, shorten } from '../data/format.ts'

/** Formats a value for an error message, truncated to 200 characters. */
export function abbreviateValue(value: unknown): string {
  return shorten(formatValue(value), 200)
}
