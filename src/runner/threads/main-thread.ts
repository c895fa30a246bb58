import { setImmediate } from 'node:timers/promises'
import { type Context, createContext, runInContext } from 'node:vm'
import { MessageChannel } from 'node:worker_threads'
import { isRunSequence, type RunSequence } from '../../explore/run-sequence.ts'
import { activities, runAsActivity } from '../../simulator/kernel/activity.ts'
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
import { createVitals, INT32_MAX, isDebugging } from './watchdog.ts'

const TIMEOUT_MIN_MS = 1_000

/** Work that can pause between its runs lets timers and Ctrl-C through this often. */
const SLICE_MS = 100
/** After so many slices, work no longer counts as short. */
const SHORT_WORK_SLICES = 10

/**
 * The `node:vm` context that calls the work, because only code run through `vm` can be given a
 * timeout.
 */
let timeoutContext: Context | undefined

/**
 * Runs the synchronous part of `work` on this thread. The watchdog can stop only worker threads, so
 * unless a debugger is attached, work that takes half of its timeout counts as a possible hang.
 * @param stall the watchdog timeout, in wall-clock ms
 * @returns the work's result, or `null` on timeout
 */
export function runWithTimeout<Result>(work: () => Result, stall: number): Result | null {
  if (isDebugging()) return work()
  timeoutContext ??= createContext()
  timeoutContext.work = work
  const timeout = Math.min(INT32_MAX, Math.max(TIMEOUT_MIN_MS, Math.ceil(stall / 2)))
  const options = { timeout, displayErrors: false }
  try {
    // A timeout skips the `finally` blocks inside `work`, so restore the activity from outside.
    return runAsActivity(activities.internal, () =>
      runInContext('work()', timeoutContext!, options),
    )
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
    // The timeout skipped `finally` blocks, so the simulator's traps are still on the globals.
    restoreGlobals()
    return null
  }
}

interface SliceOptions {
  /** The watchdog timeout, in wall-clock ms. */
  readonly stall: number
  /** Whether the work is likely to end before optimized code would pay off. */
  readonly isShort: boolean
  readonly signal?: AbortSignal
}

/**
 * Runs a sequence on this thread, however long it is: the timeout applies to each of its runs.
 * Rejects once the signal is aborted.
 * @returns the sequence's result, or `null` on timeout
 */
export async function runSequenceWithTimeout<Result>(
  sequence: RunSequence<Result>,
  { stall, isShort, signal }: SliceOptions,
): Promise<Result | null> {
  const advance = () => {
    const endTime = performance.now() + SLICE_MS
    let step = sequence.next()
    while (!step.done && performance.now() < endTime) step = sequence.next()
    return step
  }
  const runSlice = () => runWithTimeout(advance, stall)
  for (let slices = 0; ; slices++) {
    const step = isShort && slices < SHORT_WORK_SLICES ? withLateOptimization(runSlice) : runSlice()
    if (step === null) return null
    if (step.done) return step.value
    await setImmediate(undefined, { signal })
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
  const result = await tryRunInline(work, task, options)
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
  { stall, onProgress }: Pick<ThreadOptions<Progress>, 'stall' | 'onProgress'>,
): Promise<Result | null> {
  const scenario = await loadScenario(task.file)
  if (scenariosAlreadyRun.has(scenario)) return null
  scenariosAlreadyRun.add(scenario)
  const { port1, port2 } = new MessageChannel()
  try {
    const start = () => work(scenario, { ...task, vitals: createVitals(), port: port2 })
    const started = runWithTimeout(start, stall)
    const result = await (isRunSequence<Result>(started)
      ? runSequenceWithTimeout(started, { stall, isShort: true })
      : started)
    // Yield to the event loop so that a pending Ctrl-C is handled.
    if (result === null) return await setImmediate(null)
    // An unhandled rejection ends the command, and must do so before its result is printed.
    await setImmediate()
    for (const progress of drainMessages<Progress>(port1)) onProgress?.(progress)
    return result
  } finally {
    port1.close()
  }
}
