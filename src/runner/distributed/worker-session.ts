import { setMaxListeners } from 'node:events'
import type { Redis } from 'ioredis'
import type { Explanation } from '../../explore/explain/explain.ts'
import { explanationText } from '../../explore/explain/explanation-text.ts'
import { createRecordFromExplanation } from '../../explore/replay/create-failure-record.ts'
import { getErrorMessage } from '../../simulator/kernel/errors.ts'
import { LocalWorkers } from '../campaign/local-workers.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { runInWorker } from '../threads/thread-task.ts'
import type { ExplainTask, ShrinkProgress } from '../workers/explain-worker.ts'
import type { WorkResult } from '../workers/run-worker.ts'
import { type CodeVersion, findMatchingFiles } from './code-version.ts'
import {
  type ClaimedJob,
  HEARTBEAT_MS,
  type Job,
  type JobStream,
  LEASE_MS,
  type ShrinkRequest,
  type ShrinkResult,
} from './job-stream.ts'
import { repeat } from './redis.ts'

interface Worker {
  readonly name: string
  readonly threads: number
  /** Reports progress. */
  readonly log: (message: string) => void
  readonly reportError: (error: Error) => void
  /** Scans the scenario files that are currently available and returns a lookup by name. */
  readonly scanScenarios: () => (name: string) => readonly ScenarioFile[]
}

/**
 * A queue worker's participation in one distributed run (`run --queue`). It has its own threads, so
 * no code from an earlier run remains loaded.
 */
export class WorkerSession {
  private readonly worker: Worker
  private readonly stream: JobStream
  private readonly codeVersion: CodeVersion
  private readonly blockingConnection: Redis
  private readonly threads: LocalWorkers
  private readonly controller = new AbortController()
  /** The jobs in progress, by stream entry ID. */
  private readonly activeJobs = new Map<string, Promise<void>>()
  private files: readonly ScenarioFile[] = []
  /**
   * Resolves once all code loaded so far matches the run's version. No result is sent before that.
   */
  private verified: Promise<unknown> = Promise.resolve()
  private lastClaimScanAt = -Infinity
  private completedJobs = 0

  /**
   * @param blockingConnection a connection for blocking reads, which the session owns and closes
   */
  constructor(
    worker: Worker,
    stream: JobStream,
    codeVersion: CodeVersion,
    blockingConnection: Redis,
  ) {
    this.worker = worker
    this.stream = stream
    this.codeVersion = codeVersion
    this.blockingConnection = blockingConnection
    this.threads = new LocalWorkers(worker.threads, null)
    setMaxListeners(0, this.controller.signal)
    this.work().catch((error: Error) => this.end(error.message))
  }

  get isFinished(): boolean {
    return this.controller.signal.aborted
  }

  /**
   * @param reason set when leaving a run that continues; the session's jobs are then released
   *   immediately
   */
  async end(reason?: string): Promise<void> {
    if (this.isFinished) return
    const { stream, worker } = this
    const entries = [...this.activeJobs.keys()]
    this.controller.abort()
    this.blockingConnection.disconnect()
    worker.log(
      `Run ${stream.id}: ${this.completedJobs} ${this.completedJobs === 1 ? 'job' : 'jobs'} done.${reason === undefined ? '' : ` Left the run: ${reason}`}`,
    )
    if (reason !== undefined)
      await Promise.allSettled([
        stream.setLease(worker.name, entries, 0),
        stream.sendMessage({ type: 'refusal', worker: worker.name, reason }),
      ])
    await this.threads.end()
  }

  private async work(): Promise<void> {
    const { stream, activeJobs } = this
    const { name, threads, reportError, scanScenarios } = this.worker
    // Throws unless this checkout has the same code as the run's coordinator.
    this.files = await findMatchingFiles(this.codeVersion, scanScenarios())
    this.worker.log(`Run ${stream.id}: the code is the same; working.`)
    const sendHeartbeat = async () => {
      await Promise.all([
        stream.sendMessage({ type: 'alive', worker: name, threads }),
        stream.setLease(name, [...activeJobs.keys()], LEASE_MS),
      ])
    }
    const { signal } = this.controller
    await Promise.all([
      repeat(signal, HEARTBEAT_MS, sendHeartbeat, reportError),
      repeat(signal, 0, () => this.takeJobs(), reportError),
    ])
  }

  private async takeJobs(): Promise<void> {
    const { activeJobs, stream, worker } = this
    // Hold one job more than there are threads, so that no thread waits for the network.
    const freeCapacity = worker.threads + 1 - activeJobs.size
    if (freeCapacity <= 0) return await Promise.race(activeJobs.values())
    const abandoned = await this.claimAbandoned(freeCapacity)
    for (const claimed of abandoned.length > 0
      ? abandoned
      : await stream.claimNew(this.blockingConnection, worker.name, freeCapacity))
      if (!activeJobs.has(claimed.entry))
        activeJobs.set(
          claimed.entry,
          this.processJob(claimed).finally(() => activeJobs.delete(claimed.entry)),
        )
  }

  private async claimAbandoned(count: number): Promise<ClaimedJob[]> {
    if (performance.now() - this.lastClaimScanAt < HEARTBEAT_MS) return []
    const all = await this.stream.claimExpired(this.worker.name, count)
    if (all.length === 0) this.lastClaimScanAt = performance.now()
    for (const { job } of all) await this.stream.sendMessage({ type: 'takeover', job: job.number })
    return all
  }

  private async processJob({ entry, job }: ClaimedJob): Promise<void> {
    try {
      const result = await this.execute(job)
      if (this.isFinished) return
      // If this message is lost, the job's lease expires and it runs again.
      await this.stream
        .sendMessage({ type: 'answer', job: job.number, answer: result }, entry)
        .catch(this.worker.reportError)
      this.completedJobs++
    } catch (error) {
      // A local error is not a test failure. Leave the run, so that another worker can take the
      // job.
      await this.end(getErrorMessage(error))
    }
  }

  private async execute(job: Job): Promise<WorkResult | ShrinkResult> {
    const file = this.files[job.scenario]!
    const { signal } = this.controller
    const result = await ('run' in job
      ? this.threads.run({ ...job.run, file }, signal)
      : shrinkFailure(file, job.shrink, signal))
    // Threads load a scenario lazily, and the checkout may have changed since the session started.
    // A shrink result (one with `text`) always comes from a newly started thread.
    if ('text' in result || result.hasLoaded) {
      const codeVersion = {
        ...this.codeVersion,
        scenarios: [this.codeVersion.scenarios[job.scenario]!],
      }
      this.verified = this.verified.then(() => findMatchingFiles(codeVersion, () => [file]))
    }
    await this.verified
    return result
  }
}

async function shrinkFailure(
  file: ScenarioFile,
  { failure, budget, stall, nodes }: ShrinkRequest,
  kill: AbortSignal,
): Promise<ShrinkResult> {
  const { engine, scenario, property } = failure
  const task = {
    file,
    seed: null,
    failure,
    property,
    also: [],
    alone: true,
    budget: budget ?? undefined,
  }
  try {
    const explanation = await runInWorker<ExplainTask, ShrinkProgress, Explanation>(
      'explain-worker',
      task,
      {
        stall,
        nodes,
        kill,
      },
    )
    return {
      failure: createRecordFromExplanation(explanation, { engine, scenario }),
      text: explanationText(explanation, { full: false }),
    }
  } catch (error) {
    return { failure: null, text: (error as Error).message }
  }
}
