import { groupBy } from '../data/collections.ts'
import type { TimedFault } from './fault.ts'
import {
  type FaultGenerator,
  type FaultOutlook as GeneratorContext,
  sortByTime,
} from './generator.ts'
import { faultLabel } from './label.ts'

/**
 * Filters an arbitrary fault schedule down to what the generators could have produced, sorted by
 * time. Each fault counts against the budget (limit on nodes down at once) of the first generator
 * of its kind, whose `within` function filters a schedule to fit that budget. Faults that match no
 * generator are dropped.
 */
export function filterByGeneratorBudgets(
  generators: readonly FaultGenerator[],
  schedule: readonly TimedFault[],
  context: GeneratorContext,
): TimedFault[] {
  const faultsByGenerator = groupBy(sortByTime(schedule), ({ fault }) =>
    generators.find(({ kinds }) => kinds.includes(faultLabel(fault))),
  )
  return sortByTime(
    generators.flatMap((generator) => {
      const faults = faultsByGenerator.get(generator) ?? []
      return generator.within ? generator.within(faults, context) : faults
    }),
  )
}
