import { availableParallelism } from 'node:os'
import { setImmediate } from 'node:timers/promises'
import type { Tinypool } from 'tinypool'
import { loadScenario } from '../loader/scenario-loader.ts'
import { doneHere } from '../threads/main-thread.ts'
import { isTimeForThreads } from '../threads/thread-policy.ts'
import { createThreadPool, restoreUsageError } from '../threads/thread-pool.ts'
import { createPulse, isDebugging, watchPulse } from '../threads/watchdog.ts'
import { type RunAnswer, type RunOrder, type RunTask, runTask, type Trouble } from '../workers/run-worker.ts'
import type { Workers } from './dispatcher.ts'
import { countOf, type SeedRange } from './seed-range.ts'

/** Runs seeds: in this thread until others would be faster, and then in those, which are started anew after they had to be killed. */
export class RunWorkers implements Workers {
  /** How many threads: no more than there are seeds, as each takes a while to load. */
  readonly jobs: number
  /** So short that Ctrl-C and progress are prompt, so long that messages cost nothing. */
  readonly taskLength = 50
  readonly ahead = 1
  private pool: Promise<Tinypool> | null = null
  private isHere: boolean
  private readonly lastSeed: number
  /** ms. */
  private spentHere = 0
  private readonly filesHere = new Set<RunOrder['file']>()
  private singles: readonly RunWorkers[] = []

  /**
   * @param jobs what was given as `--jobs`: several threads that were asked for run all seeds
   * @param seeds `null` where it is not known which are to come: then none is run in this thread
   */
  constructor(jobs: number | undefined, seeds: SeedRange | null) {
    const threads = jobs ?? availableParallelism()
    this.jobs = seeds === null ? threads : Math.min(threads, countOf(seeds))
    this.isHere = seeds !== null && (jobs === undefined || this.jobs === 1)
    this.lastSeed = seeds?.last ?? 0
  }

  get takeTurns(): boolean {
    return this.isHere && this.filesHere.size === 1
  }

  async run(order: RunOrder, signal: AbortSignal): Promise<RunAnswer> {
    signal.throwIfAborted()
    const { seeds, areGames, stall, nodes } = order
    const pulse = createPulse()
    const stop = new AbortController()
    const onAbort = () => stop.abort()
    signal.addEventListener('abort', onAbort)
    let stuck: Trouble | undefined
    const stopWatching = watchPulse(pulse, stall, nodes, ({ runs, message }) => {
      stuck = { type: 'stuck', seed: seeds.first + runs - 1, areGames, sentence: message }
      stop.abort()
    })
    try {
      return await this.runSomewhere({ ...order, pulse }, stop.signal)
    } catch (error) {
      if (stuck === undefined) throw restoreUsageError(error)
    } finally {
      stopWatching()
      signal.removeEventListener('abort', onAbort)
    }
    // The seeds before it went with the thread, and how many count must not depend on where the task began.
    const before = await this.run({ ...order, seeds: { first: seeds.first, last: stuck.seed - 1 } }, signal)
    return { ...before, trouble: before.trouble ?? stuck }
  }

  private async runSomewhere(task: RunTask, signal: AbortSignal): Promise<RunAnswer> {
    // Where a protocol keeps something outside its state, this shows only where nothing has been run before.
    if (this.isHere && !task.checkDeterminism) {
      // Between tasks, Ctrl-C is heard.
      await setImmediate(undefined, { signal })
      const answer = this.isHere ? await this.runHere(task) : null
      if (answer !== null) return answer
    }
    this.pool ??= createThreadPool('run-worker', this.jobs)
    return (await this.pool).run(task, { signal })
  }

  apart(): Workers[] {
    this.singles = Array.from({ length: this.jobs }, () => new RunWorkers(1, null))
    return [...this.singles]
  }

  async end(): Promise<void> {
    const { pool } = this
    this.pool = null
    await (await pool)?.destroy()
    await Promise.all(this.singles.map((single) => single.end()))
  }

  /** `null` when it takes too long, or for ever: then another thread has to do it from the beginning. */
  private async runHere(task: RunTask): Promise<RunAnswer | null> {
    const scenario = await loadScenario(task.file)
    const answer = doneHere(() => runTask(scenario, task))?.answer ?? null
    if (answer === null) new Int32Array(task.pulse).fill(0)
    if (answer === null || this.isTimeForThreads(task, answer)) this.isHere = false
    return answer
  }

  private isTimeForThreads({ file, seeds, areGames }: RunTask, { took }: RunAnswer): boolean {
    this.spentHere += took
    const scenarios = this.filesHere.add(file).size
    const left = areGames ? 0 : ((this.lastSeed - seeds.last) * took) / countOf(seeds)
    // Time spent at a breakpoint says nothing about the work that is left.
    return this.jobs > 1 && !isDebugging() && isTimeForThreads({ spent: this.spentHere, left, scenarios })
  }
}
