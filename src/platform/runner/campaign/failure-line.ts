import type { Failure } from '../../../search/campaign/batch.ts'
import { formatRunName } from '../../../search/runs/run-name.ts'

/** Formats a failure as one line, for printing before the final report. */
export function formatFailureLine(scenario: string, { seed, property }: Failure): string {
  return `✗ ${scenario}, ${formatRunName(seed)}: '${property}' does not hold`
}
