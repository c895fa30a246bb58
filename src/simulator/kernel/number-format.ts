/**
 * Formats an integer with thousands separators. Avoids `toLocaleString`, whose locale data takes
 * longer to load than a run takes.
 */
export function formatCount(number: number): string {
  return String(number).replace(/\B(?=(?:\d{3})+$)/g, ',')
}

/** Formats a count with its noun: `1 seed`, `1,200 seeds`. */
export function pluralize(count: number, noun: string): string {
  return `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`
}
