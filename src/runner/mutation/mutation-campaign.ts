import { setMaxListeners } from 'node:events'
import type { Tinypool } from 'tinypool'
import type { SeedRange } from '../campaign/seed-range.ts'
import { createThreadPool } from '../threads/thread-pool.ts'
import { createPulse, pulseLayout, watchPulse } from '../threads/watchdog.ts'
import type { MutantTask, OriginalTask } from '../workers/mutate-worker.ts'
import type { PlantedCode } from './instrumented-bundle.ts'
import type { Fate, Original, Outset } from './trial.ts'

export interface CampaignOptions {
  readonly jobs: number
  readonly seeds: SeedRange
  /** Whether an adversary plays after the seeds. */
  readonly plays: boolean
  /** How long a handler may take, ms of real time. */
  readonly stall: number
  readonly signal: AbortSignal
}

/** Threads that try mutants. */
export class Campaign {
  private readonly planted: PlantedCode
  private readonly options: CampaignOptions
  private readonly pool: Promise<Tinypool>

  constructor(planted: PlantedCode, options: CampaignOptions) {
    this.planted = planted
    this.options = options
    // Every scenario listens while it waits for its turn.
    setMaxListeners(0, options.signal)
    this.pool = createThreadPool('mutate-worker', options.jobs)
  }

  /** What a scenario comes to before anything is changed. */
  async outsetOf(scenario: number): Promise<Outset> {
    const { seeds, plays } = this.options
    const task = { scenario, seeds, plays }
    const outset = await this.run<Omit<OriginalTask, keyof Common>, Outset>(task)
    if (!('lost' in outset)) return outset
    const { lost, begun } = outset
    const number = seeds.first + begun - 1
    return { originals: [], betrayal: lost === null ? null : { scenario, type: 'seed', number, by: lost } }
  }

  /** What comes of each mutant, as it is known; in no order. */
  async fates(
    mutants: readonly number[],
    originals: readonly Original[],
    told: (mutant: number, fate: Fate) => void,
  ): Promise<void> {
    const left = mutants.values()
    const work = async () => {
      for (const mutant of left) {
        if (this.options.signal.aborted) return
        const fate = await this.fateOf(mutant, originals)
        if (fate !== null) told(mutant, fate)
      }
    }
    await Promise.all(Array.from({ length: this.options.jobs }, work))
  }

  async end(): Promise<void> {
    await (await this.pool).destroy()
  }

  private async fateOf(mutant: number, originals: readonly Original[]): Promise<Fate | null> {
    const others = originals.filter(({ reached }) => reached[mutant] === 0)
    const concerned = originals.filter(({ reached }) => reached[mutant] === 1)
    if (concerned.length === 0) return { type: 'never ran' }
    const elsewhere = new Set(
      others.flatMap(({ scenario, shows }) => shows.map((name) => `${scenario} ${name}`)),
    )
    const mustShow = concerned.flatMap(({ scenario, type, number, shows }) =>
      shows
        .filter((name) => !elsewhere.has(`${scenario} ${name}`))
        .map((name) => ({ scenario, type, number, name })),
    )
    const trials = concerned.map(({ scenario, type, number, hash }) => ({ scenario, type, number, hash }))
    const fate = await this.run<Omit<MutantTask, keyof Common>, Fate>({ mutant, trials, mustShow })
    if (!('lost' in fate)) return fate
    if (fate.lost === null) return null
    const { scenario, type, number } = trials[fate.begun - 1] ?? trials[0]!
    return { type: 'killed', betrayal: { scenario, type, number, by: fate.lost } }
  }

  private async run<Task, Answer>(task: Task): Promise<Answer | Lost> {
    const { code, planting } = this.planted
    const { stall, signal } = this.options
    const pulse = createPulse()
    const stop = new AbortController()
    const onAbort = () => stop.abort()
    signal.addEventListener('abort', onAbort)
    let lost: string | null = null
    const stopWatching = watchPulse(pulse, stall, [], ({ message }) => {
      lost = message
      stop.abort()
    })
    try {
      const whole = { ...task, code, mutants: planting.mutants.length, pulse }
      return await (await this.pool).run(whole, { signal: stop.signal })
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ERR_WORKER_OUT_OF_MEMORY') lost = 'it takes all memory'
      else if (!stop.signal.aborted) throw error
      return { lost, begun: new Int32Array(pulse)[pulseLayout.runsAt]! }
    } finally {
      stopWatching()
      signal.removeEventListener('abort', onAbort)
    }
  }
}

/** What all tasks have. */
type Common = Pick<OriginalTask, 'code' | 'mutants' | 'pulse'>

/** A thread that had to be ended. */
interface Lost {
  /** Why, in a sentence; `null` if it was by Ctrl-C. */
  readonly lost: string | null
  /** How many runs had begun. */
  readonly begun: number
}
