import type { Tally } from '../../explore/batch.ts'
import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import { pluralize } from '../../simulator/kernel/number-format.ts'

export const skippedCleanupNote: Diagnostic = {
  code: 'not-explored',
  subject: 'skipped-cleanup',
  message:
    'the remaining long runs were skipped, because one reached a limit before its body had cleaned up, and left state outside the body. Raise until or events.',
}

/** Counts the long runs of a test that has passed. */
export function formatLongRuns({ longRuns = 0, undecidedLong = 0 }: Tally): string {
  return `${pluralize(longRuns - undecidedLong, 'run')} with long lists of operations passed.`
}
