/**
 * Formats an integer with thousands separators. Avoids `toLocaleString`, whose first call takes
 * about 100 ms.
 */
export function formatCount(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',')
}
