import { pluralize } from '../../simulator/kernel/number-format.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import type { Tally } from './batch.ts'

/** A campaign does not count a run as passed if it ended before it had done its work. */
export function leaveLateRunUndecided(run: Run): Run {
  return run.isLate && run.verdict === 'passed' ? { ...run, verdict: 'undecided' } : run
}

/** Counts the long runs of a test that has passed. */
export function formatLongRuns({ longRuns = 0, undecidedLong = 0 }: Tally): string {
  return `${pluralize(longRuns - undecidedLong, 'run')} with long lists of operations passed.`
}
