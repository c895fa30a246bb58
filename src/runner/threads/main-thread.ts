import { setImmediate } from 'node:timers/promises'
import { type Context, createContext, runInContext } from 'node:vm'
import { MessageChannel } from 'node:worker_threads'
import { restoreGlobals } from '../../simulator/simulation/determinism-guard.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { loadScenario } from '../loader/scenario-loader.ts'
import { withLateOptimization } from './late-optimization.ts'
import {
  drainMessages,
  runInWorker,
  type ScenarioTask,
  type ScenarioWork,
  type ThreadOptions,
} from './thread-task.ts'
import { createVitals, isDebugging } from './watchdog.ts'

/**
 * Wall-clock limit for work on the main thread. The work may never finish, and the watchdog can
 * only stop worker threads.
 */
export const MAIN_THREAD_TIMEOUT_MS = 1_000

/**
 * The `node:vm` context that calls the work, because only code run through `vm` can be given a
 * timeout.
 */
let timeoutContext: Context | undefined

/**
 * Runs the synchronous part of `work` on this thread, with a timeout of `MAIN_THREAD_TIMEOUT_MS`
 * unless a debugger is attached.
 * @returns the work's result, or `null` on timeout
 */
export function runWithTimeout<Result>(work: () => Result): Result | null {
  if (isDebugging()) return work()
  timeoutContext ??= createContext()
  timeoutContext.work = work
  const options = { timeout: MAIN_THREAD_TIMEOUT_MS, displayErrors: false }
  try {
    return runInContext('work()', timeoutContext, options)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
    // The timeout skipped `finally` blocks, so the simulator's traps are still on the globals.
    restoreGlobals()
    return null
  }
}

/** Scenarios that have run on this thread and may have modified module-level state. */
const scenariosAlreadyRun = new WeakSet<Scenario>()

/**
 * Runs a worker module's task on the main thread, and falls back to a new worker thread on timeout.
 * Most tasks finish before a worker could load the engine. Either way, the task sees fresh module
 * state.
 * @param module the name of the worker module whose default export runs `work`
 * @throws UsageError in the same cases as a task in a worker thread.
 */
export async function runInlineOrInWorker<Task extends ScenarioTask, Progress, Result>(
  module: string,
  work: ScenarioWork<Task, Result>,
  task: NoInfer<Task>,
  options: Omit<ThreadOptions<Progress>, 'nodes'>,
): Promise<Result> {
  const result = await tryRunInline(work, task, options.onProgress, module === 'corpus-worker')
  if (result !== null) return result
  const { nodes } = await loadScenario(task.file)
  return await runInWorker(module, task, { ...options, nodes: Object.keys(nodes) })
}

/**
 * Runs a task on the main thread. Returns `null` on timeout or if the scenario has already run on
 * this thread.
 */
export async function tryRunInline<Task extends ScenarioTask, Progress, Result>(
  work: ScenarioWork<Task, Result>,
  task: NoInfer<Task>,
  onProgress?: (progress: Progress) => void,
  optimizesLate = false,
): Promise<Result | null> {
  const scenario = await loadScenario(task.file)
  if (scenariosAlreadyRun.has(scenario)) return null
  scenariosAlreadyRun.add(scenario)
  const { port1, port2 } = new MessageChannel()
  try {
    const run = () =>
      runWithTimeout(() => work(scenario, { ...task, vitals: createVitals(), port: port2 }))
    const inlineResult = optimizesLate ? withLateOptimization(run) : run()
    // Yield to the event loop so that a pending Ctrl-C is handled.
    if (inlineResult === null) return await setImmediate(null)
    const result = await inlineResult
    // An unhandled rejection ends the command, and must do so before its result is printed.
    await setImmediate()
    for (const progress of drainMessages<Progress>(port1)) onProgress?.(progress)
    return result
  } finally {
    port1.close()
  }
}
