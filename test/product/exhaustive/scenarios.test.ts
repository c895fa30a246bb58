import { resolve } from 'node:path'
import { describe, expect, it } from 'vitest'
import { type Scenario, simulate } from '../../../src/engine.ts'
import { scenarioPaths } from '../../scenarios/scenario-paths.ts'

/** Returns the entries of `violates` and `reaches` that none of the given seeds shows. */
function findUnseen(scenario: Scenario, first: number, seeds: number): Set<string> {
  const missing = new Set([...scenario.violates, ...scenario.reaches].map(({ name }) => name))
  const measured = new Map<string, number[]>()
  for (let seed = first; missing.size > 0 && seed < first + seeds; seed++)
    for (const { name, type, violated, exercised, measured: one } of simulate(scenario, { seed })
      .properties) {
      if (type === 'sometimes' ? exercised > 0 : violated) missing.delete(name)
      if (one) measured.set(name, [...(measured.get(name) ?? []), one.value])
    }
  // Distributions are checked across all seeds.
  for (const { name, judge } of scenario.violates)
    if (judge?.(measured.get(name) ?? [], '').answer === 'violated') missing.delete(name)
  return missing
}

// Scenarios are easily tuned to the default seeds. An outcome that 10 % of seeds show is rarely
// missed by 30 others.
describe('a scenario shows its expected outcomes within 30 seeds from seed 5000', () => {
  it.each(scenarioPaths)('%s', async (path) => {
    const { default: scenario } = (await import(resolve(path))) as { default: Scenario }
    expect(findUnseen(scenario, 5_000, 30)).toEqual(new Set())
  })
})
