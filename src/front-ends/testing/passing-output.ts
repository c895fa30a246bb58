import { CredentialFilter } from '../../platform/credentials/credential-filter.ts'
import { formatRunOutput, runQuietly } from '../../platform/runner/campaign/quiet-runs.ts'

/**
 * Runs a test, whose handlers may print in each of its runs. If it passes, prints the lines of the
 * first run that has any. A failure has its own in its report.
 */
export function withOutputOfOneRun<Result>(
  test: () => Result,
  hasPassed: (result: Result) => boolean = () => true,
): Result {
  const { result, printingRun } = runQuietly(test)
  if (printingRun === null || !hasPassed(result)) return result
  const { scenario, plan } = printingRun
  const filter = new CredentialFilter(scenario)
  const lines = filter.collect(() => formatRunOutput(scenario, plan))
  if (lines.length > 0) console.log(filter.hide(lines).join('\n'))
  return result
}
