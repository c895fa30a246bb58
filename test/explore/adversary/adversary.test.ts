import { at, chaos, crashes, ms, pause, simulate } from 'lightcone'
import { expect, it } from 'vitest'
import { Adversary } from '../../../src/explore/adversary/adversary.ts'
import {
  countAffordableGuidedRuns,
  GuidedRunScheduler,
} from '../../../src/explore/adversary/guided-run-budget.ts'
import { plainRaft } from './scenarios.ts'

const explicitFault = at(ms(300), pause('n1', { lasts: ms(50) }))

/** Returns the first guided run that finds a violation. */
function findFirstFailure(adversary: Adversary, runsMax: number) {
  for (let number = 1; number <= runsMax; number++) {
    const { failingRun } = adversary.run(number)
    if (failingRun !== null) return { number, failingRun }
  }
  throw new Error(`Expected one of ${runsMax} guided runs to find a violation, got none.`)
}

it('finds a bug that many seeds miss, and returns an ordinary plan', () => {
  const testScenario = plainRaft('compares-length-before-term')
  for (let seed = 1; seed <= 100; seed++)
    expect(simulate(testScenario, { seed }).violations).toEqual([])
  const adversary = new Adversary(testScenario)
  const { number, failingRun } = findFirstFailure(adversary, 400)
  const { plan, violations } = failingRun
  expect(simulate(testScenario, { plan: JSON.parse(JSON.stringify(plan)) }).violations).toEqual(
    violations,
  )
  expect(new Adversary(testScenario).run(number).failingRun?.hash).toBe(failingRun.hash)
})

it('finds no violation in a correct system', () => {
  const adversary = new Adversary(plainRaft())
  for (let number = 1; number <= 100; number++) expect(adversary.run(number).failingRun).toBeNull()
})

it('injects only faults that the scenario can generate, and keeps its explicit ones', () => {
  const faults = [
    explicitFault,
    crashes({ every: ms(500), downFor: [ms(1), ms(100)], nodes: ['n1', 'n2'] }),
  ]
  const { plan } = findFirstFailure(
    new Adversary(plainRaft('forgets-its-vote', faults)),
    4_000,
  ).failingRun
  expect(plan.faults).toContain(explicitFault)
  const others = plan.faults.filter((fault) => fault !== explicitFault)
  expect(others.length).toBeGreaterThan(0)
  for (const { fault } of others)
    expect(fault).toMatchObject({ type: 'crash', node: expect.stringMatching(/n[12]/) })
  expect(plan.pins).toBeUndefined()
})

it('spends a fraction of the cost of the ordinary runs', () => {
  const testScenario = plainRaft()
  const scheduler = new GuidedRunScheduler(testScenario)
  for (let seed = 1; seed <= 20; seed++) scheduler.recordRun(simulate(testScenario, { seed }))
  expect(scheduler.runWithinBudget()).toBeNull()
  expect(scheduler.events).toBeGreaterThan(0)
  const events = 20 * simulate(testScenario, { seed: 1 }).events
  expect(scheduler.events).toBeLessThan(events / 4)
})

it('does not run without fault generators, or if a violation is expected', () => {
  const testScenario = plainRaft(undefined, [chaos()])
  const seeds = { seeds: 100, events: 100_000, games: 0, eventsOfGames: 0 }
  expect(countAffordableGuidedRuns(testScenario, seeds)).toBeGreaterThan(0)
  expect(countAffordableGuidedRuns(plainRaft(undefined, [explicitFault]), seeds)).toBe(0)
  expect(
    countAffordableGuidedRuns({ ...testScenario, violates: testScenario.holds.slice(0, 1) }, seeds),
  ).toBe(0)
})
