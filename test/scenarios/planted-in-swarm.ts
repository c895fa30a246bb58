import { type Scenario, withParameters } from 'lightcone'
import { searchForViolation } from '../../bench/bugs/hunt.ts'

/**
 * The first property to fail in each of three ranges of 800 seeds, with guided runs, once a bug is
 * planted.
 */
export function findPlantedBug(swarm: Scenario, bug: string): (string | undefined)[] {
  const planted = withParameters(swarm, { bug })
  return [1, 10_001, 20_001].map(
    (first) =>
      searchForViolation(planted, 'adversary', { first, seeds: 800, stop: () => false }).found
        ?.violation.property,
  )
}
