import { type Scenario, simulate, verify } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { cases } from '../../cases.ts'
import { correctTwin } from '../correct-twin.ts'

async function loadScenario(name: string): Promise<Scenario> {
  const url = new URL(`../../../scenarios/paxos/verify/${name}.ts`, import.meta.url)
  return ((await import(/* @vite-ignore */ url.href)) as { default: Scenario }).default
}

// The number of steps of a shortest counterexample.
const bugs = [
  ['P2', 'majority-off-by-one', 10],
  ['P3', 'ignores-accepted-values', 14],
  ['P4', 'accepts-below-its-promise', 14],
  ['P5', 'shares-ballots', 14],
  ['P5', 'reuses-ballots', 16],
  ['P1', 'forgets-its-promise', 16],
  ['P3', 'takes-the-first-accepted-value', 22],
] as const
const quick = 4

describe('Paxos of three acceptors', () => {
  it('chooses one value of two proposers in all 18,276 states (up to acceptor symmetry)', {
    tags: 'slow',
  }, async () => {
    const all = await loadScenario('two-proposers-three-acceptors')
    expect(verify(all)).toMatchObject({ verdict: 'verified', states: 18_276, depth: 19 })
    // The same, where messages that change nothing are delivered, too.
    expect(verify(all, { reductions: { idle: false } })).toMatchObject({
      verdict: 'verified',
      states: 24_582,
      depth: 22,
    })
  })

  it.each(bugs.slice(0, cases(bugs.length, quick)))(
    '%s %s: two values are chosen after %i steps',
    { tags: 'slow' },
    async (_, name, depth) => {
      const { verdict, violations } = verify(await loadScenario(name))
      expect(verdict).toBe('shown')
      expect(violations).toMatchObject([{ property: 'one value is chosen', depth, replays: true }])
    },
  )

  it.each(bugs)('%s %s: some seed of the first 50 shows it, too', async (_, name) => {
    const scenario = await loadScenario(name)
    const seeds = Array.from({ length: 50 }, (_none, seed) => seed + 1)
    expect(seeds.some((seed) => simulate(scenario, { seed }).violations.length > 0)).toBe(true)
  })
})

describe('Multi-Paxos, without a clock', () => {
  it('keeps its invariants with two leaders and two commands', { tags: 'slow' }, async () => {
    expect(verify(await loadScenario('two-leaders-of-a-log'))).toMatchObject({
      verdict: 'verified',
      states: 73_090,
    })
  })

  it('P6 is found after 21 steps, and not without the bug', { tags: 'slow' }, async () => {
    const scenario = await loadScenario('leader-learns-from-a-late-catch-up')
    const property = 'a leader learns only its own proposals'
    expect(verify(scenario).violations).toMatchObject([{ property, depth: 21, replays: true }])
    expect(verify(correctTwin(scenario)).verdict).toBe('verified')
  })
})
