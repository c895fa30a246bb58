import { randomBytes } from 'node:crypto'
import type { Redis } from 'ioredis'
import { type Failure, firstFailures } from '../../../search/campaign/batch.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import { identifyFailure } from '../../../simulator/simulation/properties/failure-identity.ts'
import { formatCommand } from '../../shell-command.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import type { WorkItem, WorkResult } from '../workers/run-worker.ts'
import { computeCodeVersion } from './code-version.ts'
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
    /** Reports a failure as soon as a worker has found it. */
    printFailure(scenario: string, failure: Failure): void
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

export interface QueueWorkers {
  /** Long enough to amortize Redis round trips, short enough to report failures promptly. */
  readonly targetTaskMs: number
  /** More jobs than threads, so that an idle or new worker always finds one. */
  readonly jobs: number
  /**
   * How many blocks of seeds may run ahead of the oldest unfinished one: enough to keep the other
   * workers busy until a dead worker's lease expires.
   */
  readonly maxGenerationsAhead: number
  readonly run: (item: WorkItem, signal: AbortSignal) => Promise<WorkResult>
  readonly shrink: (
    file: ScenarioFile,
    shrink: ShrinkRequest,
    signal: AbortSignal,
  ) => Promise<ShrinkResult>
  readonly end: () => Promise<void>
}

/**
 * Opens the coordinator's side of the Redis queue. The coordinator is the source of truth for open
 * jobs: if Redis loses them, it publishes them again. A job may therefore run twice, and the first
 * result wins.
 * @throws UsageError if Redis is unreachable or rejects the run.
 */
