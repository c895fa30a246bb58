import type { Tally } from '../../explore/batch.ts'
import { pluralize } from '../../simulator/kernel/number-format.ts'

/** Counts the long runs of a test that has passed. */
export function formatLongRuns({ longRuns = 0, undecidedLong = 0 }: Tally): string {
  return `${pluralize(longRuns - undecidedLong, 'run')} with long lists of operations passed.`
}
