import type { Timeline } from './timeline.ts'

/**
 * Returns the index of the event at which playback stops next: the last visible one of the next
 * instant that has any. Returns `cursor`, the current index, at the end of the run.
 * @param folded Per event, 1 if it is hidden in a collapsed group of messages.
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
