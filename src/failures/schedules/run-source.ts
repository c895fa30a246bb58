import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import type { Schedule } from './schedule.ts'

export interface RunWithSchedule {
  /** With its messages and calls. */
  readonly run: Run
  readonly schedule: Schedule
}

/** Supplies the recorded runs of one scenario and property, as `RunCache` does. */
export interface RunSource {
  /** Whether it is worth asking for a run that need not be recorded. */
  readonly recordsTrials: boolean
  get(plan: Plan, eventLimit?: number): RunWithSchedule
}
