/** A whole number with a comma between thousands; `toLocaleString` loads all languages for it, which takes longer than a run. */
export function grouped(number: number): string {
  return String(number).replace(/\B(?=(?:\d{3})+$)/g, ',')
}
