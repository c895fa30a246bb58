import { randomBytes } from 'node:crypto'
import { hostname } from 'node:os'
import { UsageError } from '../../kernel/errors.ts'
import { JobStream, openRuns } from '../../runner/distributed/job-stream.ts'
import { complainer, connected, repeat, shownAddress } from '../../runner/distributed/redis.ts'
import { Shift } from '../../runner/distributed/worker-session.ts'
import {
  findScenarioFiles,
  projectFiles,
  type ScenarioFile,
  shippedFiles,
} from '../../runner/loader/scenario-files.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { parseJobs } from '../options/jobs.ts'
import { console } from '../output/console.ts'
import { parseSpan } from './run/run-options.ts'

export interface WorkerCommandOptions {
  readonly jobs?: string
  readonly idle?: string
}

/** How often it looks for runs, ms. */
const lookEvery = 250

/** `lightcone worker`: works for every run of a queue whose code it has. When it is stopped, it hands its jobs back. */
export async function workerCommand(
  url: string,
  given: readonly string[],
  options: WorkerCommandOptions,
): Promise<ExitCode> {
  const threads = parseJobs(options.jobs)
  const idle = options.idle === undefined ? Number.POSITIVE_INFINITY : parseSpan(options.idle, '--idle')
  // A typo is told now, and not when a run comes.
  findScenarioFiles(given)
  const redis = await connected(url)
  const name = `${hostname()}-${randomBytes(3).toString('hex')}`
  const complain = complainer(url, console.error)
  const worker = { name, threads, log: console.error, complain, offered: () => offered(given) }
  const stop = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => stop.abort(signal))
  console.error(`Worker ${name} waits for runs at ${shownAddress(url)}.`)
  const shifts = new Map<string, Shift>()
  let busyAt = performance.now()
  const look = async () => {
    if (performance.now() - busyAt > idle && redis.status !== 'ready') stop.abort()
    for (const id of new Set([...shifts.keys(), ...(await openRuns(redis))])) {
      const stream = new JobStream(redis, id)
      if (!(await stream.isOpen())) {
        await shifts.get(id)?.end()
        shifts.delete(id)
      } else if (!shifts.has(id)) {
        const code = await stream.codeVersion()
        if (code !== null) shifts.set(id, new Shift(worker, stream, code, await connected(url)))
      }
    }
    if ([...shifts.values()].some(({ isOver }) => !isOver)) busyAt = performance.now()
    else if (performance.now() - busyAt > idle) stop.abort()
  }
  await repeat(stop.signal, lookEvery, look, complain)
  await Promise.all([...shifts.values()].map((shift) => shift.end('It was stopped.')))
  redis.disconnect()
  return stop.signal.reason === 'SIGINT' ? exitCodes.interrupted : exitCodes.ok
}

/** The files of a name among those that the worker may run: what comes through the queue is never taken for a path. */
function offered(given: readonly string[]): (name: string) => ScenarioFile[] {
  const files = given.length > 0 ? findScenarioFiles(given) : [...projectFiles(), ...shippedFiles()]
  return (name) => {
    const named = files.filter((file) => file.name === name)
    if (named.length > 0) return named
    throw new UsageError(
      `Expected the scenario '${name}' in ${given.join(', ') || 'scenarios/'}, got none; start the worker in the same project, with the run's files behind the address.`,
    )
  }
}
