import { expect, it } from 'vitest'
import { multiPaxosBugs, paxosBugs, type Scenario, simulate } from '../../../src/lightcone.ts'
import { cases } from '../../cases.ts'
import { correctTwin } from '../../scenarios/correct-twin.ts'

const scenarios = await Promise.all(
  Object.entries({ ...paxosBugs, ...multiPaxosBugs }).map(async ([name, { violates }]) => {
    const module: { default: Scenario } = await import(`../../../scenarios/paxos/bugs/${name}.ts`)
    return [name, violates, module.default] as const
  }),
)

it.each(scenarios)(
  '%s is found within 60 seeds as a violation of %s',
  (_name, violates, scenario) => {
    for (let seed = 1; seed <= 60; seed++) {
      const { violations } = simulate(scenario, { seed })
      if (violations.some(({ property }) => property === violates)) return
    }
    expect.unreachable('no seed shows it')
  },
)

it.each(scenarios)(
  'the correct twin of %s is clean',
  { tags: 'slow' },
  (_name, _violates, scenario) => {
    for (const { options, definition } of Object.values(scenario.nodes))
      if (!definition.client) expect(options).toMatchObject({ bug: _name })
    const twin = correctTwin(scenario)
    for (let seed = 1; seed <= cases(100); seed++)
      expect(simulate(twin, { seed }).violations).toEqual([])
  },
)
