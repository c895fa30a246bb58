import type { Scenario } from '../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../simulator/simulation/simulate.ts'
import type { Run } from '../simulator/simulation/simulation.ts'
import { Campaign } from './campaign.ts'
import { findGuidedFailure } from './guided/guided-search.ts'
import { parseSystematicNumber } from './run-name.ts'

/**
 * Repeats the guided run or the systematic runs that a seed label names, and returns the failing
 * run. Returns `null` if none fails, or for an ordinary seed.
 * @param vitals Progress counters shared with a watchdog thread.
 */
export function findSearchedFailure(
  scenario: Scenario,
  seed: string | number,
  vitals?: Int32Array,
): Run | null {
  const number = parseSystematicNumber(seed)
  const watched = vitals && { vitals }
  if (number === null) return findGuidedFailure(scenario, seed, watched)
  const campaign = new Campaign(scenario, (options) =>
    simulate(scenario, { ...options, ...watched }),
  )
  campaign.runSystematic(number, Infinity)
  return campaign.failures[0]?.runs[0] ?? null
}