export async function openQueueWorkers({
  url,
  files,
  wait,
  session,
}: QueueOptions): Promise<QueueWorkers> {
  const codeVersion = await computeCodeVersion(files)
  const redis = await connectToRedis(url)
  const stream = new JobStream(redis, randomBytes(6).toString('hex'))
  let blockingConnection: Redis
  try {
    const major = /redis_version:(\d+)/.exec(await redis.info('server'))?.[1]
    if (Number(major) < 7) throw new Error(`version ${major}`)
    await stream.publish(codeVersion, [])
    blockingConnection = await connectToRedis(url)
  } catch (error) {
    redis.disconnect()
    throw new UsageError(
      `Expected ${redactUrl(url)} to be a single Redis 7 or newer, where keys lightcone:* can be written, got: ${(error as Error).message}`,
    )
  }

  const ended = new AbortController()
  const openJobs = new Map<number, OpenJob>()
  /**
   * The live workers, by name. Times are in ticks of the logical clock `now`, so workers do not
   * time out while this process is busy or suspended.
   */
  const workers = new Map<string, { readonly threads: number; readonly lastHeartbeatAt: number }>()
  const reportedFailures = new Set<string>()
  /** Logical clock: the number of the coordinator's heartbeats so far. */
  let now = 0
  let lastWorkerSeenAt = 0
  /** The last time at which Redis held a job or delivered a result. */
  let lastActivityAt = 0
  let threadCount = 0
  let nextJob = 0
  let mayHaveLostJobs = false
  const reportError = createErrorReporter(url, (text) => session.warn(text))
  const { signal } = ended
  const receive = async () => {
    for (const message of await stream.receiveMessages(blockingConnection)) handleMessage(message)
  }
  const loops = [
    repeat(signal, 0, receive, onRedisError),
    repeat(signal, HEARTBEAT_MS, republishIfLost, onRedisError),
    repeat(signal, HEARTBEAT_MS, async () => checkWorkers(), onRedisError),
  ]

  async function run({ file, ...run }: WorkItem, signal: AbortSignal): Promise<WorkResult> {
    const result = (await submit(file, { run }, signal)) as WorkResult
    for (const failure of firstFailures(result.batch)) {
      const key = `${file.path} ${identifyFailure(failure)}`
      if (!reportedFailures.has(key)) session.printFailure(file.name, failure)
      reportedFailures.add(key)
    }
    return result
  }

  async function shrink(
    file: ScenarioFile,
    shrink: ShrinkRequest,
    signal: AbortSignal,
  ): Promise<ShrinkResult> {
    return (await submit(file, { shrink }, signal)) as ShrinkResult
  }

  async function end(): Promise<void> {
    ended.abort()
    // If removal fails, the keys expire.
    await stream.remove().catch(() => undefined)
    for (const connection of [redis, blockingConnection]) connection.disconnect()
    await Promise.all(loops)
  }

  function submit(
    file: ScenarioFile,
    work: Work,
    signal: AbortSignal,
  ): Promise<WorkResult | ShrinkResult> {
    signal.throwIfAborted()
    const job = { ...work, number: nextJob++, scenario: files.indexOf(file) }
    return new Promise((resolve, reject) => {
      openJobs.set(job.number, { job, resolve, takeovers: 0 })
      signal.addEventListener('abort', () => {
        openJobs.delete(job.number)
        reject(signal.reason)
      })
      stream.add(job).catch(onRedisError)
    })
  }

  function onRedisError(error: Error): void {
    mayHaveLostJobs = true
    reportError(error)
  }

  function handleMessage(message: Message): void {
    if (message.type === 'alive') {
      const { worker, threads } = message
      if (!workers.has(worker)) {
        session.warn(`Worker ${worker} joins with ${pluralize(threads, 'thread')}.`)
        threadCount += threads
      }
      workers.set(worker, { threads, lastHeartbeatAt: now })
      lastWorkerSeenAt = now
    } else if (message.type === 'refusal')
      removeWorker(message.worker, `left the run: ${message.reason}`)
    else if (message.type === 'answer') {
      lastActivityAt = now
      openJobs.get(message.job)?.resolve(message.answer)
      openJobs.delete(message.job)
    } else {
      const openJob = openJobs.get(message.job)
      if (openJob === undefined || ++openJob.takeovers !== MAX_TAKEOVERS) return
      const { job } = openJob
      session.giveUp(
        `Giving up: ${MAX_TAKEOVERS} workers ended while they had ${describeJob(job)} of ${files[job.scenario]!.name}; do they run out of memory?`,
      )
    }
  }

  function removeWorker(worker: string, reason: string): void {
    threadCount -= workers.get(worker)?.threads ?? 0
    workers.delete(worker)
    session.warn(`Worker ${worker} ${reason}`)
  }

  async function republishIfLost(): Promise<void> {
    // The number of jobs that Redis holds; `null` if it has lost the run.
    const unfinished = await stream.refreshExpiry()
    if (unfinished !== 0 || openJobs.size === 0) lastActivityAt = now
    const isLost =
      unfinished === null || mayHaveLostJobs || now - lastActivityAt >= GRACE_HEARTBEATS
    if (!isLost || ended.signal.aborted) return
    mayHaveLostJobs = false
    const jobs = [...openJobs.values()].map(({ job }) => job)
    await stream.publish(codeVersion, jobs)
    session.warn(`Republished ${jobs.length} open jobs to the queue.`)
  }

  function checkWorkers(): void {
    for (const [worker, { lastHeartbeatAt }] of workers)
      if ((now - lastHeartbeatAt) * HEARTBEAT_MS >= LEASE_MS)
        removeWorker(worker, 'is not responding; its jobs are reassigned.')
    const ticksWithoutWorker = now++ - lastWorkerSeenAt
    if (ticksWithoutWorker === GRACE_HEARTBEATS && workers.size === 0)
      session.warn(
        `Waiting for workers. In a checkout of the same code:\n  ${formatCommand('worker', redactUrl(url))}`,
      )
    if (ticksWithoutWorker === Math.ceil(wait / HEARTBEAT_MS) + 1)
      session.giveUp(
        `Giving up: no worker for ${wait / 1000} s. Start some, or allow more time with --wait.`,
      )
  }

  const countJobs = () => 3 * threadCount + 2
  return {
    targetTaskMs: 500,
    get jobs() {
      return countJobs()
    },

    get maxGenerationsAhead() {
      return 16 * countJobs()
    },
    run,
    shrink,
    end,
  }
}

function describeJob(job: Job): string {
  if (!('run' in job)) return 'a failure'
  const { seeds, kind } = job.run
  if (kind === 'systematic') return 'the systematic runs'
  return `${kind === 'seed' ? 'seeds' : `${kind} runs`} ${seeds.first}..${seeds.last}`
}
