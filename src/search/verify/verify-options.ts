import * as is from '../../simulator/options/checks.ts'
import { invalidValue } from '../../simulator/options/messages.ts'
import type { Seed } from '../../simulator/simulation/scenario/plan.ts'
import { isScenario, type Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { checkScenarioCopy } from '../../simulator/simulation/scenario/validate-scenario.ts'
import {
  type VerifyBounds,
  validateVerifyBounds,
} from '../../simulator/simulation/scenario/verify-bounds.ts'
import { type OrderName, orderNames } from './order/order-names.ts'
import type { VerifyProgress } from './progress.ts'
import { selectCheckedVariant } from './requirements.ts'
import type { Reductions } from './states/transition-system.ts'
import type { VisitedState } from './visited-state.ts'

/** Options of `verify`. */
export interface VerifyOptions {
  /**
   * The seed that generates the clients' operations.
   * @defaultValue 1
   */
  readonly seed?: Seed
  /** Overrides individual fields of the scenario's `verify` bounds. */
  readonly bounds?: VerifyBounds
  /**
   * The search order.
   * @defaultValue `'breadth'`
   */
  readonly order?: OrderName
  /**
   * The number of walks in the order `random`. Each takes up to `depth` steps, or 1,000 if that is
   * unbounded.
   * @defaultValue 1,000
   */
  readonly walks?: number
  /** Turns individual state-space reductions on or off. */
  readonly reductions?: Reductions
  /** Polled periodically. Return a reason to end the search with a partial result. */
  readonly stop?: () => 'time' | 'stopped' | null
  /** Called periodically. */
  readonly progress?: (progress: VerifyProgress) => void
  /** Shared progress counters for a watchdog thread: `[work done, running node or -1]`. */
  readonly vitals?: Int32Array
  /** Called for every visited state. This slows the search down. */
  readonly visit?: (state: VisitedState) => void
}

const checkFields = is.options<VerifyOptions>({
  seed: is.anything,
  bounds: is.satisfying('an object', is.isObject),
  order: is.oneOf(orderNames),
  // `is.limit` also accepts `Infinity`.
  walks: is.limit(is.integer()),
  reductions: is.options<Reductions>({
    symmetry: is.boolean(),
    // `unheard` drops messages that have no handler, `idle` omits deliveries without effect, and
    // `sleep` enables sleep sets.
    unheard: is.boolean(),
    idle: is.boolean(),
    sleep: is.boolean(),
  }),
  stop: is.callback(),
  progress: is.callback(),
  vitals: is.anything,
  visit: is.callback(),
})

/**
 * @throws UsageError for arguments of `verify` that are unknown, wrong or in conflict with the
 *   scenario.
 */
export function checkVerifyOptions(options: VerifyOptions, scenario: Scenario): VerifyOptions {
  if (!isScenario(scenario))
    throw invalidValue('the first argument of verify(…)', 'made by scenario({ … })', scenario)
  checkScenarioCopy(scenario)
  const { bounds } = checkFields(options, 'verify()')
  is.ensure(
    bounds?.parameters === undefined,
    'Expected no parameters in verify({ bounds }); pass withParameters(scenario, …) instead.',
  )
  if (bounds !== undefined)
    validateVerifyBounds(
      { ...scenario.verify, ...bounds },
      // The checked variant is the scenario rebuilt with its `verify.parameters`, if any.
      Object.keys(selectCheckedVariant(scenario).nodes),
      'verify({ bounds })',
    )
  return options
}
