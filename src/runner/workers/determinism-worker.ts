import type { Plan } from '../../simulation/plan.ts'
import { firstDifference } from '../campaign/determinism-check.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { loadScenario } from '../loader/scenario-loader.ts'
import { type ThreadTask, threadWork } from '../threads/thread-task.ts'

export interface DifferenceTask {
  readonly file: ScenarioFile
  readonly plan: Plan
}

/** Says in what two runs of a plan differ, where none has been before: of a cache, only the first finds it empty. */
export default threadWork(
  async ({ file, plan, pulse }: DifferenceTask & ThreadTask): Promise<string> =>
    firstDifference(await loadScenario(file), { plan, vitals: new Int32Array(pulse) }),
)
