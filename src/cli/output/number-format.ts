/**
 * Formats an integer with thousands separators. Avoids `toLocaleString`, whose locale data takes
 * longer to load than a run takes.
 */
export function formatCount(number: number): string {
  return String(number).replace(/\B(?=(?:\d{3})+$)/g, ',')
}
