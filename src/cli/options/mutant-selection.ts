import { UsageError } from '../../kernel/errors.ts'
import { hashText } from '../../kernel/text-hash.ts'
import type { Mutant } from '../../runner/mutation/instrumentation.ts'
import { MutantPlaces } from '../../runner/mutation/mutant-locations.ts'

/** Which mutants are tried. */
export interface Selection {
  /** Files or lines, such as `lock.ts` and `raft/election.ts:12`; all unless told. */
  readonly places: readonly string[] | null
  /** How many at most. */
  readonly count: number
}

/** @throws UsageError for a sample of none. */
export function parseSelection({
  only,
  sample,
}: {
  readonly only?: string
  readonly sample?: string
}): Selection {
  if (sample !== undefined && !/^[1-9]\d*$/.test(sample))
    throw new UsageError(`Expected --sample to be a number of mutants, 1 or more, got '${sample}'.`)
  return { places: only?.split(',') ?? null, count: sample === undefined ? Infinity : Number(sample) }
}

/**
 * The numbers of those that are asked for, in their order. A sample goes by what the mutants are and not by where: a change
 * elsewhere leaves it as it was.
 * @throws UsageError for places in which there are none.
 */
export function selected(
  numbers: readonly number[],
  mutants: readonly Mutant[],
  { places: asked, count }: Selection,
): readonly number[] {
  if (asked === null && count >= numbers.length) return numbers
  const places = new MutantPlaces()
  const all = numbers.map((number) => ({ number, place: places.of(mutants[number - 1]!) }))
  const wanted = asked === null ? all : all.filter(({ place }) => isIn(asked, place))
  if (wanted.length === 0)
    throw new UsageError(
      `Expected --only to name files or lines of the protocol, such as ${all[0]?.place ?? 'lock.ts:12'}, got '${asked}'.`,
    )
  const order = ({ number, place }: (typeof wanted)[number]) => {
    const { original, changed } = mutants[number - 1]!
    return hashText(`${place.replace(/:\d+$/, '')} ${original} ${changed}`)
  }
  return wanted
    .map((one) => ({ number: one.number, order: order(one) }))
    .sort((a, b) => a.order - b.order || a.number - b.number)
    .slice(0, count)
    .map(({ number }) => number)
    .sort((a, b) => a - b)
}

/** Whether a place is one of those asked for, each a file or a line of one, with as many of its folders as one likes. */
function isIn(asked: readonly string[], place: string): boolean {
  const file = place.replace(/:\d+$/, '')
  return asked.some((one) => [place, file].some((whole) => whole === one || whole.endsWith(`/${one}`)))
}
