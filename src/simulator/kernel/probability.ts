import { UsageError } from './errors.ts'

/**
 * A probability in parts per million, from 0 to 1,000,000. Integers keep runs identical across
 * JavaScript engines.
 */
export type PerMillion = number

/**
 * Converts a percentage to parts per million.
 * @throws UsageError if it is outside 0 to 100.
 * @example
 * network: { loss: percent(0.5) } // 5,000 per million
 */
export const percent = (n: number): PerMillion => toPerMillion(n * 10_000, `percent(${n})`)
/** Converts odds of 1 in `n` to parts per million: `oneIn(1000)` is 1,000. */
export const oneIn = (n: number): PerMillion =>
  toPerMillion(Math.floor(1_000_000 / n), `oneIn(${n})`)

function toPerMillion(parts: number, expression: string): PerMillion {
  const rounded = Math.round(parts)
  if (!(rounded >= 0 && rounded <= 1_000_000))
    throw new UsageError(`Expected a probability from 0 % to 100 %, got ${expression}.`)
  return rounded
}
