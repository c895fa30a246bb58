import { getOrCreate } from '../../data/collections.ts'
import * as is from '../../options/checks.ts'
import { filterByGeneratorBudgets } from '../admission.ts'
import { type Budget, createBudgetFilter } from '../budget.ts'
import { FaultOrigins } from '../fault-origins.ts'
import {
  combineKinds,
  deriveSubstream,
  type FaultGenerator,
  type GeneratorContext,
  type Span,
} from '../generator.ts'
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
  const origins = new WeakMap<GeneratorContext, FaultOrigins>()
  const getOrigins = (context: GeneratorContext) =>
    getOrCreate(origins, context, () => new FaultOrigins(generators, context))
  return {
    name: 'together',
    ...combineKinds(generators),
    // Filters a schedule so that it respects the limit on nodes down at once.
    within: (schedule, context) =>
      applySharedBudget(filterByGeneratorBudgets(getOrigins(context), schedule), context),
    // The range within which a fault's duration stays when a failure is minimized.
    ranges: (fault, context) => {
      const ranges = getOrigins(context)
        .listGenerators(fault)
        .map((generator) => generator.ranges?.(fault, context) ?? {})
      const lasts = intersect(ranges.map((each) => each.lasts))
      const by = intersect(ranges.map((each) => each.by))
      const every = Math.max(...ranges.map((each) => each.every ?? 0))
      return { ...(lasts && { lasts }), ...(by && { by }), ...(every > 0 && { every }) }
    },
    canDraw: (fault, context) => getOrigins(context).canDraw(fault),
    generate(random, context) {
      const drawn = generators.flatMap((generator, index) =>
        generator.generate(deriveSubstream(random, `${index}/${generator.name}`), context),
      )
      return applySharedBudget(drawn, context)
    },
  }
}

/** Returns the values that all spans share; `undefined` if there are none, or a span is unknown. */
function intersect(spans: readonly (Span | undefined)[]): Span | undefined {
  if (spans.length === 0 || !spans.every((span) => span !== undefined)) return undefined
  const min = Math.max(...spans.map((span) => span[0]))
  const max = Math.min(...spans.map((span) => span[1]))
  return min <= max ? [min, max] : undefined
}
