import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { findGuidedFailure } from '../guided/guided-search.ts'
import { parseRunName } from '../runs/run-name.ts'
import { Campaign } from './campaign.ts'

/**
 * Repeats the guided, systematic or race runs that a seed label names, and returns the failing
 * run. Returns `null` if none fails, or for an ordinary seed.
 */
export function findSearchedFailure(scenario: Scenario, seed: string | number): Run | null {
  const name = parseRunName(seed)
  if (name?.kind !== 'systematic' && name?.kind !== 'race') return findGuidedFailure(scenario, seed)
  const campaign = new Campaign(scenario, (options) => simulate(scenario, options))
  if (name.kind === 'race') campaign.repeatRaceSearch(name.number)
  else campaign.runSystematic(name.number, Infinity)
  return campaign.failures[0]?.runs[0] ?? null
}
