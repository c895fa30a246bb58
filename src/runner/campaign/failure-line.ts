import type { Failure } from '../../explore/batch.ts'
import { formatRunName } from '../../explore/run-name.ts'

/** Formats a failure as one line, for printing before the final report. */
export function formatFailureLine(scenario: string, { seed, property }: Failure): string {
  return `✗ ${scenario}, ${formatRunName(seed)}: '${property}' does not hold`
}
