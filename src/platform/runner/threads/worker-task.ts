// The side of a task that runs in the worker thread. `thread-task.ts` has the main thread's side.

import { isMainThread, type MessagePort } from 'node:worker_threads'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { type Region, withRegionAsync } from '../../corpus/region/region.ts'
import { commandFilter } from '../../credentials/credential-filter.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { loadScenario } from '../loader/scenario-loader.ts'
import { type Packed, packForMainThread, unpack } from './thread-message.ts'
import { failOnUnhandledRejection } from './unhandled-rejections.ts'
import { connectWatchdog } from './watchdog.ts'
import {
  imitateMainThread,
  reportMainThreadCall,
  watchMainThreadCalls,
  withoutOutput,
} from './worker-process.ts'

/** Fields added to every task that is sent to a worker thread. */
export interface ThreadTask {
  /** Shared with the watchdog; see {@link watchdogLayout}. */
  readonly vitals: Int32Array
  /** The port for progress messages. */
  readonly port: Pick<MessagePort, 'postMessage'>
}

export interface ScenarioTask {
  readonly file: ScenarioFile
}

export interface Request<Task> extends ThreadTask {
  readonly task: Packed<Task>
  /** Whether the task can be repeated on the main thread, if its scenario needs that. */
  readonly hasFallback: boolean
  /** Applies to the whole task, and so to the modules that it loads. */
  readonly region?: Region | undefined
}

/** A worker's reply. Errors are sent as strings, because they lose their class between threads. */
export type Reply<Result> = { readonly credentials: ReadonlySet<string> } & (
  | { readonly result: Packed<Result> }
  | { readonly usageError: string }
)

/** What a task posts while it runs. */
export type Message<Progress> = Packed<Progress> | { readonly mainThreadReason: string }

export type WorkerEntry<Task, Result> = (request: Request<Task>) => Promise<Reply<Result>>

/** Prepares a pool's thread for a task. */
export function beginTask(vitals: Int32Array): void {
  connectWatchdog(vitals)
  if (!isMainThread) imitateMainThread()
}

/** Wraps a task function as the default export of a worker module. */
export function defineWorker<Task, Result>(
  work: (task: Task & ThreadTask) => Promise<Result>,
): WorkerEntry<Task, Result> {
  return async ({ task, vitals, port, hasFallback, region }) => {
    beginTask(vitals)
    watchMainThreadCalls(hasFallback ? (reason) => requireMainThread(port, reason) : null)
    const postMessage = (progress: unknown) => port.postMessage(packForMainThread(progress))
    const fullTask = { ...unpack(task), vitals, port: { postMessage } }
    const { credentials } = commandFilter
    try {
      const run = () => withRegionAsync(region, () => work(fullTask))
      return { result: packForMainThread(await failOnUnhandledRejection(run)), credentials }
    } catch (error) {
      if (error instanceof UsageError) return { usageError: error.message, credentials }
      throw error
    } finally {
      watchMainThreadCalls(null)
    }
  }
}

/** Like {@link defineWorker}, but loads the task's scenario first. */
export function defineScenarioWorker<Task extends ScenarioTask, Result>(
  work: (scenario: Scenario, task: Task & ThreadTask) => Result | Promise<Result>,
): WorkerEntry<Task, Result> {
  return defineWorker<Task, Result>(async (task) => work(await reloadScenario(task.file), task))
}

/** The main thread has loaded the file, and shown what that prints. */
async function reloadScenario(file: ScenarioFile): Promise<Scenario> {
  try {
    return await withoutOutput(() => loadScenario(file))
  } catch (error) {
    if (error instanceof UsageError) reportMainThreadCall(error.message)
    throw error
  }
}

/**
 * Waits to be terminated. An error could be caught, and the task would go on with wrong results,
 * which it might write to a checkpoint.
 */
function requireMainThread(port: ThreadTask['port'], mainThreadReason: string): void {
  port.postMessage({ mainThreadReason } satisfies Message<never>)
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
}
