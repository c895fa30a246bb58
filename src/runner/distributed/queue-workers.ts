import { randomBytes } from 'node:crypto'
import type { Redis } from 'ioredis'
import { formatCommand } from '../../corpus/shell-command.ts'
import { type Failure, firstFailures } from '../../explore/batch.ts'
import { formatRunName } from '../../explore/guided/run-name.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { pluralize } from '../../simulator/kernel/number-format.ts'
import { identifyFailure } from '../../simulator/simulation/properties/failure-identity.ts'
import type { Workers } from '../campaign/dispatcher.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import type { WorkItem, WorkResult } from '../workers/run-worker.ts'
import { type CodeVersion, computeCodeVersion } from './code-version.ts'
import {
  HEARTBEAT_MS,
  type Job,
  JobStream,
  LEASE_MS,
  type Message,
  type ShrinkRequest,
  type ShrinkResult,
  type Work,
} from './job-stream.ts'
import { connectToRedis, createErrorReporter, redactUrl, repeat } from './redis.ts'

interface QueueOptions {
  readonly url: string
  readonly files: readonly ScenarioFile[]
  /** Give up after this long without any worker, in ms. */
  readonly wait: number
  readonly session: {
    /** Reports progress. */
    warn(message: string): void
    /** Aborts the run, which then counts as unsuccessful. */
    giveUp(reason: string): void
  }
}

interface OpenJob {
  readonly job: Job
  readonly resolve: (result: WorkResult | ShrinkResult) => void
  /** How often a worker has claimed the job after another worker's lease expired. */
  takeovers: number
}

/** A job that has been taken over this many times is assumed to crash its workers. */
const MAX_TAKEOVERS = 10
/** After this many heartbeats, a missing job or worker is no longer assumed to be in transit. */
const GRACE_HEARTBEATS = 3

/**
 * The coordinator's side of the Redis queue. The coordinator is the source of truth for open jobs:
 * if Redis loses them, it publishes them again. A job may therefore run twice, and the first result
 * wins.
 */
export class QueueWorkers implements Workers {
  /** Long enough to amortize Redis round trips, short enough to report failures promptly. */
  readonly targetTaskMs = 500
  private readonly options: QueueOptions
  private readonly codeVersion: CodeVersion
  private readonly connections: readonly Redis[]
  private readonly stream: JobStream
  private readonly loops: readonly Promise<void>[]
  private readonly ended = new AbortController()
  private readonly reportError: (error: Error) => void
  private readonly openJobs = new Map<number, OpenJob>()
  /**
   * The live workers, by name. Times are in ticks of the logical clock `now`, so workers do not
   * time out while this process is busy or suspended.
   */
  private readonly workers = new Map<
    string,
    { readonly threads: number; readonly lastHeartbeatAt: number }
  >()
  private readonly reportedFailures = new Set<string>()
  /** Logical clock: the number of the coordinator's heartbeats so far. */
  private now = 0
  private lastWorkerSeenAt = 0
  /** The last time at which Redis held a job or delivered a result. */
  private lastActivityAt = 0
  private threads = 0
  private nextJob = 0
  private mayHaveLostJobs = false

  /** @throws UsageError if Redis is unreachable or rejects the run. */
  static async open(options: QueueOptions): Promise<QueueWorkers> {
    const codeVersion = await computeCodeVersion(options.files)
    const redis = await connectToRedis(options.url)
    const stream = new JobStream(redis, randomBytes(6).toString('hex'))
    try {
      const major = /redis_version:(\d+)/.exec(await redis.info('server'))?.[1]
      if (Number(major) < 7) throw new Error(`version ${major}`)
      await stream.publish(codeVersion, [])
      return new QueueWorkers(
        options,
        codeVersion,
        stream,
        redis,
        await connectToRedis(options.url),
      )
    } catch (error) {
      redis.disconnect()
      throw new UsageError(
        `Expected ${redactUrl(options.url)} to be a single Redis 7 or newer, where keys lightcone:* can be written, got: ${(error as Error).message}`,
      )
    }
  }

  private constructor(
    options: QueueOptions,
    codeVersion: CodeVersion,
    stream: JobStream,
    redis: Redis,
    blockingConnection: Redis,
  ) {
    this.options = options
    this.codeVersion = codeVersion
    this.stream = stream
    this.connections = [redis, blockingConnection]
    this.reportError = createErrorReporter(options.url, (text) => options.session.warn(text))
    const { signal } = this.ended
    const receive = async () => {
      for (const message of await stream.receiveMessages(blockingConnection))
        this.handleMessage(message)
    }
    this.loops = [
      repeat(signal, 0, receive, this.onRedisError),
      repeat(signal, HEARTBEAT_MS, () => this.republishIfLost(), this.onRedisError),
      repeat(signal, HEARTBEAT_MS, async () => this.checkWorkers(), this.onRedisError),
    ]
  }

  /** More jobs than threads, so that an idle or new worker always finds one. */
  get jobs(): number {
    return 3 * this.threads + 2
  }

  /**
   * How many blocks of seeds may run ahead of the oldest unfinished one: enough to keep the other
   * workers busy until a dead worker's lease expires.
   */
  get maxGenerationsAhead(): number {
    return 16 * this.jobs
  }

