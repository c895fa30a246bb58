import { availableParallelism } from 'node:os'
import { setImmediate } from 'node:timers/promises'
import type { Tinypool } from 'tinypool'
import { loadScenario } from '../loader/scenario-loader.ts'
import { SHORT_RUN_EVENTS, withLateOptimization } from '../threads/late-optimization.ts'
import { runWithTimeout } from '../threads/main-thread.ts'
import { shouldUseWorkerThreads } from '../threads/thread-policy.ts'
import { createThreadPool, restoreUsageError } from '../threads/thread-pool.ts'
import { isDebugging, startWatchdog } from '../threads/watchdog.ts'
import { type RunTask, runTask, type WorkItem, type WorkResult } from '../workers/run-worker.ts'
import type { Workers } from './dispatcher.ts'
import { countSeeds, type SeedRange } from './generations.ts'

export interface LocalWorkers extends Required<Workers> {
  end(): Promise<void>
}

/**
 * Runs seeds on the main thread until worker threads would be faster, then on a thread pool. Killed
 * threads are replaced.
 * @param requestedJobs the value of `--jobs`; if it is above 1, the main thread runs no seeds
 * @param seeds `null` if not known in advance, in which case the main thread runs none
 */
export function createLocalWorkers(
  requestedJobs: number | undefined,
  seeds: SeedRange | null,
): LocalWorkers {
  let pool: Promise<Tinypool> | null = null
  let mainThreadMs = 0
  let mainThreadEvents = 0
  const mainThreadFiles = new Set<WorkItem['file']>()
  let singleWorkers: readonly LocalWorkers[] = []
  const threads = requestedJobs ?? availableParallelism()
  /** Number of threads. Capped at the number of seeds, because threads are slow to start. */
  const jobs = seeds === null ? threads : Math.min(threads, countSeeds(seeds))
  let useMainThread = seeds !== null && (requestedJobs === undefined || jobs === 1)
  const lastSeed = seeds?.last ?? 0

  async function run(workItem: WorkItem, signal: AbortSignal): Promise<WorkResult> {
    signal.throwIfAborted()
    const { seeds, isGuided, stall, nodes } = workItem
    const watchdog = startWatchdog(stall, nodes, signal)
    try {
      return await dispatch({ ...workItem, vitals: watchdog.vitals }, watchdog.signal)
    } catch (error) {
      if (watchdog.stall === undefined) throw restoreUsageError(error)
    } finally {
      watchdog.stop()
    }
    const { runs, message } = watchdog.stall
    const seed = seeds.first + runs - 1
    // The results of earlier seeds were lost with the thread. Rerun them, so that the count does
    // not depend on task boundaries.
    const earlierResult = await run(
      { ...workItem, seeds: { first: seeds.first, last: seed - 1 } },
      signal,
    )
    return {
      ...earlierResult,
      runError: earlierResult.runError ?? { type: 'stuck', seed, isGuided, sentence: message },
    }
  }

  async function dispatch(task: RunTask, signal: AbortSignal): Promise<WorkResult> {
    // The determinism check needs a fresh thread to detect state that is kept outside the nodes.
    if (useMainThread && !task.checkDeterminism) {
      // Yield between tasks so that Ctrl-C is handled.
      await setImmediate(undefined, { signal })
      const result = useMainThread ? await runOnMainThread(task) : null
      if (result !== null) return result
    }
    pool ??= createThreadPool('run-worker', jobs)
    return (await pool).run(task, { signal })
  }

  function splitIntoSingleWorkers(): Workers[] {
    singleWorkers = Array.from({ length: jobs }, () => createLocalWorkers(1, null))
    return [...singleWorkers]
  }

  async function end(): Promise<void> {
    const ending = pool
    pool = null
    await (await ending)?.destroy()
    await Promise.all(singleWorkers.map((single) => single.end()))
  }

  /** Returns `null` on timeout, in which case a worker thread must redo the whole task. */
  async function runOnMainThread(task: RunTask): Promise<WorkResult | null> {
    const scenario = await loadScenario(task.file)
    const execute = () => runWithTimeout(() => runTask(scenario, task))
    const result = mainThreadEvents < SHORT_RUN_EVENTS ? withLateOptimization(execute) : execute()
    mainThreadEvents += result?.batch.events ?? 0
    if (result === null) task.vitals.fill(0)
    if (result === null || recordAndCheckHandoff(task, result)) useMainThread = false
    return result
  }

  /** Records a task's duration and returns whether to switch to worker threads. */
  function recordAndCheckHandoff(
    { file, seeds, isGuided }: RunTask,
    { took: taskMs }: WorkResult,
  ): boolean {
    mainThreadMs += taskMs
    const scenarioCount = mainThreadFiles.add(file).size
    // Guided runs give no estimate of the remaining work.
    const remainingMs = isGuided ? 0 : ((lastSeed - seeds.last) * taskMs) / countSeeds(seeds)
    // Time spent at a breakpoint says nothing about the work that is left.
    return (
      jobs > 1 &&
      !isDebugging() &&
      shouldUseWorkerThreads({
        elapsedMs: mainThreadMs,
        remainingMs,
        scenarios: scenarioCount,
      })
    )
  }

  return {
    jobs,
    /** Short enough for prompt Ctrl-C and progress updates, long enough to amortize messaging. */
    targetTaskMs: 50,
    /** Blocks of seeds run one at a time. */
    maxGenerationsAhead: 1,
    get isSingleThreaded(): boolean {
      return useMainThread && mainThreadFiles.size === 1
    },
    run,
    splitIntoSingleWorkers,
    end,
  }
}
