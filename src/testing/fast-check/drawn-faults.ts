import * as fc from 'fast-check'
import type { TimedFault } from '../../simulator/faults/fault.ts'
import { isRecovery } from '../../simulator/faults/recovery.ts'
import { planOf } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { largeSubsequences } from './lists.ts'

/**
 * An arbitrary of the timed faults that a scenario lists or draws from a seed, or a subset of them.
 * It shrinks by dropping faults. Recovery actions are never dropped, because a permanent failure
 * may exceed what the scenario tolerates. Parameters keep their current values: their candidate
 * values (`swarm`) are ignored here.
 */
export function drawnFaults(scenario: Scenario): fc.Arbitrary<readonly TimedFault[]> {
  return fc.nat({ max: 1_000_000 }).chain((seed) => {
    const { faults } = planOf({ ...scenario, swarm: {} }, seed)
    const injections = faults.filter(({ fault }) => !isRecovery(fault))
    return largeSubsequences(injections).map((selected) =>
      faults.filter((timed) => isRecovery(timed.fault) || selected.includes(timed)),
    )
  })
}

/**
 * Subsets of a scenario's enabled conditional faults, given as indexes into its `faults`. Those
 * that end other faults are always included.
 */
export function drawnConditions(
  { faults }: Scenario,
  enabled: readonly number[],
): fc.Arbitrary<number[]> {
  const isRequired = (index: number) => {
    const source = faults[index]!
    return 'when' in source && isRecovery(source.fault)
  }
  return largeSubsequences(enabled.filter((index) => !isRequired(index))).map((selected) =>
    enabled.filter((index) => isRequired(index) || selected.includes(index)),
  )
}
