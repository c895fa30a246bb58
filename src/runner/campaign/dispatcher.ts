import { type Batch, emptyBatch, merged } from '../../explore/batch.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import type { Findings, RunAnswer, RunOrder } from '../workers/run-worker.ts'
import { countOf, joined, type SeedRange } from './seed-range.ts'

/** Who runs seeds: the threads of this process, or the workers of a queue. */
export interface Workers {
  /** How many tasks they are given at once, as of now. */
  readonly jobs: number
  /** Whether one thread does these one after the other, as of now. */
  readonly takeTurns?: boolean
  /** How long a task should take, ms. */
  readonly taskLength: number
  /** How many generations may be begun before the oldest has ended. */
  readonly ahead: number
  /** Rejects once the signal is aborted. */
  run(order: RunOrder, signal: AbortSignal): Promise<RunAnswer>
  /** As many workers of one job each, where it can be chosen who runs what. */
  apart?(): Workers[]
}

/** What came of a range of seeds or games. */
export interface RangeFindings extends Findings {
  /** Which of them were run: all, unless there was trouble or it was stopped. */
  readonly done: readonly SeedRange[]
}

/** How many seeds the first task has, as nothing is known of how long they take. */
const firstSeeds = 5

/** Cuts ranges into tasks, one range after the other, whenever the workers have room for one. */
export class Dispatcher {
  readonly workers: Workers
  private underWay = 0
  private onRoom: (() => void) | null = null
  /** Settles when all ranges so far are given out. */
  private turn: Promise<void> = Promise.resolve()
  private readonly perTask = new WeakMap<Scenario, { seeds: number; games: number }>()

  constructor(workers: Workers) {
    this.workers = workers
  }

  /** Settles when all that was asked for so far is given out, and there is room for more. */
  hungry(): Promise<void> {
    this.turn = this.turn.then(() => this.room())
    return this.turn
  }

  /** All seeds or games of an order; those that were done, if it is stopped. */
  async run(
    scenario: Scenario,
    order: RunOrder,
    signal: AbortSignal,
    progress: (more: Batch) => void,
  ): Promise<RangeFindings> {
    const kind = order.areGames ? 'games' : 'seeds'
    const perTask = this.perTask.get(scenario) ?? { seeds: firstSeeds, games: firstSeeds }
    this.perTask.set(scenario, perTask)
    const stops = new Map<number, AbortController>()
    const tasks: Promise<RangeFindings[]>[] = []
    const errors: unknown[] = []
    let last = signal.aborted ? -1 : order.seeds.last
    const endWith = (seed: number) => {
      last = Math.min(last, seed)
      for (const [first, stop] of stops) if (first > last) stop.abort()
    }
    const end = () => endWith(-1)
    const task = async (seeds: SeedRange): Promise<RangeFindings[]> => {
      const stop = new AbortController()
      stops.set(seeds.first, stop)
      this.underWay++
      try {
        const { batch, discoveries, trouble, took } = await this.workers.run({ ...order, seeds }, stop.signal)
        perTask[kind] = Math.ceil((countOf(seeds) * this.workers.taskLength) / Math.max(took, 1))
        // The trouble of the least seed is told, whoever is first: so tasks of lesser seeds come to their end.
        if (trouble !== null) endWith(trouble.seed)
        progress(batch)
        const done = batch[kind] === 0 ? [] : [{ first: seeds.first, last: seeds.first + batch[kind] - 1 }]
        return [{ batch, discoveries, trouble, done }]
      } catch (error) {
        if (stop.signal.aborted) return []
        errors.push(error)
        end()
        return []
      } finally {
        stops.delete(seeds.first)
        this.underWay--
        this.onRoom?.()
      }
    }
    signal.addEventListener('abort', end)
    this.turn = this.turn.then(async () => {
      for (let first = order.seeds.first; first <= last; ) {
        await this.room()
        if (first > last) break
        const count = Math.min(perTask[kind], this.shareOf(last - first + 1))
        tasks.push(task({ first, last: first + count - 1 }))
        first += count
      }
    })
    await this.turn
    const found = await Promise.all(tasks)
    signal.removeEventListener('abort', end)
    if (errors.length > 0) throw errors[0]
    return inSequence(scenario, found.flat())
  }

  /** Where nothing else is begun meanwhile, ever fewer towards the end, so that no thread waits long for the last one. */
  private shareOf(left: number): number {
    const { ahead, jobs, takeTurns } = this.workers
    return ahead > 1 || jobs === 1 || takeTurns ? left : Math.ceil(left / (2 * jobs))
  }

  private async room(): Promise<void> {
    while (this.underWay >= this.workers.jobs)
      await new Promise<void>((resolve) => {
        this.onRoom = resolve
      })
  }
}

/** Findings of ranges that follow each other, as one who runs them in their order has them: up to the first trouble. */
export function inSequence(scenario: Scenario, all: readonly RangeFindings[]): RangeFindings {
  const troubled = all.findIndex(({ trouble }) => trouble !== null)
  const counted = troubled === -1 ? all : all.slice(0, troubled + 1)
  return {
    batch: merged(emptyBatch(scenario), ...counted.map(({ batch }) => batch)),
    discoveries: counted.flatMap(({ discoveries }) => discoveries),
    trouble: all[troubled]?.trouble ?? null,
    done: joined(counted.flatMap(({ done }) => done)),
  }
}
