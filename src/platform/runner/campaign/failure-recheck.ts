import type { Failure } from '../../../search/campaign/batch.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import { hasExternalNodes } from '../../../simulator/simulation/scenario/event-cost.ts'
import type { LoadedScenario } from '../loader/scenario-loader.ts'
import { needsMainThread } from '../threads/main-thread.ts'
import { runInWorker, runOnFirstThread } from '../threads/thread-task.ts'
import type { RecheckResult, RecheckTask } from '../workers/recheck-worker.ts'

type RunSummary = NonNullable<RecheckResult>

interface ReproduceOptions {
  /** The run's end time override, in µs. */
  readonly until: Micros | undefined
  /** Watchdog timeout for one handler, in ms. */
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
  const findViolation = ({ violations }: RunSummary) =>
    violations.find((violation) => violation.property === property)
  const isSame = (run: RunSummary) => run.hash === hash && findViolation(run)?.at === at
  const task = { file, seed, ...(plan && { plan }), until }
  const options = { stall, nodes: Object.keys(scenario.nodes) }
  // Most failures reproduce, and a copy confirms that long before a new thread could load the engine.
  const copiedRun = await runOnFirstThread<RecheckTask, never, RecheckResult>(
    'recheck-worker',
    { ...task, needsCopy: true },
    options,
  )
  if (copiedRun !== null && isSame(copiedRun)) return null
  const runIsolated = () =>
    runInWorker<RecheckTask, never, RunSummary>(
      'recheck-worker',
      { ...task, needsCopy: false },
      options,
    )
  const isolatedRun = await runIsolated()
  if (isSame(isolatedRun)) return null
  const difference =
    findViolation(isolatedRun) === undefined ? `'${property}' holds` : 'the trace differs'
  if (hasExternalNodes(scenario))
    return `This does not replay: with fresh processes, ${difference}. Let the program take time and randomness from "now" and "seed", and reset all variables at "boot"; run --check-determinism names the first difference.`
  // The main thread cannot isolate a run, so a second one would only show the same cause again.
  const isStable = needsMainThread(file) || (await runIsolated()).hash === isolatedRun.hash
  return isStable
    ? `This does not replay: in an isolated run, ${difference}. So the protocol keeps something outside its state, such as a counter, a cache or a Set in a module, which carries over from one run to the next. Keep it in the state that initial returns; run --check-determinism names the first difference.`
    : `This does not replay: in an isolated run, ${difference}, and a second such run differs again. Unless a handler reads what changes outside of the run, such as a file, this is a bug in lightcone: please report it.`
}
