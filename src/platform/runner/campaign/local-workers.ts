import { availableParallelism } from 'node:os'
import type { Tinypool } from 'tinypool'
import { isDebugging } from '../../processes/debugging.ts'
import { shouldAddThreads } from '../threads/thread-policy.ts'
import { createThreadPool } from '../threads/thread-pool.ts'
import { runInPool, runOnFirstThread, StallError } from '../threads/thread-task.ts'
import type { WorkItem, WorkResult } from '../workers/run-worker.ts'
import type { Workers } from './dispatcher.ts'
import { countSeeds, type SeedRange } from './generations.ts'

/**
 * Runs seeds on the command's first thread, and adds a pool of further threads once that is faster.
 * Killed threads are replaced.
 * @param requestedJobs the value of `--jobs`; if it is given, all threads start at once
 * @param seeds `null` if not known in advance, in which case all threads are in the pool
 */
export class LocalWorkers implements Required<Workers> {
  private pool: Promise<Tinypool> | null = null
  /** The task that the first thread is running; `null` if it is idle. */
  private firstThreadTask: Promise<unknown> | null = null
  private firstThreadMs = 0
  private readonly firstThreadFiles = new Set<WorkItem['file']>()
  private singleWorkers: readonly LocalWorkers[] = []
  /** Number of threads. Capped at the number of seeds, because threads are slow to start. */
  readonly jobs: number
  private readonly seeds: SeedRange | null
  private isParallel: boolean
  /** Short enough for prompt Ctrl-C and progress updates, long enough to amortize messaging. */
  readonly targetTaskMs = 50
  /** Blocks of seeds run one at a time. */
  readonly maxGenerationsAhead = 1

  constructor(requestedJobs: number | undefined, seeds: SeedRange | null) {
    const threads = requestedJobs ?? availableParallelism()
    this.jobs = seeds === null ? threads : Math.min(threads, countSeeds(seeds))
    this.seeds = seeds
    this.isParallel = requestedJobs !== undefined && this.jobs > 1
  }

  async run(workItem: WorkItem, signal: AbortSignal): Promise<WorkResult> {
    try {
      return await this.dispatch(workItem, signal)
    } catch (error) {
      if (!(error instanceof StallError)) throw error
      const { seeds, kind } = workItem
      const { runs, message, location } = error.stall
      const seed = seeds.first + runs - 1
      // The results of earlier seeds were lost with the thread. Rerun them, so that the count does
      // not depend on task boundaries.
      const earlierResult = await this.run(
        { ...workItem, seeds: { first: seeds.first, last: seed - 1 } },
        signal,
      )
      return {
        ...earlierResult,
        runError: earlierResult.runError ?? {
          type: 'stuck',
          seed,
          kind,
          message: message + location,
        },
      }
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
    return !this.isParallel && this.firstThreadFiles.size === 1
  }

  private async dispatch(workItem: WorkItem, kill: AbortSignal): Promise<WorkResult> {
    // The determinism check needs a fresh thread to detect state that is kept outside the nodes.
    const usesFirstThread = this.seeds !== null && !workItem.checkDeterminism
    while (this.firstThreadTask !== null && !this.isParallel) await this.firstThreadTask
    kill.throwIfAborted()
    const options = { stall: workItem.stall, nodes: workItem.nodes, kill }
    if (!usesFirstThread || this.firstThreadTask !== null) {
      const threads = usesFirstThread ? this.jobs - 1 : this.jobs
      const getPool = () => (this.pool ??= createThreadPool('run-worker', threads))
      return await runInPool(getPool, 'run-worker', workItem, options)
    }
    const task = runOnFirstThread<WorkItem, never, WorkResult>('run-worker', workItem, options)
    this.firstThreadTask = task
      .then((result) => this.recordDuration(workItem, result))
      .catch(() => undefined)
      .finally(() => {
        this.firstThreadTask = null
      })
    await this.firstThreadTask
    return await task
  }

  /** Records how long the first thread took for a task, and decides whether to add threads. */
  private recordDuration({ file, seeds, kind }: WorkItem, { took: taskMs }: WorkResult): void {
    this.firstThreadMs += taskMs
    const scenarios = this.firstThreadFiles.add(file).size
    // Searches give no estimate of the remaining work.
    const remainingMs =
      kind !== 'seed' ? 0 : ((this.seeds!.last - seeds.last) * taskMs) / countSeeds(seeds)
    // Time spent at a breakpoint says nothing about the work that is left.
    this.isParallel ||=
      this.jobs > 1 &&
      !isDebugging() &&
      shouldAddThreads({ elapsedMs: this.firstThreadMs, remainingMs, scenarios })
  }
}
