import type { Scenario } from '../../../src/simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import type { Run } from '../../../src/simulator/simulation/simulation.ts'

/** The results that must be identical on every platform, above all the trace hash. */
export type Outcome = Pick<Run, 'hash' | 'verdict' | 'events' | 'endedAt' | 'stats'> & {
  violated: string[]
}

/** The outcome of each seed, payloads and final states included in the hash. */
export function computeOutcomes(scenario: Scenario, seeds: readonly number[]): Outcome[] {
  return seeds.map((seed) => {
    const { hash, verdict, events, endedAt, stats, violations } = simulate(scenario, {
      seed,
      deepHash: true,
    })
    return {
      hash,
      verdict,
      events,
      endedAt,
      stats,
      violated: violations.map(({ property }) => property),
    }
  })
}
