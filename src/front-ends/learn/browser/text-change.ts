/** The smallest single replacement that turns one text into another. */
export function findChange(
  before: string,
  after: string,
): { from: number; to: number; insert: string } {
  const shorter = Math.min(before.length, after.length)
  let from = 0
  while (from < shorter && before[from] === after[from]) from++
  let suffix = 0
  while (suffix < shorter - from && before.at(-1 - suffix) === after.at(-1 - suffix)) suffix++
  return { from, to: before.length - suffix, insert: after.slice(from, after.length - suffix) }
}
