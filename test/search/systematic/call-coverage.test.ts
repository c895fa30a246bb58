import {
  defineNode,
  defineProgram,
  ms,
  scenario,
  seconds,
  serviceFaults,
  simulate,
} from 'lightcone'
import { expect, test } from 'vitest'
import { mergeBatches } from '../../../src/search/campaign/batch.ts'
import { formatPass } from '../../../src/search/campaign/pass-summary.ts'
import {
  addCallCoverage,
  type CallCoverage,
  mergeShardCoverage,
} from '../../../src/search/systematic/call-coverage.ts'
import {
  type SystematicLimits,
  SystematicSearch,
} from '../../../src/search/systematic/systematic-search.ts'
import { TrialBudget } from '../../../src/search/systematic/trial-budget.ts'
import { tiers } from '../../../src/search/systematic/trial-queue.ts'

type Message = { type: 'GET' } | { type: 'SET' } | { type: 'ok' }

const store = defineNode<object, Message>('store', {
  initial: () => ({}),
  on: {
    GET: (_state, _message, ctx) => ctx.reply({ type: 'ok' }),
    SET: (_state, _message, ctx) => ctx.reply({ type: 'ok' }),
  },
})

function createService(
  type: 'GET' | 'SET',
  count: number,
  faults = serviceFaults({ kinds: ['drop'] }),
) {
  const caller = defineProgram<object, Message>('caller', {
    initial: () => ({}),
    *run(_state, ctx) {
      for (let index = 0; index < count; index++) yield* ctx.call('store', { type }, ms(100))
    },
  })
  const nodes = { caller: caller(), store: store() }
  return scenario({ title: 'service', nodes, faults: [faults], until: seconds(600) })
}

function cover(
  service: ReturnType<typeof createService>,
  seeds: number,
  limits: SystematicLimits = {},
): CallCoverage {
  const search = new SystematicSearch(service, 1)
  Array.from(search.run(seeds, (plan) => simulate(service, { plan, recordCalls: true }), limits))
  return search.coverage
}

const summarize = (callCoverage) => formatPass({ ...mergeBatches(), callCoverage })

test('the summary counts the faults that repeated calls do not get', () => {
  const coverage = cover(createService('GET', 10), 10)
  expect(coverage).toMatchObject({
    possibleFaults: 20,
    singleFaults: 8,
    omittedFaults: 12,
    omittedRepeats: 6,
  })
  expect(summarize(coverage)).toMatch(
    /^Passed: 0 seeds; 8 faults .*\nNot tried: 12 faults at repeated calls/,
  )
  expect(addCallCoverage(coverage, coverage)).toMatchObject({
    possibleFaults: 40,
    omittedFaults: 24,
  })
})

test('it tells them from those that the budget left out, and from inconclusive ones', () => {
  const service = { ...createService('GET', 10), events: 15 }
  const coverage = cover(service, 10, { isOutOfTime: () => true })
  expect(summarize(coverage)).toMatch(
    /\nNot checked: 1 fault that had no effect or no verdict.\nNot tried: \d+ faults at repeated calls; 7 faults.* \(raise seeds\)/,
  )
})

test('every budget and number of shards accounts for the same total', () => {
  const service = createService('SET', 12, serviceFaults())
  const shards = [1, 2, 3].map((index) => cover(service, 1, { shard: { index, count: 3 } }))
  const [small, whole] = [cover(service, 1), cover(service, Infinity)]
  expect(small.skipped.singleFaults).toBeGreaterThan(0)
  expect(whole.skipped.singleFaults).toBe(0)
  for (const coverage of [small, whole, mergeShardCoverage(shards)]) {
    const { singleFaults, inconclusiveFaults = 0, skipped, omittedFaults = 0 } = coverage
    expect(coverage.possibleFaults).toBe(whole.possibleFaults)
    expect(singleFaults + inconclusiveFaults + skipped.singleFaults + omittedFaults).toBe(
      whole.possibleFaults,
    )
  }
})

test('a trial that leaves the queue without a run breaks the sum', () => {
  const service = createService('GET', 1)
  const search = new SystematicSearch(service, 1)
  const runs = search.run(1, (plan) => {
    if (plan.faults.length > 0) throw new Error('not run')
    return simulate(service, { plan, recordCalls: true })
  })
  expect(() => [...runs]).toThrow('not run')
  expect(() => search.coverage).toThrow('either tried or counted')
})

test('a later tier of trials displaces no others, and adds less than a fifth to a pass', () => {
  const budget = new TrialBudget(101, 1, 100)
  const listAllowed = () => tiers.filter((tier) => budget.allowsTrial(tier))
  budget.charge(100, 'main')
  budget.charge(25, 'supplements')
  budget.charge(25, 'tears')
  // Their number is that of the distinct requests with a body.
  budget.charge(50, 'perSite')
  expect(listAllowed()).toEqual(['main', 'perSite', 'supplements', 'tears'])
  budget.charge(14, 'tears')
  expect(listAllowed()).toEqual(['main', 'perSite', 'supplements'])
  budget.charge(14, 'supplements')
  expect(listAllowed()).toEqual(['main', 'perSite'])
})
