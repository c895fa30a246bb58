import { randomBytes } from 'node:crypto'
import { hostname } from 'node:os'
import { JobStream, listOpenRuns } from '../../../platform/runner/distributed/job-stream.ts'
import {
  connectToRedis,
  createErrorReporter,
  redactUrl,
  repeat,
} from '../../../platform/runner/distributed/redis.ts'
import { startWorkerSession } from '../../../platform/runner/distributed/worker-session.ts'
import {
  findScenarioFiles,
  listBuiltInFiles,
  listProjectFiles,
  type ScenarioFile,
} from '../../../platform/runner/loader/scenario-files.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { createInterruptSignal, type ExitCode, exitCodes } from '../exit-codes.ts'
import { parseJobs } from '../options/jobs.ts'
import { console } from '../output/console.ts'
import { parseDurationMs } from './run/run-options.ts'

interface WorkerCommandOptions {
  readonly jobs?: string
  /** Exit after this long without work, such as `10m`. */
  readonly idle?: string
}

const POLL_INTERVAL_MS = 250

/**
 * `lightcone worker`: takes jobs from every queued run whose scenario code is available locally.
 * Releases its jobs when stopped.
 */
export async function workerCommand(
  url: string,
  args: readonly string[],
  options: WorkerCommandOptions,
): Promise<ExitCode> {
  const threads = parseJobs(options.jobs)
  const idleTimeoutMs =
    options.idle === undefined ? Infinity : parseDurationMs(options.idle, '--idle')
  // Report a bad path now rather than when a run arrives.
  findScenarioFiles(args)
  const redis = await connectToRedis(url)
  const name = `${hostname()}-${randomBytes(3).toString('hex')}`
  const reportError = createErrorReporter(url, console.error)
  const worker = {
    name,
    threads,
    log: console.error,
    reportError,
    scanScenarios: () => scanScenarios(args),
  }
  const stop = new AbortController()
  createInterruptSignal(stop)
  console.error(`Worker ${name} waits for runs at ${redactUrl(url)}.`)
  const sessions = new Map<string, ReturnType<typeof startWorkerSession>>()
  let lastBusyAt = performance.now()
  const poll = async () => {
    if (performance.now() - lastBusyAt > idleTimeoutMs && redis.status !== 'ready') stop.abort()
    for (const id of new Set([...sessions.keys(), ...(await listOpenRuns(redis))])) {
      const stream = new JobStream(redis, id)
      if (!(await stream.isOpen())) {
        await sessions.get(id)?.end()
        sessions.delete(id)
      } else if (!sessions.has(id)) {
        const codeVersion = await stream.codeVersion()
        if (codeVersion !== null)
          sessions.set(
            id,
            startWorkerSession(worker, stream, codeVersion, await connectToRedis(url)),
          )
      }
    }
    if ([...sessions.values()].some(({ isFinished }) => !isFinished()))
      lastBusyAt = performance.now()
    else if (performance.now() - lastBusyAt > idleTimeoutMs) stop.abort()
  }
  await repeat(stop.signal, POLL_INTERVAL_MS, poll, reportError)
  await Promise.all([...sessions.values()].map((session) => session.end('It was stopped.')))
  redis.disconnect()
  return stop.signal.reason === 'SIGINT' ? exitCodes.interrupted : exitCodes.ok
}

/**
 * Returns a lookup by name over the files that the worker may run. Names from the queue are never
 * treated as paths.
 */
function scanScenarios(args: readonly string[]): (name: string) => ScenarioFile[] {
  const files =
    args.length > 0 ? findScenarioFiles(args) : [...listProjectFiles(), ...listBuiltInFiles()]
  return (name) => {
    const matches = files.filter((file) => file.name === name)
    if (matches.length > 0) return matches
    throw new UsageError(
      `Expected the scenario '${name}' in ${args.join(', ') || 'scenarios/'}, got none; start the worker in the same project, with the run's files behind the address.`,
    )
  }
}
