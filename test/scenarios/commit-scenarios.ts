import { readdirSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { isScenario, type Scenario } from '../../src/simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../src/simulator/simulation/simulate.ts'
import { correctTwin } from './correct-twin.ts'

const seeds = 20

/**
 * Defines the tests for all scenarios of a commit protocol, including its planted bugs.
 * @param twinSeeds The number of seeds with which each bug's scenario must pass without the bug.
 */
export function describeScenarios(title: string, folder: URL, twinSeeds: number): void {
  const listScenarioNames = (subfolder: string) =>
    readdirSync(new URL(subfolder, folder))
      .filter((file) => file.endsWith('.ts'))
      .map((file) => `${subfolder}${file.slice(0, -'.ts'.length)}`)
  const loadScenario = async (name: string) => {
    const module = (await import(/* @vite-ignore */ new URL(`${name}.ts`, folder).href)) as {
      default: Scenario
    }
    return module.default
  }

  describe(`the scenarios of ${title}`, () => {
    it.each([...listScenarioNames(''), ...listScenarioNames('bugs/')])(
      '%s gives its expected results',
      { tags: 'slow' },
      async (name) => {
        const scenario = await loadScenario(name)
        expect(isScenario(scenario)).toBe(true)
        const runs = Array.from({ length: seeds }, (_, seed) =>
          simulate(scenario, { seed: seed + 1 }),
        )
        const expected = scenario.violates.map((property) => property.name)
        const unexpected = runs.flatMap(({ violations, plan }) =>
          violations
            .filter(({ property }) => !expected.includes(property))
            .map((item) => ({ seed: plan.seed, item })),
        )
        expect(unexpected).toEqual([])
        expect(runs.filter(({ verdict }) => verdict === 'undecided')).toEqual([])
        for (const property of expected)
          expect(
            runs.some(({ violations }) => violations.some((item) => item.property === property)),
          ).toBe(true)
        for (const { name: reached } of scenario.reaches)
          expect([
            reached,
            runs.some(({ properties }) =>
              properties.some((item) => item.name === reached && item.exercised > 0),
            ),
          ]).toEqual([reached, true])
      },
    )

    it.each(listScenarioNames('bugs/'))(
      '%s finds nothing in the correct protocol',
      async (name) => {
        const twin = correctTwin(await loadScenario(name))
        for (let seed = 1; seed <= twinSeeds; seed++)
          expect(simulate(twin, { seed }).violations).toEqual([])
      },
    )
  })
}
