import { describe, expect, it } from 'vitest'
import { CoverageCollector } from '../../../src/search/coverage/coverage-collector.ts'
import { hashText } from '../../../src/simulator/kernel/text-hash.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import { fullScenario } from './scenarios.ts'

function runWithCoverage(seed: number) {
  const situations = new CoverageCollector()
  const run = simulate(fullScenario, { seed, watch: situations.watch(fullScenario) })
  return { run, ...situations.toRunCoverage(seed, run) }
}

describe('the abstract states of a run', () => {
  it('are collected without affecting the run', () => {
    expect(runWithCoverage(1).run.hash).toBe(simulate(fullScenario, { seed: 1 }).hash)
  })

  it('are the same for one seed, and differ between seeds', () => {
    const { situations } = runWithCoverage(3)
    expect(runWithCoverage(3)).toMatchObject({ situations })
    const known = new Set(situations)
    expect(runWithCoverage(4).situations.some((state) => !known.has(state))).toBe(true)
  })

  it('are each listed once', () => {
    const { situations } = runWithCoverage(5)
    expect(situations.length).toBeGreaterThan(50)
    expect(new Set(situations).size).toBe(situations.length)
  })

  it("follow the scenario's abstract function if it has one", () => {
    const collector = new CoverageCollector()
    const isLeader = (state: unknown) =>
      (state as { role: { type: string } }).role.type === 'leader'
    const abstract = ({ n1, n2, n3 }: Record<string, unknown>) =>
      [n1, n2, n3].some(isLeader) ? 'led' : 'leaderless'
    const run = simulate(fullScenario, {
      seed: 1,
      watch: collector.watch({ ...fullScenario, abstract }),
    })
    const { notes } = run.stats
    const { situations: reached } = collector.toRunCoverage(1, run)
    expect(reached).toEqual(['leaderless', 'led', ...Object.keys(notes)].map(hashText))
  })

  it('are bounded, so that later seeds find fewer new ones', { tags: 'slow' }, () => {
    const known = new Set<number>()
    const fresh = Array.from({ length: 120 }, (_, seed) => {
      const before = known.size
      for (const state of runWithCoverage(seed).situations) known.add(state)
      return known.size - before
    })
    const sum = (counts: number[]) => counts.reduce((total, count) => total + count, 0)
    expect(sum(fresh.slice(-20)) * 3).toBeLessThan(sum(fresh.slice(0, 20)))
  })
})
