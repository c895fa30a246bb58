import type { SeedRange } from '../../../platform/runner/campaign/generations.ts'
import { parseRunName } from '../../../search/runs/run-name.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'

/**
 * Parses `100` (seeds 1 to 100) or `5..20`.
 * @throws UsageError for anything else.
 */
export function parseSeeds(text: string): SeedRange {
  const range = /^(\d+)\.\.(\d+)$/.exec(text)
  const count = /^\d+$/.test(text) ? Number(text) : 0
  const [first, last] = range ? [Number(range[1]), Number(range[2])] : [1, count]
  if (last < first || !Number.isSafeInteger(last))
    throw new UsageError(
      `Expected --seeds to be a number of seeds, 1 or more, such as 100, or a range such as 5..20, got '${text}'.`,
    )
  return { first, last }
}

/**
 * Returns the seeds selected by `--seed` or `--seeds`.
 * @throws UsageError if the value is invalid.
 */
export function parseSeedOptions(options: {
  readonly seeds: string
  readonly seed?: string
}): SeedRange {
  return options.seed === undefined ? parseSeeds(options.seeds) : parseSingleSeed(options.seed)
}

/** Whether one seed was asked for by its number, as by `--seed 7`, and not by `--seeds 1`. */
export function namesOneSeed(
  seeds: SeedRange | null,
  { seed }: { readonly seed?: string },
): boolean {
  return seed !== undefined || (seeds !== null && seeds.first === seeds.last && seeds.first !== 1)
}

/**
 * Parses `--seed` into a range of one.
 * @throws UsageError if it is not an integer.
 */
function parseSingleSeed(text: string): SeedRange {
  if (parseRunName(text) !== null)
    throw new UsageError(
      `Expected --seed to be a whole number, such as 17, got '${text}'. To repeat that run, pass --seed "${text}" to lightcone replay or lightcone explain.`,
    )
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(Number(text)))
    throw new UsageError(`Expected --seed to be a whole number, such as 17, got '${text}'.`)
  return { first: Number(text), last: Number(text) }
}

/** @throws UsageError if the seed is missing. */
export function requireSeed(seed: string | undefined): string {
  if (seed === undefined || seed === '')
    throw new UsageError('Expected --seed with the seed to run, such as --seed 17, got none.')
  return seed
}

/**
 * Parses `--until-quiet`: the probability of new coverage below which a run stops, 1% by default.
 * Returns `null` if the option is absent.
 * @throws UsageError if it is not a percentage.
 */
export function parseUntilQuiet(text: string | true | undefined): number | null {
  if (text === undefined) return null
  if (text === true) return 0.01
  const percentage = Number(/^(\d+(?:\.\d+)?)%$/.exec(text)?.[1] ?? Number.NaN)
  if (!(percentage > 0 && percentage < 100))
    throw new UsageError(
      `Expected --until-quiet to be a percentage between 0% and 100%, such as 1%, got '${text}'.`,
    )
  return percentage / 100
}
