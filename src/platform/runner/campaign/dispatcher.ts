import { type Batch, emptyBatch, mergeBatches } from '../../../search/campaign/batch.ts'
import { findBlockEnd } from '../../../search/campaign/stages.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { getEventCost } from '../../../simulator/simulation/scenario/event-cost.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import type { Findings, WorkItem, WorkResult } from '../workers/run-worker.ts'
import { countSeeds, mergeRanges, type SeedRange } from './generations.ts'

/** Executes seeds, either on this process's threads or on the workers of a queue. */
export interface Workers {
  /** Current number of tasks that may run concurrently. */
  readonly jobs: number
  /** True while a single thread executes the tasks sequentially. */
  readonly isSingleThreaded?: boolean
  /** Target duration of one task, in wall-clock ms. */
  readonly targetTaskMs: number
  /**
   * Number of generations (seed ranges with their guided runs) that may start before the oldest one
   * finishes.
   */
  readonly maxGenerationsAhead: number
  /** Rejects once the signal is aborted. */
  run(workItem: WorkItem, signal: AbortSignal): Promise<WorkResult>
  /**
   * Returns one single-job `Workers` per job. Present only if tasks can be assigned to specific
   * workers.
   */
  splitIntoSingleWorkers?(): Workers[]
}

/** The results of a range of seeds or guided runs. */
export interface RangeFindings extends Findings {
  /** The subranges that ran: all of them, unless the range hit an error or was aborted. */
  readonly done: readonly SeedRange[]
}

/** Number of seeds in the first task, before any timing is known. */
const INITIAL_TASK_SIZE = 5

interface Thrown {
  readonly error: unknown
}

/** `null` if the task was aborted. */
type TaskResult = RangeFindings | Thrown | null

/** Splits ranges into tasks and dispatches them in order as workers become free. */
export class Dispatcher {
  readonly workers: Workers
  private inFlight = 0
  private onWorkerFree: (() => void) | null = null
  /** Resolves when all ranges submitted so far have been dispatched. */
  private dispatchQueue = Promise.resolve()
  /** For each scenario, how many seeds or guided runs fill one task. */
  private readonly taskSizesByScenario = new WeakMap<
    Scenario,
    { seeds: number; guidedRuns: number }
  >()

  constructor(workers: Workers) {
    this.workers = workers
  }

  /** Resolves when all submitted work has been dispatched and a worker is free. */
  waitForCapacity(): Promise<void> {
    this.dispatchQueue = this.dispatchQueue.then(() => this.waitForFreeWorker())
    return this.dispatchQueue
  }

