import * as is from '../options/checks.ts'
import { invalidValue } from '../options/messages.ts'
import type { Seed } from '../simulation/plan.ts'
import { isScenario, type Scenario } from '../simulation/scenario.ts'
import { type VerifyBounds, validateVerifyBounds } from '../simulation/verify-bounds.ts'
import { type OrderName, orderNames } from './order/order-names.ts'
import type { VerifyProgress } from './progress.ts'
import type { Reductions } from './states/transition-system.ts'
import type { VisitedState } from './visited-state.ts'

/** How to search; none of it changes what is verified, unless it is stopped. */
export interface VerifyOptions {
  /** What clients do is drawn from it; 1 unless told. */
  readonly seed?: Seed
  /** Other bounds than the scenario's, one by one. */
  readonly bounds?: VerifyBounds
  /** In which order; `breadth` unless told. */
  readonly order?: OrderName
  /** How many random walks to take; 1,000 unless told. Each takes as many steps as the bound `depth` says, or 1,000. */
  readonly walks?: number
  /** Which reductions to do without. */
  readonly reductions?: Reductions
  /** Asked now and then; what it names, unless `null`, ends the search with what is known. */
  readonly stop?: () => 'time' | 'stopped' | null
  /** Told now and then. */
  readonly progress?: (progress: VerifyProgress) => void
  /** Where another thread can see that the search goes on: `[how much was done, -1]`. */
  readonly vitals?: Int32Array
  /** Told of every state that is visited, by the names of the nodes; slow. */
  readonly visit?: (state: VisitedState) => void
}

const checkFields = is.options<VerifyOptions>({
  seed: is.anything,
  bounds: is.satisfying('an object', is.isObject),
  order: is.oneOf(orderNames),
  walks: is.limit(is.integer()),
  reductions: is.options<Reductions>({
    symmetry: is.boolean(),
    unheard: is.boolean(),
    idle: is.boolean(),
    sleep: is.boolean(),
  }),
  stop: is.callback(),
  progress: is.callback(),
  vitals: is.anything,
  visit: is.callback(),
})

/** @throws UsageError for arguments of `verify` that are unknown, wrong or in conflict with the scenario. */
export function checkVerifyOptions(options: VerifyOptions, scenario: Scenario): VerifyOptions {
  if (!isScenario(scenario))
    throw invalidValue('the first argument of verify(…)', 'made by scenario({ … })', scenario)
  const { bounds } = checkFields(options, 'verify()')
  if (bounds !== undefined)
    validateVerifyBounds({ ...scenario.verify, ...bounds }, Object.keys(scenario.nodes), 'verify({ bounds })')
  return options
}
