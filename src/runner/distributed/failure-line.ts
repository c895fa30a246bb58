import type { Failure } from '../../explore/batch.ts'

/** `seed 17`, or `game 3`. */
export function runName(seed: string | number): string {
  return /^\d+$/.test(`${seed}`) ? `seed ${seed}` : `${seed}`
}

/** A failure in one line, for who should not have to wait for the report. */
export function failureLine(scenario: string, { seed, property }: Failure): string {
  return `✗ ${scenario}, ${runName(seed)}: ${property} does not hold`
}
