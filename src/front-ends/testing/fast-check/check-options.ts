import type * as fc from 'fast-check'
import * as is from '../../../simulator/options/checks.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Nodes } from '../../../simulator/simulation/scenario/scenario.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import { corpusChecks, explanationChecks, type ReportOptions } from '../failure-options.ts'
import { checkArbitrary } from './operations.ts'

/**
 * Which plans (a run's inputs: faults, operations and seed) to run, what to assert about them, and
 * what happens to a failure.
 */
export interface CheckOptions<N extends Nodes = Nodes> extends ReportOptions {
  /**
   * The number of plans to run. If it is not set and the scenario declares more `seeds`, a pass has
   * a note.
   * @defaultValue `numRuns` of `fc.configureGlobal`, or 100
   */
  readonly runs?: number
  /**
   * Systematic, guided and long runs are added if this is a result of `plans` that constrains at
   * most the operations. Otherwise a diagnostic says that they were left out.
   * @defaultValue `plans(scenario)`
   */
  readonly plan?: fc.Arbitrary<Plan>
  /**
   * The only property to check, or a synchronous function of each run. The function fails by
   * throwing or by returning `false`, and may call `fc.pre`. Unless this is a property, a run
   * must also not violate any property except those that the scenario expects to fail (`violates`).
   * The run of a search does not fail if it also shows one of those.
   */
  // biome-ignore lint/suspicious/noConfusingVoidType: a bare `void` would admit async functions
  readonly assert?: Property | ((run: Run<N>) => boolean | void)
  /**
   * The seed of fast-check.
   * @defaultValue `seed` of `fc.configureGlobal`, or a new one each time
   */
  readonly seed?: number
  /** A counterexample path of fast-check, for the given `seed`. The run starts from that plan. */
  readonly path?: string
  /** The file that exports the scenario by default. Found automatically under vitest. */
  readonly file?: string
  /**
   * The folder of saved failures, which are replayed before any plan; `false` for none.
   * @defaultValue `corpus` in the project, or `__failures__` beside the test if no file exports the scenario
   */
  readonly corpus?: string | false
  /**
   * Whether to save a new failure in the corpus, shrunk.
   * @defaultValue false
   */
  readonly save?: boolean
}

export const defaultRuns = 100

/** fast-check allows `Infinity`, together with `interruptAfterTimeLimit`. */
export const checkRuns = is.satisfying<number>(
  'a whole number, 1 or more',
  (runs) => runs === Infinity || (Number.isInteger(runs) && runs > 0),
)

export const checkOptions = is.options<CheckOptions>(
  {
    ...explanationChecks,
    ...corpusChecks,
    runs: checkRuns,
    plan: checkArbitrary,
    // Anything but a function is validated as a property.
    assert: is.anything,
    seed: is.satisfying<number>('a number', Number.isFinite),
    path: is.string(),
  },
  [],
  // Names that other tools use, with the option to suggest for each.
  { numRuns: 'runs', seeds: 'runs', plans: 'plan', property: 'assert' },
)