  async run({ file, ...run }: WorkItem, signal: AbortSignal): Promise<WorkResult> {
    const result = (await this.submit(file, { run }, signal)) as WorkResult
    for (const failure of firstFailures(result.batch)) {
      const key = `${file.path} ${identifyFailure(failure)}`
      if (!this.reportedFailures.has(key))
        this.options.session.warn(formatFailureLine(file.name, failure))
      this.reportedFailures.add(key)
    }
    return result
  }

  async shrink(
    file: ScenarioFile,
    shrink: ShrinkRequest,
    signal: AbortSignal,
  ): Promise<ShrinkResult> {
    return (await this.submit(file, { shrink }, signal)) as ShrinkResult
  }

  async end(): Promise<void> {
    this.ended.abort()
    // If removal fails, the keys expire.
    await this.stream.remove().catch(() => undefined)
    for (const connection of this.connections) connection.disconnect()
    await Promise.all(this.loops)
  }

  private submit(
    file: ScenarioFile,
    work: Work,
    signal: AbortSignal,
  ): Promise<WorkResult | ShrinkResult> {
    signal.throwIfAborted()
    const job = { ...work, number: this.nextJob++, scenario: this.options.files.indexOf(file) }
    return new Promise((resolve, reject) => {
      this.openJobs.set(job.number, { job, resolve, takeovers: 0 })
      signal.addEventListener('abort', () => {
        this.openJobs.delete(job.number)
        reject(signal.reason)
      })
      this.stream.add(job).catch(this.onRedisError)
    })
  }

  private readonly onRedisError = (error: Error): void => {
    this.mayHaveLostJobs = true
    this.reportError(error)
  }

  private handleMessage(message: Message): void {
    const { session, files } = this.options
    if (message.type === 'alive') {
      const { worker, threads } = message
      if (!this.workers.has(worker)) {
        session.warn(`Worker ${worker} joins with ${pluralize(threads, 'thread')}.`)
        this.threads += threads
      }
      this.workers.set(worker, { threads, lastHeartbeatAt: this.now })
      this.lastWorkerSeenAt = this.now
    } else if (message.type === 'refusal')
      this.removeWorker(message.worker, `left the run: ${message.reason}`)
    else if (message.type === 'answer') {
      this.lastActivityAt = this.now
      this.openJobs.get(message.job)?.resolve(message.answer)
      this.openJobs.delete(message.job)
    } else {
      const openJob = this.openJobs.get(message.job)
      if (openJob === undefined || ++openJob.takeovers !== MAX_TAKEOVERS) return
      const { job } = openJob
      const description =
        'run' in job
          ? `${job.run.isGuided ? 'guided runs' : 'seeds'} ${job.run.seeds.first}..${job.run.seeds.last}`
          : 'a failure'
      session.giveUp(
        `Giving up: ${MAX_TAKEOVERS} workers ended while they had ${description} of ${files[job.scenario]!.name}; do they run out of memory?`,
      )
    }
  }

  private removeWorker(worker: string, reason: string): void {
    this.threads -= this.workers.get(worker)?.threads ?? 0
    this.workers.delete(worker)
    this.options.session.warn(`Worker ${worker} ${reason}`)
  }

  private async republishIfLost(): Promise<void> {
    // The number of jobs that Redis holds; `null` if it has lost the run.
    const unfinished = await this.stream.refreshExpiry()
    if (unfinished !== 0 || this.openJobs.size === 0) this.lastActivityAt = this.now
    const isLost =
      unfinished === null ||
      this.mayHaveLostJobs ||
      this.now - this.lastActivityAt >= GRACE_HEARTBEATS
    if (!isLost || this.ended.signal.aborted) return
    this.mayHaveLostJobs = false
    const jobs = [...this.openJobs.values()].map(({ job }) => job)
    await this.stream.publish(this.codeVersion, jobs)
    this.options.session.warn(`Republished ${jobs.length} open jobs to the queue.`)
  }

  private checkWorkers(): void {
    const { session, url, wait } = this.options
    for (const [worker, { lastHeartbeatAt }] of this.workers)
      if ((this.now - lastHeartbeatAt) * HEARTBEAT_MS >= LEASE_MS)
        this.removeWorker(worker, 'is not responding; its jobs are reassigned.')
    const ticksWithoutWorker = this.now++ - this.lastWorkerSeenAt
    if (ticksWithoutWorker === GRACE_HEARTBEATS && this.workers.size === 0)
      session.warn(
        `Waiting for workers. In a checkout of the same code:\n  ${formatCommand('worker', redactUrl(url))}`,
      )
    if (ticksWithoutWorker === Math.ceil(wait / HEARTBEAT_MS) + 1)
      session.giveUp(
        `Giving up: no worker for ${wait / 1000} s. Start some, or allow more time with --wait.`,
      )
  }
}

/** Formats a failure as one line, for printing before the final report. */
export function formatFailureLine(scenario: string, { seed, property }: Failure): string {
  return `✗ ${scenario}, ${formatRunName(seed)}: '${property}' does not hold`
}
