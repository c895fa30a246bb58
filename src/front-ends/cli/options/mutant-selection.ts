import type { Mutant } from '../../../platform/runner/mutation/instrumentation.ts'
import { createMutantLocator } from '../../../platform/runner/mutation/mutant-locations.ts'
import { sortBy } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { hashText } from '../../../simulator/kernel/text-hash.ts'

/** Selects the mutants to run. */
interface MutantSelection {
  /** Files or lines, such as `lock.ts` or `raft/election.ts:12`; `null` for all. */
  readonly locations: readonly string[] | null
  /** Maximum number of mutants. */
  readonly count: number
}

/** @throws UsageError if `--sample` is not a positive integer. */
export function parseSelection({
  only,
  sample,
}: {
  readonly only?: string
  readonly sample?: string
}): MutantSelection {
  if (sample !== undefined && !/^[1-9]\d*$/.test(sample))
    throw new UsageError(`Expected --sample to be a number of mutants, 1 or more, got '${sample}'.`)
  return {
    locations: only?.replaceAll('\\', '/').split(',') ?? null,
    count: sample === undefined ? Infinity : Number(sample),
  }
}

/**
 * Returns the selected mutant IDs in ascending order. Sampling hashes a mutant's file and text but
 * not its line, so edits elsewhere do not change the sample.
 * @throws UsageError if the locations contain no mutants.
 */
export function selectMutants(
  mutantIds: readonly number[],
  mutants: readonly Mutant[],
  { locations: requested, count }: MutantSelection,
): readonly number[] {
  if (requested === null && count >= mutantIds.length) return mutantIds
  const locate = createMutantLocator()
  const all = mutantIds.map((number) => ({
    number,
    location: locate(mutants[number - 1]!),
  }))
  const matching =
    requested === null ? all : all.filter(({ location }) => matchesLocation(requested, location))
  if (matching.length === 0)
    throw new UsageError(
      `Expected --only to name files or lines of the protocol, such as ${all[0]?.location ?? 'lock.ts:12'}, got '${requested}'.`,
    )
  const getSampleRank = ({ number, location }: (typeof matching)[number]) => {
    const { original, changed } = mutants[number - 1]!
    return hashText(`${location.replace(/:\d+$/, '')} ${original} ${changed}`)
  }
  return sortBy(matching, getSampleRank)
    .slice(0, count)
    .map(({ number }) => number)
    .sort((a, b) => a - b)
}

/**
 * Returns true if a location matches a requested file or line. Requests may omit leading folders.
 */
function matchesLocation(requested: readonly string[], location: string): boolean {
  const file = location.replace(/:\d+$/, '')
  return requested.some((item) =>
    [location, file].some((candidate) => candidate === item || candidate.endsWith(`/${item}`)),
  )
}
