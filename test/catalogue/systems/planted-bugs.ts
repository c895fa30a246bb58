import { expect, it } from 'vitest'
import { type Scenario, simulate } from '../../../src/engine.ts'
import type { PlantedBug } from '../../../src/protocols/problems/planted-bug.ts'
import { cases } from '../../cases.ts'
import { correctTwin } from '../../scenarios/correct-twin.ts'

/**
 * Tests that each planted bug is detected in the scenario named after it, and that the scenario
 * passes without the bug.
 */
export async function itFindsPlantedBugs(
  system: string,
  bugs: Readonly<Record<string, PlantedBug>>,
  rules?: object,
): Promise<void> {
  const scenarios = await Promise.all(
    Object.entries(bugs).map(async ([name, { violates }]) => {
      // Import by URL: the test runner caches glob patterns, and would miss new files.
      const url = new URL(`../../../scenarios/${system}/bugs/${name}.ts`, import.meta.url)
      const module: { default: Scenario } = await import(/* @vite-ignore */ url.href)
      return [name, violates, module.default] as const
    }),
  )
  it.each(scenarios)(
    '%s is found within 30 seeds as a violation of %s',
    (_name, violates, scenario) => {
      for (let seed = 1; seed <= 30; seed++)
        if (simulate(scenario, { seed }).violations.some(({ property }) => property === violates))
          return
      expect.unreachable('no seed shows it')
    },
  )
  it.each(scenarios)('the correct twin of %s is clean', (_name, _violates, scenario) => {
    const twin = correctTwin(scenario, rules)
    for (let seed = 1; seed <= cases(15); seed++)
      expect(simulate(twin, { seed }).violations).toEqual([])
  })
}
