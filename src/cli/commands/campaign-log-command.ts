import { readLedger, usualLedger } from '../../runner/campaign-log/log-file.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { newsOf, newsText } from '../output/campaign-log-summary.ts'
import { console } from '../output/console.ts'
import { requirePageName, writeLedgerPage } from '../pages/campaign-log-page.ts'
import { parseSpan } from './run/run-options.ts'

export interface LedgerCommandOptions {
  readonly since: string
  readonly report?: string
  readonly json?: true
}

/** `lightcone ledger`: what was tried and what is new, without running anything. */
export async function ledgerCommand(
  path: string | undefined,
  options: LedgerCommandOptions,
): Promise<ExitCode> {
  const since = Date.now() - parseSpan(options.since, '--since')
  if (options.report !== undefined) requirePageName(options.report)
  const entries = await readLedger(path ?? usualLedger(), console.error)
  const news = newsOf(entries, since)
  const text = newsText(news, since)
  if (options.json) for (const one of news) console.log(JSON.stringify({ type: 'ledger', ...one }))
  else console.log(text)
  if (options.report !== undefined) console.error(writeLedgerPage(options.report, entries, text))
  return exitCodes.ok
}
