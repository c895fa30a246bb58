import { existsSync } from 'node:fs'
import { unmeasured } from '../../../explore/batch.ts'
import {
  Campaign,
  type CampaignOptions,
  type Harvest,
  type ScenarioOutcome,
} from '../../../runner/campaign/campaign.ts'
import { Dispatcher } from '../../../runner/campaign/dispatcher.ts'
import { saveIfNew } from '../../../runner/campaign/saved-failures.ts'
import { harvested, type Turn } from '../../../runner/campaign/scenario-runner.ts'
import { appendEntries, groupedBy, readLedger, usualLedger } from '../../../runner/campaign-log/log-file.ts'
import { Account, firstTurn } from '../../../runner/campaign-log/scenario-progress.ts'
import { codeVersionOf } from '../../../runner/distributed/code-version.ts'
import { failureLine } from '../../../runner/distributed/failure-line.ts'
import { newsOf, newsText } from '../../output/campaign-log-summary.ts'
import { requirePageName, writeLedgerPage } from '../../pages/campaign-log-page.ts'
import type { RunMode } from './run-mode.ts'
import { parseSpan } from './run-options.ts'

/** Coverage is taken of one in so many seeds, as watching slows a run. */
const watchEvery = 10
/** Of how many seeds of a scenario it is kept what they measured: a night's would not fit into memory. */
const mostMeasured = 10_000
const minute = 60_000
const day = 24 * 60 * minute

/** `run --for`: the scenarios take turns with seeds that the ledger does not have, until the time is over. */
export const runContinuously: RunMode = async ({ scenarios, options, session, settings }, workers) => {
  const time = parseSpan(options.for!, '--for')
  if (options.report !== undefined) requirePageName(options.report)
  const path = options.ledger ?? usualLedger()
  const entries = existsSync(path) ? await readLedger(path, (text) => session.note(text)) : []
  appendEntries(path, [])
  const { engine, scenarios: codes } = await codeVersionOf(scenarios.map(({ file }) => file))
  session.hearTermination()
  await session.begin(scenarios)

  const begun = Date.now()
  const timeUp = new AbortController()
  const signal = AbortSignal.any([settings.signal, timeUp.signal])
  const writeEvery = Math.min(5 * minute, Math.max(1_000, time / 100))
  let writeAt = begun
  const dispatcher = new Dispatcher(workers)
  const campaignOptions: CampaignOptions = {
    ...{ ...settings, signal, watchEvery, progress: session.progress({ time }) },
    // Now, as the machine may not live to the end of the night.
    onFailure(failure, loaded) {
      writeAt = begun
      if (settings.onFailure) settings.onFailure(failure, loaded)
      else session.note(failureLine(loaded.file.name, failure))
      const saved =
        options.corpus === false ? [] : saveIfNew(loaded, failure, session.replayed, options.corpus)
      if (saved.length > 0) session.note(saved.join('\n').trim())
    },
  }
  const { strategy, until } = settings
  const common = {
    run: new Date(begun).toISOString(),
    engine,
    strategy,
    ...(until !== undefined && { until }),
  }
  const before = groupedBy(entries, ({ scenario }) => scenario)
  const accounts = new Map(
    codes.map(({ name, code }, index) => [
      new Campaign(scenarios[index]!, dispatcher, campaignOptions),
      new Account({ scenario: name, code, ...common }, before.get(name) ?? []),
    ]),
  )
  const write = () => {
    const at = new Date().toISOString()
    const more = [...accounts.values()].flatMap((account) => account.close(at) ?? [])
    appendEntries(path, more)
    entries.push(...more)
    writeAt = Date.now() + writeEvery
  }
  async function* outcomes(): AsyncGenerator<ScenarioOutcome> {
    for await (const { campaign, harvest } of harvested(turnsOf(accounts), dispatcher, signal)) {
      const batch = campaign.add(campaign.seeds < mostMeasured ? harvest : withoutMeasures(harvest))
      accounts.get(campaign)!.add(harvest.seeds, batch, campaign.trouble)
      if (Date.now() >= writeAt && !signal.aborted) write()
    }
    for (const [campaign, account] of accounts) {
      const outcome = await campaign.outcome(firstTurn)
      account.addVerdict(outcome)
      yield outcome
    }
    write()
  }
  // Not one timer, which could last 24 days at most.
  const clock = setInterval(() => Date.now() - begun >= time && timeUp.abort(), 100)
  const code = await session
    .conclude(outcomes(), { ...settings, scenarios: scenarios.length, seeds: null })
    .finally(() => clearInterval(clock))

  const since = Math.min(begun, Date.now() - day)
  const news = newsOf(entries, since)
  const text = newsText(news, since)
  for (const one of news) session.data({ type: 'ledger', ...one })
  session.say(`\n${text}`)
  if (options.report !== undefined) session.say(writeLedgerPage(options.report, entries, text))
  return code
}

/** Round after round, of the scenarios that can go on; first those that have had fewest seeds. */
function* turnsOf(accounts: ReadonlyMap<Campaign, Account>): Generator<Turn> {
  const order = [...accounts].sort(([, a], [, b]) => a.nextSeed - b.nextSeed)
  while (order.some(([campaign]) => !campaign.isOver))
    for (const [campaign, account] of order)
      if (!campaign.isOver) yield { campaign, generation: account.nextGeneration() }
}

function withoutMeasures({ seeds, games }: Harvest): Harvest {
  return { seeds: { ...seeds, batch: unmeasured(seeds.batch) }, games }
}
