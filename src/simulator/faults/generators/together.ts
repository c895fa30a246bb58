import * as is from '../../options/checks.ts'
import { filterByGeneratorBudgets } from '../admission.ts'
import { type Budget, createBudgetFilter } from '../budget.ts'
import { combineKinds, deriveSubstream, type FaultGenerator } from '../generator.ts'
import { faultLabel } from '../label.ts'
import { budgetShape } from './options.ts'

const checkGenerator = is.satisfying<FaultGenerator>(
  'a fault generator, such as crashes({ … })',
  ({ generate }) => typeof generate === 'function',
)

/**
 * Combines generators under one shared budget (by default a minority), in addition to their own
 * budgets. For example, `together([crashes(…), pauses(…)], { atMost: 1 })` never has one node
 * crashed while another is paused. Explicitly scheduled faults, such as `at(ms(5), crash('n1'))`,
 * count against no budget.
 */
export function together(
  generators: readonly FaultGenerator[],
  budget: Partial<Budget> = {},
): FaultGenerator {
  is.list(checkGenerator)(generators, 'generators of together(…)')
  is.options<Partial<Budget>>(budgetShape)(budget, 'together()')
  const applySharedBudget = createBudgetFilter(budget, generators)
  return {
    name: 'together',
    ...combineKinds(generators),
    // Filters a schedule so that it respects the limit on nodes down at once.
    within: (schedule, context) =>
      applySharedBudget(filterByGeneratorBudgets(generators, schedule, context), context),
    // The range within which a fault's duration stays when a failure is minimized.
    ranges: (fault, context) => {
      const sources = generators.filter(({ kinds }) => kinds.includes(faultLabel(fault)))
      // With several sources, it is unknown which one drew the fault.
      return (sources.length === 1 && sources[0]!.ranges?.(fault, context)) || {}
    },
    generate(random, context) {
      const drawn = generators.flatMap((generator, index) =>
        generator.generate(deriveSubstream(random, `${index}/${generator.name}`), context),
      )
      return applySharedBudget(drawn, context)
    },
  }
}
