import type { Timeline } from './timeline.ts'

/**
 * The last entry of the next instant that has an unfolded event or starts a fold. Returns `cursor`
 * at the end of the run.
 */
export function findNextPlaybackStep(
  { times, length }: Timeline,
  cursor: number,
  folded: Uint8Array | null,
): number {
  const isSkipped = (entry: number) => folded?.[entry] === 1
  let next = cursor + 1
  while (next < length && (times[next] === times[cursor] || isSkipped(next))) next++
  if (next >= length) return cursor
  for (let later = next + 1; times[later] === times[next]; later++)
    if (!isSkipped(later)) next = later
  return next
}
