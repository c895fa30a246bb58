import type { Failure } from '../../explore/batch.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { hasExternalNodes } from '../../simulator/simulation/scenario/event-cost.ts'
import { type Plan, planOf } from '../../simulator/simulation/scenario/plan.ts'
import { type Run, runSimulation } from '../../simulator/simulation/simulation.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { type LoadedScenario, loadFreshScenario } from '../loader/scenario-loader.ts'
import { runWithTimeout } from '../threads/main-thread.ts'
import { runInWorker } from '../threads/thread-task.ts'
import type { ReplayResult, ReplayTask } from '../workers/replay-worker.ts'

type RunSummary = Pick<Run, 'hash' | 'violations'>

interface ReproduceOptions {
  /** The run's end time override, in µs. */
  readonly until: Micros | undefined
  /** Watchdog timeout for one handler, in wall-clock ms. */
  readonly stall: number
}

/**
 * Reruns a failure with fresh module state. Returns `null` if it reproduces, and otherwise a
 * message with the likely cause.
 */
export async function checkReproducible(
  { file, scenario }: LoadedScenario,
  { seed, property, at, hash, plan }: Failure,
  { until, stall }: ReproduceOptions,
): Promise<string | null> {
  // A plan is a run's inputs. A failure has its own only if a seed cannot regenerate it.
  const explicitPlan = {
    ...(plan ?? planOf(scenario, seed)),
    ...(until !== undefined && { until }),
  }
  const findViolation = ({ violations }: RunSummary) =>
    violations.find((violation) => violation.property === property)
  const isSame = (run: RunSummary) => run.hash === hash && findViolation(run)?.at === at
  const inlineRun = await runFreshCopy(file, explicitPlan, stall)
  if (inlineRun !== null && isSame(inlineRun)) return null
  const task: ReplayTask = { file, seed, failure: null, explicitPlan }
  const runIsolated = () =>
    runInWorker<ReplayTask, string, ReplayResult>('replay-worker', task, {
      stall,
      nodes: Object.keys(scenario.nodes),
    })
  const isolatedRun = await runIsolated()
  if (isSame(isolatedRun)) return null
  const difference =
    findViolation(isolatedRun) === undefined ? `'${property}' holds` : 'the trace differs'
  if (hasExternalNodes(scenario))
    return `This does not replay: with fresh processes, ${difference}. Let the program take time and randomness from "now" and "seed", and reset all variables at "boot"; run --check-determinism names the first difference.`
  const isStable = (await runIsolated()).hash === isolatedRun.hash
  return isStable
    ? `This does not replay: in an isolated run, ${difference}. So the protocol keeps something outside its state, such as a counter, a cache or a Set in a module, which carries over from one run to the next. Keep it in the state that initial returns; run --check-determinism names the first difference.`
    : `This does not replay: in an isolated run, ${difference}, and a second such run differs again. Unless a handler reads what changes outside of the run, such as a file, this is a bug in lightcone: please report it.`
}

/**
 * Runs the plan on this thread, with a reloaded scenario; `null` if that is impossible or times
 * out. Most failures reproduce, and this confirms it long before a worker thread could load the
 * engine.
 */
async function runFreshCopy(
  file: ScenarioFile,
  plan: Plan,
  stall: number,
): Promise<RunSummary | null> {
  const copy = await loadFreshScenario(file)
  if (copy === null) return null
  return runWithTimeout(() => runSimulation(copy, { plan, record: true }), stall)
}
