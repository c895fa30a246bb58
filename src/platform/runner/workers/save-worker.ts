import { createFailureRecord } from '../../../failures/recording/create-failure-record.ts'
import { addSchedule, addSteps } from '../../../failures/regression/record-schedule.ts'
import type { FailureRecord } from '../../../failures/replay/failure-record.ts'
import { RunCache } from '../../../failures/shrink/run-cache.ts'
import type { Failure } from '../../../search/campaign/batch.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { planOf } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { createFailureSource } from '../../corpus/host.ts'
import { findStorageProblem, findUnstorable } from '../../corpus/read-back.ts'
import { defineScenarioWorker, type ScenarioTask, type ThreadTask } from '../threads/worker-task.ts'

export type SaveRequest =
  /** Makes the plain record of a campaign's failure. */
  | { readonly found: Pick<Failure, 'seed' | 'plan' | 'property'> }
  /** Makes that of a shrunk failure. */
  | { readonly shrunk: FailureRecord }
  /** Adds the steps to a plain record. */
  | { readonly plain: FailureRecord }

export type SaveTask = ScenarioTask & SaveRequest

/**
 * Returns what a failure's file is to contain. A plain record has its schedule, but no steps.
 * @throws UsageError if that file would not repeat the failure.
 */
function prepareRecord(scenario: Scenario, task: SaveTask & ThreadTask): FailureRecord {
  const { file } = task
  if ('plain' in task) return addSteps(scenario, task.plain)
  const {
    seed,
    plan: given,
    property,
  } = 'found' in task ? task.found : { ...task.shrunk, seed: task.shrunk.plan.seed }
  // A plan from another thread has already lost its classes.
  const drawn = planOf(scenario, seed)
  refuse(findUnstorable(drawn))
  const plan = given ?? drawn
  const cache = new RunCache(scenario, property)
  // This is the one run that is recorded, and it must report to the watchdog.
  cache.get(plan)
  const record =
    'found' in task
      ? createFailureRecord(scenario, plan, property, createFailureSource(file.name), cache)
      : task.shrunk
  refuse(findStorageProblem(scenario, record))
  return addSchedule(scenario, record, cache)
}

function refuse(problem: string | null): void {
  if (problem !== null) throw new UsageError(problem)
}

export default defineScenarioWorker(prepareRecord)