  /**
   * Runs the seeds or guided runs of a request. If aborted, returns the completed part.
   * @param progress Receives the results that count, in the order of their seeds.
   * @param endsAtFailure Ends with the first block of seeds that has a failure. Later blocks start
   *   as soon as a worker is free, and are discarded, so a range without failures never waits.
   */
  async run(
    scenario: Scenario,
    workItem: WorkItem,
    signal: AbortSignal,
    progress: (increment: Batch) => void,
    endsAtFailure = false,
  ): Promise<RangeFindings> {
    const kind = workItem.kind === 'seed' ? 'seeds' : 'guidedRuns'
    const taskSizes = getOrCreate(this.taskSizesByScenario, scenario, () => {
      const size = Math.ceil(INITIAL_TASK_SIZE / getEventCost(scenario))
      return { seeds: size, guidedRuns: size }
    })
    const controllers = new Map<number, AbortController>()
    const findEnd = (seed: number) => (endsAtFailure ? findBlockEnd(seed) : Infinity)
    const results: RangeFindings[] = []
    let collected = Promise.resolve()
    let thrown: Thrown | undefined
    let lastCounted = Infinity
    let last = signal.aborted ? -1 : workItem.seeds.last
    const stopAfter = (seed: number) => {
      last = Math.min(last, seed)
      for (const [first, controller] of controllers) if (first > last) controller.abort()
    }
    const abortAll = () => stopAfter(-1)
    const runTask = async (seeds: SeedRange): Promise<TaskResult> => {
      const blockEnd = findEnd(seeds.first)
      const controller = new AbortController()
      controllers.set(seeds.first, controller)
      this.inFlight++
      try {
        const { took, ...findings } = await this.workers.run(
          { ...workItem, seeds },
          controller.signal,
        )
        const { batch, runError } = findings
        taskSizes[kind] = Math.ceil(
          (countSeeds(seeds) * this.workers.targetTaskMs) / Math.max(took, 1),
        )
        // Report the error of the lowest seed regardless of timing, so let tasks with lower seeds
        // finish.
        if (runError !== null) stopAfter(runError.seed)
        if (batch.failed > 0) {
          lastCounted = Math.min(lastCounted, blockEnd)
          // Later tasks are short, and finish. Aborting one would terminate its thread, which is slow
          // to replace.
          last = Math.min(last, blockEnd)
        }
        const done =
          batch[kind] === 0 ? [] : [{ first: seeds.first, last: seeds.first + batch[kind] - 1 }]
        return { ...findings, done }
      } catch (error) {
        if (controller.signal.aborted) return null
        // An earlier task may still end the range, in which case one worker would never have got here.
        stopAfter(seeds.first)
        return { error }
      } finally {
        controllers.delete(seeds.first)
        this.inFlight--
        this.onWorkerFree?.()
      }
    }
    const collect = (seeds: SeedRange, task: Promise<TaskResult>) => {
      collected = collected.then(async () => {
        const result = await task
        if (result === null || seeds.first > lastCounted) return
        if ('error' in result || result.runError !== null) lastCounted = seeds.last
        if ('error' in result) thrown = result
        else {
          results.push(result)
          progress(result.batch)
        }
      })
    }
    signal.addEventListener('abort', abortAll)
    this.dispatchQueue = this.dispatchQueue.then(async () => {
      for (let first = workItem.seeds.first; first <= last;) {
        await this.waitForFreeWorker()
        if (first > last) break
        const count = Math.min(taskSizes[kind], this.maxTaskSize(last - first + 1))
        const seeds = { first, last: Math.min(first + count - 1, findEnd(first)) }
        collect(seeds, runTask(seeds))
        first = seeds.last + 1
      }
    })
    await this.dispatchQueue
    await collected
    signal.removeEventListener('abort', abortAll)
    if (thrown !== undefined) throw thrown.error
    return concatFindings(scenario, results)
  }

  /**
   * If no other range can overlap this one, tasks get smaller toward its end so that no thread
   * idles for long.
   */
  private maxTaskSize(remaining: number): number {
    const { maxGenerationsAhead, jobs, isSingleThreaded } = this.workers
    return maxGenerationsAhead > 1 || jobs === 1 || isSingleThreaded
      ? remaining
      : Math.ceil(remaining / (2 * jobs))
  }

  private async waitForFreeWorker(): Promise<void> {
    while (this.inFlight >= this.workers.jobs)
      await new Promise<void>((resolve) => {
        this.onWorkerFree = resolve
      })
  }
}

/**
 * Merges the results of consecutive ranges up to the first error, as a sequential run would produce
 * them.
 */
export function concatFindings(scenario: Scenario, all: readonly RangeFindings[]): RangeFindings {
  const errorIndex = all.findIndex(({ runError }) => runError !== null)
  const counted = errorIndex === -1 ? all : all.slice(0, errorIndex + 1)
  const searchPosition = counted[0]?.searchPosition
  return {
    batch: mergeBatches(emptyBatch(scenario), ...counted.map(({ batch }) => batch)),
    discoveries: counted.flatMap(({ discoveries }) => discoveries),
    runError: all[errorIndex]?.runError ?? null,
    slowProperty: all.find(({ slowProperty }) => slowProperty)?.slowProperty,
    printingPlan: counted.find(({ printingPlan }) => printingPlan)?.printingPlan,
    firstVisits: counted.flatMap(({ firstVisits = [] }) => firstVisits),
    clearedRuns: counted.flatMap(({ clearedRuns = [] }) => clearedRuns),
    ...(searchPosition && { searchPosition }),
    done: mergeRanges(counted.flatMap(({ done }) => done)),
  }
}

export function isPassing({ batch, runError }: Pick<Findings, 'batch' | 'runError'>): boolean {
  return batch.failed === 0 && runError === null
}
