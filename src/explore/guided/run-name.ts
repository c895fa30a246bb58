import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import { parseRoughNumber } from '../../simulator/simulation/scenario/rough-runs.ts'

/**
 * Names a run for display: `seed 17`, or `guided run 3` for the seed label `game 3`. The label
 * itself cannot change, because it seeds the run and is stored in saved failures.
 */
export function formatRunName(seed: string | number): string {
  if (parseSystematicNumber(seed) !== null) return 'a systematic run'
  if (parseRoughNumber(seed) !== null) return `${seed}`
  const runNumber = parseGuidedRunNumber(seed)
  return runNumber === null ? `seed ${seed}` : `guided run ${runNumber}`
}

/** Formats a seed as `--seed` accepts it: `17`, or `guided run 3`. */
export function formatSeedArgument(seed: string): string {
  return parseGuidedRunNumber(seed) === null ? seed : formatRunName(seed)
}

/** Shrinking redraws a plan's random choices by adding a suffix to its seed, as in `51~1`. */
export function getOriginalSeed(seed: string): string {
  return seed.replace(/~\d+$/, '')
}

/** Names a recorded run. A seed is shown as such only if it gives that run. */
export function formatPlanOrigin({
  plan,
  isModified,
}: {
  readonly plan: Plan
  readonly isModified?: true
}): string {
  return isModified
    ? `derived from ${formatRunName(getOriginalSeed(plan.seed))}`
    : parseRoughNumber(plan.seed) === null
      ? `seed ${plan.seed}`
      : plan.seed
}

/** Returns the seed label of a guided run. Saved failures store it. */
export function formatGuidedSeed(number: number): string {
  return `game ${number}`
}

/**
 * Returns the number in the seed label or the displayed name of a guided run;
 * `null` for an ordinary seed.
 */
export function parseGuidedRunNumber(seed: string | number): number | null {
  const digits = /^(?:game|guided run) (\d+)$/.exec(`${seed}`)?.[1]
  return digits === undefined ? null : Number(digits)
}

/** Returns the seed label that the systematic runs of a campaign share. Saved failures store it. */
export function formatSystematicSeed(number: number): string {
  return `systematic ${number}`
}

/** Returns the number in the seed label of systematic runs; `null` for any other seed. */
export function parseSystematicNumber(seed: string | number): number | null {
  const digits = /^systematic (-?\d+)$/.exec(`${seed}`)?.[1]
  return digits === undefined ? null : Number(digits)
}
