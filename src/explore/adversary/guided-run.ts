import type { Plan } from '../../simulation/plan.ts'
import type { Run } from '../../simulation/simulation.ts'
import type { SimulationOptions } from '../../simulation/simulation-options.ts'

export type GuidedRunOptions = Pick<SimulationOptions, 'until' | 'vitals' | 'perils'>

/** A run that decides on faults and message deliveries as it goes, by watching the nodes. */
export interface GuidedRun {
  /** Runs once. The result depends only on the scenario and the run's seed. */
  play(options: GuidedRunOptions): Run
  /** Everything that a recorded `play` did, as an ordinary plan. */
  toPlan(run: Run): Plan
}
