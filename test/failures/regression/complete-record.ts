import { addSchedule, addSteps } from '../../../src/failures/regression/record-schedule.ts'
import type { FailureRecord } from '../../../src/failures/replay/failure-record.ts'
import type { Scenario } from '../../../src/simulator/simulation/scenario/scenario.ts'

/** Returns the record with the schedule and the steps of its run, as it is saved. */
export const addScheduleAndSteps = (scenario: Scenario, failure: FailureRecord): FailureRecord =>
  addSteps(scenario, addSchedule(scenario, failure))
