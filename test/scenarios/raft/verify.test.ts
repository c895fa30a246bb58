import { type Scenario, simulate, verify } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { rules } from '../../../src/protocols/raft/rules.ts'
import { cases } from '../../cases.ts'
import { correctTwin } from '../correct-twin.ts'

async function loadScenario(name: string): Promise<Scenario> {
  const url = new URL(`../../../scenarios/raft/verify/${name}.ts`, import.meta.url)
  return ((await import(/* @vite-ignore */ url.href)) as { default: Scenario }).default
}

// The number of steps of a shortest counterexample; published for other models of R2 and R6: 8 and
// 10.
const bugs = [
  ['R2', 'counts-votes-of-older-terms', 'election safety', 7],
  ['R3', 'forgets-its-vote', 'election safety', 8],
  ['R6', 'match-index-from-last-request', 'leader completeness', 10],
  ['R13', 'counts-votes-as-a-list', 'election safety', 8],
] as const
const quick = 2

describe('small clusters of Raft', () => {
  it.each(bugs.slice(0, cases(bugs.length, quick)))(
    '%s %s violates %s after %i steps, and not without the bug',
    { tags: 'slow' },
    async (_, name, property, depth) => {
      const scenario = await loadScenario(name)
      const { verdict, violations } = verify(scenario)
      expect(verdict).toBe('shown')
      expect(violations).toMatchObject([{ property, depth, replays: true }])
      expect(verify(correctTwin(scenario, rules)).verdict).toBe('verified')
    },
  )

  it.each(bugs)('%s %s: some seed of the first 50 shows it, too', async (_, name) => {
    const scenario = await loadScenario(name)
    const seeds = Array.from({ length: 50 }, (_none, seed) => seed + 1)
    expect(seeds.some((seed) => simulate(scenario, { seed }).violations.length > 0)).toBe(true)
  })

  it.each([
    ['echoes-rounds-of-older-terms', 'confirmed rounds were sent', 11],
    ['votes-during-a-lease', 'no vote during a lease', 14],
  ] as const)(
    '%s violates %s after %i steps, and not without the bug',
    { tags: 'slow' },
    async (name, property, depth) => {
      const scenario = await loadScenario(name)
      expect(verify(scenario, { bounds: { depth } }).violations).toMatchObject([
        { property, depth, replays: true },
      ])
      expect(
        verify(correctTwin(scenario, rules), { bounds: { depth: depth + 2 } }).violations,
      ).toEqual([])
    },
  )

  it('without a bug breaks none of the properties of Figure 3 in two elections and one command', {
    tags: 'slow',
  }, async () => {
    const scenario = await loadScenario('three-servers-two-terms-two-commands')
    const timeouts = { n1: 1, n2: 1, client: 1 }
    expect(verify(scenario, { bounds: { timeouts } })).toMatchObject({
      verdict: 'verified',
      states: 29_730,
    })
  })
})
