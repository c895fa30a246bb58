import type { Failure } from '../../explore/batch.ts'

/** Returns `seed 17` for a seed, or the label of a guided run (`game 3`) unchanged. */
export function formatRunName(seed: string | number): string {
  return /^\d+$/.test(`${seed}`) ? `seed ${seed}` : `${seed}`
}

/** Formats a failure as one line, for printing before the final report. */
export function formatFailureLine(scenario: string, { seed, property }: Failure): string {
  return `✗ ${scenario}, ${formatRunName(seed)}: '${property}' does not hold`
}
