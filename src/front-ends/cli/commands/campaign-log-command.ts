import { defaultLogPath, readCampaignLog } from '../../../platform/runner/campaign-log/log-file.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { formatLogSummary, summarizeLog } from '../output/campaign-log-summary.ts'
import { console, writeJsonLine } from '../output/console.ts'
import { writeLogReport } from '../pages/campaign-log-page.ts'
import { requireWritableReport } from '../pages/html-report.ts'
import { parseDurationMs } from './run/run-options.ts'

interface LedgerCommandOptions {
  /** How far back runs count as recent, such as `24h`. */
  readonly since: string
  readonly report?: string
  readonly json?: true
}

/**
 * `lightcone ledger`: summarizes the campaign log (the "ledger"), in which `run --for` records its
 * results.
 */
export async function ledgerCommand(
  path: string | undefined,
  options: LedgerCommandOptions,
): Promise<ExitCode> {
  const since = Date.now() - parseDurationMs(options.since, '--since')
  requireWritableReport(options.report)
  const entries = await readCampaignLog(path ?? defaultLogPath(), console.error)
  const summaries = summarizeLog(entries, since)
  const text = formatLogSummary(summaries, since)
  if (options.json) for (const summary of summaries) writeJsonLine({ type: 'ledger', ...summary })
  else console.log(text)
  if (options.report !== undefined) console.error(writeLogReport(options.report, entries, text))
  return exitCodes.ok
}
