import { randomBytes } from 'node:crypto'
import type { Redis } from 'ioredis'
import { commandText } from '../../corpus/command-text.ts'
import { firstFailures } from '../../explore/batch.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { Workers } from '../campaign/dispatcher.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import type { RunAnswer, RunOrder } from '../workers/run-worker.ts'
import { type CodeVersion, codeVersionOf } from './code-version.ts'
import { failureLine } from './failure-line.ts'
import {
  heartbeat,
  type Job,
  JobStream,
  lease,
  type Message,
  type ShrinkOrder,
  type Shrunk,
  type Work,
} from './job-stream.ts'
import { complainer, connected, repeat, shownAddress } from './redis.ts'

interface QueueOptions {
  readonly url: string
  readonly files: readonly ScenarioFile[]
  /** After how long without any worker to give up, ms. */
  readonly wait: number
  readonly session: {
    /** Reports progress. */
    note(message: string): void
    /** Aborts the run, which then counts as unsuccessful. */
    giveUp(reason: string): void
  }
}

interface OpenJob {
  readonly job: Job
  readonly resolve: (answer: RunAnswer | Shrunk) => void
  takeovers: number
}

/** A job that so many workers did not survive is what ends them. */
const mostTakeovers = 10
/** After so many heartbeats, what is missing is not merely on its way. */
const patience = 3

/**
 * The workers of a queue, as a run sees them. The run alone knows which jobs are open: Redis may lose them, and then they
 * are published again; one may be done twice, and then the first answer counts.
 */
export class QueueWorkers implements Workers {
  /** So long that Redis costs nothing, so short that a failure is heard of at once. */
  readonly taskLength = 500
  private readonly options: QueueOptions
  private readonly code: CodeVersion
  private readonly connections: readonly Redis[]
  private readonly stream: JobStream
  private readonly loops: readonly Promise<void>[]
  private readonly ended = new AbortController()
  private readonly complain: (error: Error) => void
  private readonly open = new Map<number, OpenJob>()
  /** Times are counts of heartbeats: while this process is busy or suspended, nobody is late. */
  private readonly workers = new Map<string, { readonly threads: number; readonly heardAt: number }>()
  private readonly toldFailures = new Set<string>()
  private now = 0
  private attendedAt = 0
  /** When Redis last had a job or an answer. */
  private busyAt = 0
  private threads = 0
  private nextJob = 0
  private mayHaveLost = false

  /** @throws UsageError when the queue can't be reached, or does not take the run. */
  static async open(options: QueueOptions): Promise<QueueWorkers> {
    const code = await codeVersionOf(options.files)
    const redis = await connected(options.url)
    const stream = new JobStream(redis, randomBytes(6).toString('hex'))
    try {
      const major = /redis_version:(\d+)/.exec(await redis.info('server'))?.[1]
      if (Number(major) < 7) throw new Error(`version ${major}`)
      await stream.publish(code, [])
      return new QueueWorkers(options, code, stream, redis, await connected(options.url))
    } catch (error) {
      redis.disconnect()
      throw new UsageError(
        `Expected ${shownAddress(options.url)} to be a single Redis 7 or newer, where keys lightcone:* can be written, got: ${(error as Error).message}`,
      )
    }
  }

  private constructor(
    options: QueueOptions,
    code: CodeVersion,
    stream: JobStream,
    redis: Redis,
    waiting: Redis,
  ) {
    this.options = options
    this.code = code
    this.stream = stream
    this.connections = [redis, waiting]
    this.complain = complainer(options.url, (text) => options.session.note(text))
    const { signal } = this.ended
    const hear = async () => {
      for (const message of await stream.hear(waiting)) this.heard(message)
    }
    this.loops = [
      repeat(signal, 0, hear, this.failed),
      repeat(signal, heartbeat, () => this.keep(), this.failed),
      repeat(signal, heartbeat, async () => this.callRoll(), this.failed),
    ]
  }

  /** More than are being done, so that whoever is done or joins finds one. */
  get jobs(): number {
    return 3 * this.threads + 2
  }

  /** So many that the others have work until the lease of a dead worker has run out. */
  get ahead(): number {
    return 16 * this.jobs
  }

