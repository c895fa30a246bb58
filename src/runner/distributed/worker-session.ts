import { setMaxListeners } from 'node:events'
import type { Redis } from 'ioredis'
import type { Explanation } from '../../explore/explain/explain.ts'
import { explanationText } from '../../explore/explain/explanation-text.ts'
import { explainedFailureOf } from '../../explore/replay/failure-of.ts'
import { RunWorkers } from '../campaign/seed-pool.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { inThread } from '../threads/thread-task.ts'
import type { ExplainNote, ExplainTask } from '../workers/explain-worker.ts'
import type { RunAnswer } from '../workers/run-worker.ts'
import { type CodeVersion, filesWith } from './code-version.ts'
import {
  heartbeat,
  type Job,
  type JobStream,
  lease,
  type ShrinkOrder,
  type Shrunk,
  type Taken,
} from './job-stream.ts'
import { repeat } from './redis.ts'

interface Worker {
  readonly name: string
  readonly threads: number
  /** Reports progress. */
  readonly log: (message: string) => void
  readonly complain: (error: Error) => void
  /** Looks which files it has now, to be asked for by name. */
  readonly offered: () => (name: string) => readonly ScenarioFile[]
}

/** A worker's work for one run, in threads of its own: no code of an earlier run is left in them. */
export class Shift {
  private readonly worker: Worker
  private readonly stream: JobStream
  private readonly code: CodeVersion
  private readonly waiting: Redis
  private readonly threads: RunWorkers
  private readonly stop = new AbortController()
  /** The jobs in hand, by their entries. */
  private readonly held = new Map<string, Promise<void>>()
  private files: readonly ScenarioFile[] = []
  /** Settles when all code that threads have read is known to be the same; no answer overtakes that. */
  private verified: Promise<unknown> = Promise.resolve()
  private searchedAt = Number.NEGATIVE_INFINITY
  private done = 0

  /** @param waiting a connection that is the shift's, to wait on and to close */
  constructor(worker: Worker, stream: JobStream, code: CodeVersion, waiting: Redis) {
    this.worker = worker
    this.stream = stream
    this.code = code
    this.waiting = waiting
    this.threads = new RunWorkers(worker.threads, null)
    setMaxListeners(0, this.stop.signal)
    this.work().catch((error: Error) => this.end(error.message))
  }

  get isOver(): boolean {
    return this.stop.signal.aborted
  }

  /** @param reason why it leaves a run that goes on; its jobs are then free for others at once */
  async end(reason?: string): Promise<void> {
    if (this.isOver) return
    const { stream, worker } = this
    const entries = [...this.held.keys()]
    this.stop.abort()
    this.waiting.disconnect()
    worker.log(
      `Run ${stream.id}: ${this.done} jobs done.${reason === undefined ? '' : ` Takes no part: ${reason}`}`,
    )
    if (reason !== undefined)
      await Promise.allSettled([
        stream.hold(worker.name, entries, 0),
        stream.tell({ type: 'refusal', worker: worker.name, reason }),
      ])
    await this.threads.end()
  }

  private async work(): Promise<void> {
    const { stream, held } = this
    const { name, threads, complain, offered } = this.worker
    this.files = await filesWith(this.code, offered())
    this.worker.log(`Run ${stream.id}: the code is the same; working.`)
    const beat = async () => {
      await Promise.all([
        stream.tell({ type: 'alive', worker: name, threads }),
        stream.hold(name, [...held.keys()], lease),
      ])
    }
    const { signal } = this.stop
    await Promise.all([
      repeat(signal, heartbeat, beat, complain),
      repeat(signal, 0, () => this.takeJobs(), complain),
    ])
  }

  private async takeJobs(): Promise<void> {
    const { held, stream, worker } = this
    // One more than there are threads, so that none waits for the network.
    const room = worker.threads + 1 - held.size
    if (room <= 0) return await Promise.race(held.values())
    const abandoned = await this.abandoned(room)
    for (const taken of abandoned.length > 0 ? abandoned : await stream.take(this.waiting, worker.name, room))
      if (!held.has(taken.entry))
        held.set(
          taken.entry,
          this.answer(taken).finally(() => held.delete(taken.entry)),
        )
  }

  private async abandoned(count: number): Promise<Taken[]> {
    if (performance.now() - this.searchedAt < heartbeat) return []
    const all = await this.stream.takeOver(this.worker.name, count)
    if (all.length === 0) this.searchedAt = performance.now()
    for (const { job } of all) await this.stream.tell({ type: 'takeover', job: job.number })
    return all
  }

  private async answer({ entry, job }: Taken): Promise<void> {
    try {
      const answer = await this.answerTo(job)
      if (this.isOver) return
      // If this is lost, the job's lease runs out.
      await this.stream.tell({ type: 'answer', job: job.number, answer }, entry).catch(this.worker.complain)
      this.done++
    } catch (error) {
      // What is wrong with this machine is no finding, and another may be able to.
      await this.end(error instanceof Error ? error.message : String(error))
    }
  }

  private async answerTo(job: Job): Promise<RunAnswer | Shrunk> {
    const file = this.files[job.scenario]!
    const { signal } = this.stop
    const answer = await ('run' in job
      ? this.threads.run({ ...job.run, file }, signal)
      : shrunk(file, job.shrink, signal))
    // Threads read a scenario when they first need it, and somebody may have pulled other code since the shift began.
    if ('text' in answer || answer.hasLoaded) {
      const code = { ...this.code, scenarios: [this.code.scenarios[job.scenario]!] }
      this.verified = this.verified.then(() => filesWith(code, () => [file]))
    }
    await this.verified
    return answer
  }
}

async function shrunk(file: ScenarioFile, order: ShrinkOrder, kill: AbortSignal): Promise<Shrunk> {
  const { failure, budget, stall, nodes } = order
  const { engine, scenario, property } = failure
  const task = { file, seed: null, failure, property, also: [], alone: true, budget }
  try {
    const explanation = await inThread<ExplainTask, ExplainNote, Explanation>('explain-worker', task, {
      stall,
      nodes,
      kill,
    })
    return {
      failure: explainedFailureOf(explanation, { engine, scenario }),
      text: explanationText(explanation, { full: false }),
    }
  } catch (error) {
    return { failure: null, text: (error as Error).message }
  }
}
