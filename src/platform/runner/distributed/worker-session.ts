import { setMaxListeners } from 'node:events'
import type { Redis } from 'ioredis'
import type { Explanation } from '../../../failures/explain/explain.ts'
import { explanationText } from '../../../failures/explain/explanation-text.ts'
import { createRecordFromExplanation } from '../../../failures/recording/create-failure-record.ts'
import { getErrorMessage } from '../../../simulator/kernel/errors.ts'
import { commandFilter } from '../../credentials/credential-filter.ts'
import { LocalWorkers } from '../campaign/local-workers.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { explainWithoutEndlessRuns } from '../threads/explain-task.ts'
import { runInWorker } from '../threads/thread-task.ts'
import type { ExplainTask, ShrinkProgress } from '../workers/explain-worker.ts'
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

export interface WorkerSession {
  readonly isFinished: () => boolean
  /**
   * @param reason set when leaving a run that continues; the session's jobs are then released
   *   immediately
   */
  readonly end: (reason?: string) => Promise<void>
}

/**
 * Starts a queue worker's participation in one distributed run (`run --queue`). It has its own
 * threads, so no code from an earlier run remains loaded.
 * @param blockingConnection a connection for blocking reads, which the session owns and closes
 */
export function startWorkerSession(
  { name, threads, log, reportError, scanScenarios }: Worker,
  stream: JobStream,
  codeVersion: CodeVersion,
  blockingConnection: Redis,
): WorkerSession {
  const controller = new AbortController()
  const signal = controller.signal
  /** The jobs in progress, by stream entry ID. */
  const activeJobs = new Map<string, Promise<void>>()
  let files: readonly ScenarioFile[] = []
  /**
   * Resolves once all code loaded so far matches the run's version. No result is sent before that.
   */
  let verified: Promise<unknown> = Promise.resolve()
  let lastClaimScanAt = -Infinity
  let completedJobs = 0
  const localWorkers = new LocalWorkers(threads, null)
  setMaxListeners(0, signal)
  work().catch((error: Error) => end(error.message))

  function isFinished(): boolean {
    return signal.aborted
  }

  async function end(reason?: string): Promise<void> {
    if (isFinished()) return
    const entries = [...activeJobs.keys()]
    controller.abort()
    blockingConnection.disconnect()
    log(
      `Run ${stream.id}: ${completedJobs} ${completedJobs === 1 ? 'job' : 'jobs'} done.${reason === undefined ? '' : ` Left the run: ${reason}`}`,
    )
    if (reason !== undefined)
      await Promise.allSettled([
        stream.setLease(name, entries, 0),
        stream.sendMessage({ type: 'refusal', worker: name, reason }),
      ])
    await localWorkers.end()
  }

  async function work(): Promise<void> {
    // Throws unless this checkout has the same code as the run's coordinator.
    files = await findMatchingFiles(codeVersion, scanScenarios())
    log(`Run ${stream.id}: the code is the same; working.`)
    const sendHeartbeat = async () => {
      await Promise.all([
        stream.sendMessage({ type: 'alive', worker: name, threads }),
        stream.setLease(name, [...activeJobs.keys()], LEASE_MS),
      ])
    }
    await Promise.all([
      repeat(signal, HEARTBEAT_MS, sendHeartbeat, reportError),
      repeat(signal, 0, takeJobs, reportError),
    ])
  }

  async function takeJobs(): Promise<void> {
    // Hold one job more than there are threads, so that no thread waits for the network.
    const freeCapacity = threads + 1 - activeJobs.size
    if (freeCapacity <= 0) return await Promise.race(activeJobs.values())
    const abandoned = await claimAbandoned(freeCapacity)
    for (const claimed of abandoned.length > 0
      ? abandoned
      : await stream.claimNew(blockingConnection, name, freeCapacity))
      if (!activeJobs.has(claimed.entry))
        activeJobs.set(
          claimed.entry,
          processJob(claimed).finally(() => activeJobs.delete(claimed.entry)),
        )
  }

  async function claimAbandoned(count: number): Promise<ClaimedJob[]> {
    if (performance.now() - lastClaimScanAt < HEARTBEAT_MS) return []
    const all = await stream.claimExpired(name, count)
    if (all.length === 0) lastClaimScanAt = performance.now()
    for (const { job } of all) await stream.sendMessage({ type: 'takeover', job: job.number })
    return all
  }

  async function processJob({ entry, job }: ClaimedJob): Promise<void> {
    try {
      const result = await execute(job)
      if (isFinished()) return
      // If this message is lost, the job's lease expires and it runs again.
      await stream
        .sendMessage({ type: 'answer', job: job.number, answer: result }, entry)
        .catch(reportError)
      completedJobs++
    } catch (error) {
      // A local error is not a test failure. Leave the run, so that another worker can take the
      // job.
      await end(getErrorMessage(error))
    }
  }

  async function execute(job: Job) {
    const file = files[job.scenario]!
    const result = await ('run' in job
      ? localWorkers.run({ ...job.run, file }, signal)
      : shrinkFailure(file, job.shrink, signal))
    // Threads load a scenario lazily, and the checkout may have changed since the session started.
    // A shrink result (one with `text`) always comes from a newly started thread.
    if ('text' in result || result.hasLoaded) {
      const loadedVersion = { ...codeVersion, scenarios: [codeVersion.scenarios[job.scenario]!] }
      verified = verified.then(() => findMatchingFiles(loadedVersion, () => [file]))
    }
    await verified
    return result
  }

  return { isFinished, end }
}

async function shrinkFailure(
  file: ScenarioFile,
  { failure, budget, stall, nodes }: ShrinkRequest,
  kill: AbortSignal,
): Promise<ShrinkResult> {
  const { engine, scenario, host, property } = failure
  const source = { engine, scenario, ...(host && { host }) }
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
    const options = { stall, nodes, kill }
    const explanation = await explainWithoutEndlessRuns(task, (each) =>
      runInWorker<ExplainTask, ShrinkProgress, Explanation>('explain-worker', each, options),
    )
    return {
      failure: createRecordFromExplanation(explanation, source),
      text: commandFilter.hide(explanationText(explanation, { full: false })),
    }
  } catch (error) {
    return { failure: null, text: (error as Error).message }
  }
}
