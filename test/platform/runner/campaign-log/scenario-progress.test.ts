import { defineNode, ms, scenario, seconds, serviceFaults, simulate, sometimes } from 'lightcone'
import { expect, test } from 'vitest'
import { concatFindings } from '../../../../src/platform/runner/campaign/dispatcher.ts'
import { ScenarioLog } from '../../../../src/platform/runner/campaign-log/scenario-progress.ts'
import { fromJson, toJson } from '../../../../src/platform/runner/distributed/json-lines.ts'
import { Campaign } from '../../../../src/search/campaign/campaign.ts'
import type { SystematicLimits } from '../../../../src/search/systematic/systematic-search.ts'

const server = defineNode('server', {
  initial: () => ({}),
  on: { reserve: (_, __, ctx) => ctx.send(ctx.from, { type: 'reserved' }), release() {} },
})
const shop = defineNode('shop', {
  initial: () => ({ isDone: false }),
  boot(_, ctx) {
    ctx.send('server', { type: 'reserve' })
    ctx.after(ms(500), 'giveUp')
  },
  timeout: {
    giveUp({ isDone }, ctx) {
      if (!isDone) ctx.send('server', { type: 'release' })
    },
  },
  on: {
    reserved(state) {
      state.isDone = true
    },
  },
})
const saga = scenario({
  title: 'Saga',
  nodes: { shop: shop(), server: server() },
  faults: [serviceFaults()],
  until: seconds(4),
})
const header = { run: '', scenario: 'saga', code: 'a', engine: '1', strategy: 'adversary' }

function search(trialsMax: number, limits: SystematicLimits = {}) {
  const trials: unknown[][] = []
  const campaign = new Campaign(saga, (options) => {
    if (options.plan.faults.length > 0) trials.push([...options.plan.faults])
    return simulate(saga, options)
  })
  campaign.runSystematic(1, Infinity, { ...limits, isOutOfTime: () => trials.length === trialsMax })
  return { trials, batch: campaign.batch, searchPosition: campaign.searchPosition }
}

/** Runs generations of five trials each, whose work travels as it does through a queue. */
function runTurns(log: ScenarioLog, turnsMax = Infinity) {
  const turns = []
  while (turns.length < turnsMax) {
    const { systematic } = log.nextGeneration(1000)
    if (systematic === undefined) break
    const turn = search(5, fromJson(toJson(systematic))!)
    const seeds = concatFindings(saga, [])
    log.add({ seeds, systematic: { ...seeds, ...turn }, guided: null }, turn.batch, null)
    turns.push(turn)
  }
  return { trials: turns.flatMap(({ trials }) => trials), batch: turns.at(-1)!.batch }
}

const listSingles = ({ trials }: { trials: unknown[][] }) =>
  trials.filter((faults) => faults.length === 1)

test('the generations of a continuous run equal one search without a budget', () => {
  const whole = search(Infinity)
  const log = new ScenarioLog(header, [])
  const { trials, batch } = runTurns(log)
  expect(whole.batch.callCoverage!.pairs).toBeGreaterThan(5)
  expect(trials).toEqual(whole.trials)
  expect(batch.callCoverage).toEqual(whole.batch.callCoverage)
  expect(log.flush('')).not.toHaveProperty('faultQueue')
})

test('the next run begins with the untried faults, unless the code has changed', () => {
  const all = listSingles(search(Infinity))
  const log = new ScenarioLog(header, [])
  const tried = listSingles(runTurns(log, 2))
  const entries = [log.flush('')!]
  const runNext = (code: string) =>
    listSingles(runTurns(new ScenarioLog({ ...header, code }, entries)))
  expect(runNext('a')).toEqual([...all.slice(tried.length), ...tried])
  expect(runNext('b')).toEqual(all)
})

test('an unreached goal is logged as a failure only if all runs were decided', () => {
  const listFailures = (events: number) => {
    const reaches = [sometimes('two shops', shop, (shops) => shops.length > 1)]
    const subject = { ...saga, faults: [], events, reaches }
    const campaign = new Campaign(subject, (options) => simulate(subject, options))
    campaign.runSeeds([1, 2])
    const log = new ScenarioLog(header, [])
    log.addVerdict({ scenario: subject, batch: campaign.batch, complete: true })
    return log.flush('')?.failures.map(({ property }) => property) ?? []
  }
  expect(listFailures(1000)).toEqual(['some seed reaches two shops'])
  expect(listFailures(3)).toEqual([])
})