  async run({ file, ...run }: RunOrder, signal: AbortSignal): Promise<RunAnswer> {
    const answer = (await this.ask(file, { run }, signal)) as RunAnswer
    for (const failure of firstFailures(answer.batch)) {
      const key = `${file.path} ${failure.property}`
      if (!this.toldFailures.has(key)) this.options.session.note(failureLine(file.name, failure))
      this.toldFailures.add(key)
    }
    return answer
  }

  async shrink(file: ScenarioFile, shrink: ShrinkOrder, signal: AbortSignal): Promise<Shrunk> {
    return (await this.ask(file, { shrink }, signal)) as Shrunk
  }

  async end(): Promise<void> {
    this.ended.abort()
    // What can't be removed now expires.
    await this.stream.remove().catch(() => undefined)
    for (const connection of this.connections) connection.disconnect()
    await Promise.all(this.loops)
  }

  private ask(file: ScenarioFile, work: Work, signal: AbortSignal): Promise<RunAnswer | Shrunk> {
    signal.throwIfAborted()
    const job = { ...work, number: this.nextJob++, scenario: this.options.files.indexOf(file) }
    return new Promise((resolve, reject) => {
      this.open.set(job.number, { job, resolve, takeovers: 0 })
      signal.addEventListener('abort', () => {
        this.open.delete(job.number)
        reject(signal.reason)
      })
      this.stream.add(job).catch(this.failed)
    })
  }

  private readonly failed = (error: Error): void => {
    this.mayHaveLost = true
    this.complain(error)
  }

  private heard(message: Message): void {
    const { session, files } = this.options
    if (message.type === 'alive') {
      const { worker, threads } = message
      if (!this.workers.has(worker)) {
        session.note(`Worker ${worker} joins with ${threads} ${threads === 1 ? 'thread' : 'threads'}.`)
        this.threads += threads
      }
      this.workers.set(worker, { threads, heardAt: this.now })
      this.attendedAt = this.now
    } else if (message.type === 'refusal') this.part(message.worker, `takes no part: ${message.reason}`)
    else if (message.type === 'answer') {
      this.busyAt = this.now
      this.open.get(message.job)?.resolve(message.answer)
      this.open.delete(message.job)
    } else {
      const open = this.open.get(message.job)
      if (open === undefined || ++open.takeovers !== mostTakeovers) return
      const { job } = open
      const what =
        'run' in job
          ? `${job.run.areGames ? 'games' : 'seeds'} ${job.run.seeds.first}..${job.run.seeds.last}`
          : 'a failure'
      session.giveUp(
        `Giving up: ${mostTakeovers} workers ended while they had ${what} of ${files[job.scenario]!.name}; do they run out of memory?`,
      )
    }
  }

  private part(worker: string, why: string): void {
    this.threads -= this.workers.get(worker)?.threads ?? 0
    this.workers.delete(worker)
    this.options.session.note(`Worker ${worker} ${why}`)
  }

  private async keep(): Promise<void> {
    const unanswered = await this.stream.keep()
    if (unanswered !== 0 || this.open.size === 0) this.busyAt = this.now
    const isLost = unanswered === null || this.mayHaveLost || this.now - this.busyAt >= patience
    if (!isLost || this.ended.signal.aborted) return
    this.mayHaveLost = false
    const jobs = [...this.open.values()].map(({ job }) => job)
    await this.stream.publish(this.code, jobs)
    this.options.session.note(`The queue has the ${jobs.length} open jobs again.`)
  }

  private callRoll(): void {
    const { session, url, wait } = this.options
    for (const [worker, { heardAt }] of this.workers)
      if ((this.now - heardAt) * heartbeat >= lease) this.part(worker, 'is silent; its jobs go to others.')
    const alone = this.now++ - this.attendedAt
    if (alone === patience && this.workers.size === 0)
      session.note(
        `Waiting for workers. In a checkout of the same code:\n  ${commandText('worker', shownAddress(url))}`,
      )
    if (alone === Math.ceil(wait / heartbeat) + 1)
      session.giveUp(`Giving up: no worker for ${wait / 1000} s. Start some, or allow more time with --wait.`)
  }
}
