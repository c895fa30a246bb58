import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import { describeNondeterminism } from '../campaign/determinism-check.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { loadScenario } from '../loader/scenario-loader.ts'
import { defineWorker, type ThreadTask } from '../threads/thread-task.ts'

export interface DifferenceTask {
  readonly file: ScenarioFile
  readonly plan: Plan
}

/**
 * Describes how two runs of the same plan (a run's inputs) differ. Needs a fresh thread, because
 * module-level state such as a cache is empty only in the first run. The `vitals` option receives
 * the watchdog's progress counters.
 */
export default defineWorker(
  async ({ file, plan, watchdogBuffer }: DifferenceTask & ThreadTask): Promise<string> =>
    describeNondeterminism(await loadScenario(file), {
      plan,
      vitals: new Int32Array(watchdogBuffer),
    }),
)
