import type { Failure } from '../../../search/campaign/batch.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import { planOf } from '../../../simulator/simulation/scenario/plan.ts'
import { type Run, runSimulation } from '../../../simulator/simulation/simulation.ts'
import { loadFreshScenario } from '../loader/scenario-loader.ts'
import { withoutOutput } from '../threads/worker-process.ts'
import { defineScenarioWorker, type ScenarioTask } from '../threads/worker-task.ts'

/** A failure has its own plan only if its seed cannot regenerate it. */
export interface RecheckTask extends ScenarioTask, Pick<Failure, 'seed' | 'plan'> {
  /** The run's end time override, in µs. */
  readonly until: Micros | undefined
  /** Whether the scenario has already run on this thread, and so must be loaded again. */
  readonly needsCopy: boolean
}

/** `null` if only a new thread can give the scenario fresh state. */
export type RecheckResult = Pick<Run, 'hash' | 'violations'> | null

/** Reruns a failure with fresh module state. */
export default defineScenarioWorker<RecheckTask, RecheckResult>(async (loaded, task) => {
  const { file, seed, until } = task
  const scenario = task.needsCopy ? await withoutOutput(() => loadFreshScenario(file)) : loaded
  if (scenario === null) return null
  const plan = { ...(task.plan ?? planOf(scenario, seed)), ...(until !== undefined && { until }) }
  const { hash, violations } = runSimulation(scenario, { plan, record: true })
  return { hash, violations }
})
