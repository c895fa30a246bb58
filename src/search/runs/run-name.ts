import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import { type SearchKind, searchKinds, searchTraits } from './run-kinds.ts'

export const { formatSeed: formatGuidedSeed, parseNumber: parseGuidedRunNumber } =
  searchTraits.guided
export const formatSystematicSeed = searchTraits.systematic.formatSeed

/** Parses the seed label or the displayed name of a search's run; `null` for an ordinary seed. */
export function parseRunName(seed: string | number): { kind: SearchKind; number: number } | null {
  for (const kind of searchKinds) {
    const number = searchTraits[kind].parseNumber(seed)
    if (number !== null) return { kind, number }
  }
  return null
}

/**
 * Names a run for display: `seed 17`, or `guided run 3` for the seed label `game 3`. The label
 * itself cannot change, because it seeds the run and is stored in saved failures.
 */
export function formatRunName(seed: string | number): string {
  const run = parseRunName(seed)
  if (run === null) return `seed ${seed}`
  // The label of a rough run may also name its series.
  return run.kind === 'rough' ? `${seed}` : searchTraits[run.kind].formatName(run.number)
}

/** Names a run at the start of a sentence: `Seed 17`, `Rough run 5` or `Seed dense 3`. */
export function formatRunSubject(seed: string | number): string {
  const name = formatRunName(seed)
  return /\brun\b/.test(name)
    ? name.replace(/^./, (letter) => letter.toUpperCase())
    : `Seed ${seed}`
}

/** Whether a seed label gives no plan by itself, so that its search must be repeated. */
export function namesSearch(seed: string | number): boolean {
  const kind = parseRunName(seed)?.kind
  return kind === 'guided' || kind === 'systematic' || kind === 'race'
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
    : formatRunName(plan.seed)
}
