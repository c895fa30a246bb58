import { availableParallelism } from 'node:os'
import { setImmediate } from 'node:timers/promises'
import type { Tinypool } from 'tinypool'
import { loadScenario } from '../loader/scenario-loader.ts'
import { SHORT_RUN_EVENTS } from '../threads/late-optimization.ts'
import { runSequenceWithTimeout } from '../threads/main-thread.ts'
import { shouldUseWorkerThreads } from '../threads/thread-policy.ts'
import { createThreadPool, restoreUsageError } from '../threads/thread-pool.ts'
import { isDebugging, resetVitals, startWatchdog } from '../threads/watchdog.ts'
import { iterateTask, type RunTask, type WorkItem, type WorkResult } from '../workers/run-worker.ts'
import type { Workers } from './dispatcher.ts'
import { countSeeds, type SeedRange } from './generations.ts'

/**
 * Runs seeds on the main thread until worker threads would be faster, then on a thread pool. Killed
 * threads are replaced.
 * @param requestedJobs the value of `--jobs`; if it is above 1, the main thread runs no seeds
 * @param seeds `null` if not known in advance, in which case the main thread runs none
 */
export class LocalWorkers implements Required<Workers> {
  private pool: Promise<Tinypool> | null = null
  /** Settles when the main thread has ended the tasks so far, which it runs one at a time. */
  private mainThreadQueue: Promise<unknown> = Promise.resolve()
  private mainThreadMs = 0
  private mainThreadEvents = 0
  private readonly mainThreadFiles = new Set<WorkItem['file']>()
  private singleWorkers: readonly LocalWorkers[] = []
  /** Number of threads. Capped at the number of seeds, because threads are slow to start. */
  readonly jobs: number
  private useMainThread: boolean
  private readonly lastSeed: number
  /** Short enough for prompt Ctrl-C and progress updates, long enough to amortize messaging. */
  readonly targetTaskMs = 50
  /** Blocks of seeds run one at a time. */
  readonly maxGenerationsAhead = 1

  constructor(requestedJobs: number | undefined, seeds: SeedRange | null) {
    const threads = requestedJobs ?? availableParallelism()
    this.jobs = seeds === null ? threads : Math.min(threads, countSeeds(seeds))
    this.useMainThread = seeds !== null && (requestedJobs === undefined || this.jobs === 1)
    this.lastSeed = seeds?.last ?? 0
  }

  async run(workItem: WorkItem, signal: AbortSignal): Promise<WorkResult> {
    signal.throwIfAborted()
    const { seeds, kind, stall, nodes } = workItem
    const watchdog = startWatchdog(stall, nodes, signal)
    try {
      return await this.dispatch({ ...workItem, vitals: watchdog.vitals }, watchdog.signal)
    } catch (error) {
      if (watchdog.stall === undefined) throw restoreUsageError(error)
    } finally {
      watchdog.stop()
    }
    const { runs, message, location } = watchdog.stall
    const seed = seeds.first + runs - 1
    // The results of earlier seeds were lost with the thread. Rerun them, so that the count does
    // not depend on task boundaries.
    const earlierResult = await this.run(
      { ...workItem, seeds: { first: seeds.first, last: seed - 1 } },
      signal,
    )
    const sentence = message + location
    return {
      ...earlierResult,
      runError: earlierResult.runError ?? { type: 'stuck', seed, kind, sentence },
    }
  }

  splitIntoSingleWorkers(): Workers[] {
    this.singleWorkers = Array.from({ length: this.jobs }, () => new LocalWorkers(1, null))
    return [...this.singleWorkers]
  }

  async end(): Promise<void> {
    const ending = this.pool
    this.pool = null
    await (await ending)?.destroy()
    await Promise.all(this.singleWorkers.map((single) => single.end()))
  }

  get isSingleThreaded(): boolean {
    return this.useMainThread && this.mainThreadFiles.size === 1
  }

  private async dispatch(task: RunTask, signal: AbortSignal): Promise<WorkResult> {
    // The determinism check needs a fresh thread to detect state that is kept outside the nodes.
    if (this.useMainThread && !task.checkDeterminism) {
      const turn = this.mainThreadQueue.then(() => this.runOnMainThread(task, signal))
      this.mainThreadQueue = turn.catch(() => undefined)
      const result = await turn
      if (result !== null) return result
    }
    this.pool ??= createThreadPool('run-worker', this.jobs)
    return (await this.pool).run(task, { signal })
  }

  /** Returns `null` if worker threads have taken over, or must redo the task because a run may hang. */
  private async runOnMainThread(task: RunTask, signal: AbortSignal): Promise<WorkResult | null> {
    // Yield between tasks so that Ctrl-C, and the result of the last task, are handled.
    await setImmediate(undefined, { signal })
    if (!this.useMainThread) return null
    const result = await runSequenceWithTimeout(iterateTask(await loadScenario(task.file), task), {
      stall: task.stall,
      isShort: this.mainThreadEvents < SHORT_RUN_EVENTS,
      signal,
    })
    this.mainThreadEvents += result?.batch.events ?? 0
    if (result === null) resetVitals(task.vitals)
    if (result === null || this.recordAndCheckHandoff(task, result)) this.useMainThread = false
    return result
  }

  /** Records a task's duration and returns whether to switch to worker threads. */
  private recordAndCheckHandoff(
    { file, seeds, kind }: RunTask,
    { took: taskMs }: WorkResult,
  ): boolean {
    this.mainThreadMs += taskMs
    const scenarioCount = this.mainThreadFiles.add(file).size
    // Searches give no estimate of the remaining work.
    const remainingMs =
      kind !== 'seed' ? 0 : ((this.lastSeed - seeds.last) * taskMs) / countSeeds(seeds)
    // Time spent at a breakpoint says nothing about the work that is left.
    return (
      this.jobs > 1 &&
      !isDebugging() &&
      shouldUseWorkerThreads({
        elapsedMs: this.mainThreadMs,
        remainingMs,
        scenarios: scenarioCount,
      })
    )
  }
}
