import {
  always,
  cluster,
  crashes,
  defineNode,
  eventually,
  ms,
  pauses,
  scenario,
  seconds,
  simulate,
} from 'lightcone'
import { raft } from 'lightcone/raft'
import { expect, it } from 'vitest'
import cachingSwarm from '../../../scenarios/caching/swarm-test.ts'
import capacitySwarm from '../../../scenarios/capacity/swarm-test.ts'
import { GuidedSearch } from '../../../src/search/guided/guided-search.ts'
import { plainRaft } from './scenarios.ts'

/** Returns the first guided run that finds a violation. */
function findFirstFailure(search: GuidedSearch, runsMax: number) {
  for (let number = 1; number <= runsMax; number++) {
    const { failingRun } = search.run(number)
    if (failingRun !== null) return { number, failingRun }
  }
  throw new Error(`Expected one of ${runsMax} guided runs to find a violation, got none.`)
}

it('finds a bug that the first seeds miss, and returns an ordinary plan', { tags: 'slow' }, () => {
  const testScenario = plainRaft('compares-length-before-term')
  for (let seed = 1; seed <= 30; seed++)
    expect(simulate(testScenario, { seed }).violations).toEqual([])
  const search = new GuidedSearch(testScenario)
  const { number, failingRun } = findFirstFailure(search, 400)
  const { plan, violations } = failingRun
  expect(simulate(testScenario, { plan: JSON.parse(JSON.stringify(plan)) }).violations).toEqual(
    violations,
  )
  expect(new GuidedSearch(testScenario).run(number).failingRun?.hash).toBe(failingRun.hash)
})

it('finds no violation in a correct system', { tags: 'slow' }, () => {
  const search = new GuidedSearch(plainRaft())
  for (let number = 1; number <= 40; number++) expect(search.run(number).failingRun).toBeNull()
})

/** Counts its ticks since it last started, and measures the longest gap between two. */
const ticker = defineNode('ticker', {
  initial: () => ({ ticks: 0, last: 0, gapMax: 0, boots: 0 }),
  persistent: ['boots'],
  boot(state, ctx) {
    state.boots++
    state.last = ctx.now
    ctx.after(ms(10), 'tick')
  },
  timeout: {
    tick(state, ctx) {
      state.ticks++
      state.gapMax = Math.max(state.gapMax, ctx.now - state.last)
      state.last = ctx.now
      ctx.after(ms(10), 'tick')
    },
  },
})
const tickerParts = { title: 'Ticker', nodes: { n1: ticker() }, until: seconds(2) }
const rareCrashes = crashes({ every: seconds(1), downFor: [ms(1), ms(5)] })

it('injects pauses in a scenario that has no other faults', () => {
  const testScenario = scenario({
    ...tickerParts,
    faults: [pauses({ every: seconds(1), lastFor: [ms(50), ms(100)] })],
    holds: [always('ticks are regular', ticker, ([{ gapMax }]) => gapMax < ms(40))],
  })
  const { plan } = findFirstFailure(new GuidedSearch(testScenario), 20).failingRun
  expect(plan.faults.map(({ fault }) => fault.type)).toContain('pause')
})

it('runs to the end after healAt, and checks liveness there', () => {
  const testScenario = scenario({
    ...tickerParts,
    faults: [rareCrashes],
    healAt: seconds(1),
    holds: [eventually('it has restarted rarely', ticker, ([{ boots }]) => boots < 3)],
  })
  const { failingRun } = findFirstFailure(new GuidedSearch(testScenario), 40)
  expect(failingRun.endedAt).toBe(seconds(2))
  expect(failingRun.plan.until).toBeUndefined()
})

it('reports a liveness deadline that passes before the end', () => {
  const hasRestartedRarely = ([{ boots }]) => boots < 3
  const testScenario = scenario({
    ...tickerParts,
    faults: [rareCrashes],
    healAt: seconds(1),
    holds: [eventually('it has restarted rarely', ticker, hasRestartedRarely, { within: ms(105) })],
  })
  const { plan, violations } = findFirstFailure(new GuidedSearch(testScenario), 40).failingRun
  expect(simulate(testScenario, { plan }).violations).toEqual(violations)
})

it('does not check liveness if the faults never end', () => {
  const hasRunLong = ([{ ticks }]) => ticks >= 30
  const testScenario = scenario({
    ...tickerParts,
    faults: [rareCrashes],
    holds: [
      eventually('it runs for 300 ms', ticker, hasRunLong),
      eventually('it does so soon', ticker, hasRunLong, { within: seconds(1) }),
    ],
  })
  const search = new GuidedSearch(testScenario)
  for (let number = 1; number <= 60; number++) expect(search.run(number).failingRun).toBeNull()
})

it('lets rare crashes hit more nodes than the budget only in search of safety violations', () => {
  const oneHasNotRestarted = (states) => states.some(({ boots }) => boots <= 1)
  const build = (property) =>
    new GuidedSearch(
      scenario({
        ...tickerParts,
        nodes: cluster(3, ticker()),
        faults: [rareCrashes],
        healAt: seconds(1),
        holds: [property('a copy survives', ticker, oneHasNotRestarted)],
      }),
    )
  findFirstFailure(build(always), 40)
  const search = build(eventually)
  for (let number = 1; number <= 40; number++) expect(search.run(number).failingRun).toBeNull()
})

it('reports a violation that does not recur on replay', () => {
  let checks = 0
  const { nodes, faults } = plainRaft()
  const search = new GuidedSearch(
    scenario({
      title: 'A property with state of its own',
      nodes,
      faults,
      until: ms(100),
      holds: [always('only the first check fails', raft, () => checks++ > 0)],
    }),
  )
  expect(() => search.run(1)).toThrow(/violates 'only the first check fails', but passes/)
})

it("leaves out a strategy's faults in a variant that does not allow them", () => {
  const search = new GuidedSearch(scenario({ ...tickerParts, faults: [rareCrashes] }))
  search.rotation = {
    turns: [(drawer) => ({ nemeses: [{ ...drawer.drawOutages(true), kinds: ['split'] }] })],
  }
  expect(search.run(1).failingRun).toBeNull()
  expect(new GuidedSearch(capacitySwarm).run(81_002).failingRun).toBeNull()
})

it("does not overload a database by shortening a client's think time", { tags: 'slow' }, () => {
  expect(new GuidedSearch(cachingSwarm).run(81_256).failingRun).toBeNull()
})
