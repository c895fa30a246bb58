import { expect, it } from 'vitest'
import weight from '../../scenarios/quorums/a-heavy-server-is-missed.ts'
import answered from '../../scenarios/quorums/bugs/majority-of-those-that-answered.ts'
import sizes from '../../scenarios/quorums/bugs/sizes-add-up-to-all.ts'
import answeredSmall from '../../scenarios/quorums/verify/majority-of-those-that-answered.ts'
import both from '../../scenarios/quorums/verify/one-promises-and-both-accept.ts'
import sizesSmall from '../../scenarios/quorums/verify/sizes-add-up-to-all.ts'
import { quorumBugs } from '../../src/entries/quorums.ts'
import { type Scenario, simulate, verify } from '../../src/lightcone.ts'
import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('quorums', {
  'a-grid-of-four-acceptors': 10,
  'a-log-on-a-grid-under-chaos': 5,
  'four-of-nine-in-three-zones': 5,
  'two-of-five-write-until-their-leader-dies': 5,
  'zones-elect-under-chaos': 10,
})

const seeds = Array.from({ length: 30 }, (_, seed) => seed + 1)

it(weight.title, () => {
  for (const seed of seeds.slice(0, 5))
    expect(simulate(weight, { seed }).violations.map(({ property }) => property)).toEqual([
      'everyone decides',
    ])
})

const scenarios: Readonly<Record<keyof typeof quorumBugs, readonly [Scenario, Scenario]>> = {
  'sizes-add-up-to-all': [sizes, sizesSmall],
  'majority-of-those-that-answered': [answered, answeredSmall],
}

it.each(Object.entries(scenarios))(
  '%s lets two values be chosen',
  { tags: 'slow' },
  (name, [scenario, small]) => {
    const { violates } = quorumBugs[name as keyof typeof quorumBugs]
    const found = seeds.flatMap((seed) => simulate(scenario, { seed }).violations)
    expect(found.map(({ property }) => property)).toContain(violates)
    expect(verify(small)).toMatchObject({ verdict: 'shown', violations: [{ replays: true }] })
    expect(seeds.some((seed) => simulate(small, { seed }).violations.length > 0)).toBe(true)
  },
)

it(both.title, () => {
  expect(verify(both).verdict).toBe('verified')
})
