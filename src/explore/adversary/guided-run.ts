import type { Plan } from '../../simulation/scenario/plan.ts'
import type { Run } from '../../simulation/simulation.ts'
import type { SimulationOptions } from '../../simulation/simulation-options.ts'

/**
 * The end time, progress counters for a watchdog (`vitals`), and whether to track fault coverage
 * (`perils`).
 */
export type GuidedRunOptions = Pick<SimulationOptions, 'until' | 'vitals' | 'perils'>

/** A run that chooses faults and message deliveries on the fly, by observing the nodes. */
export interface GuidedRun {
  /** Runs once. The result depends only on the scenario and the run's seed. */
  execute(options: GuidedRunOptions): Run
  /** Converts the decisions of a recorded `execute` into an ordinary plan. */
  toPlan(run: Run): Plan
}
