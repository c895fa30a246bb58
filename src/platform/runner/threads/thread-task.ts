// Sends a task to a thread, and watches it. `worker-task.ts` has the other thread's side.

import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads'
import type { Tinypool } from 'tinypool'
import { explainOverflow } from '../../../simulator/data/depth.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { getActiveRegion, type Region } from '../../corpus/region/region.ts'
import { commandFilter } from '../../credentials/credential-filter.ts'
import { isDebugging } from '../../processes/debugging.ts'
import { loadScenario } from '../loader/scenario-loader.ts'
import { getFirstThread } from './first-thread.ts'
import { fallBack, isFallbackAllowed, needsMainThread, runOnMainThread } from './main-thread.ts'
import { type Packed, pack, unpack } from './thread-message.ts'
import { createThreadPool, resolveWorkerModule } from './thread-pool.ts'
import { type Stall, startWatchdog, watchdogLayout } from './watchdog.ts'
import type { Message, Reply, Request, ScenarioTask } from './worker-task.ts'

export interface ThreadOptions<Progress> {
  /** Watchdog timeout: how long the thread may work without progress, in ms. */
  readonly stall: number
  /** Node IDs, used to name the node whose handler hangs. */
  readonly nodes: readonly string[]
  readonly onProgress?: (progress: Progress) => void
  /** Asks the task to stop and return its partial result. */
  readonly signal?: AbortSignal
  /** Terminates the thread immediately. */
  readonly kill?: AbortSignal
  /** Ports in the task to transfer to the thread. */
  readonly transfer?: readonly MessagePort[]
  /** By default, that of this thread. */
  readonly region?: Region | undefined
}

/** The watchdog has ended a task. */
export class StallError extends UsageError {
  readonly stall: Stall

  constructor(stall: Stall) {
    super(`Expected the run to finish, but ${stall.message}${stall.location}`)
    this.stall = stall
  }
}

/**
 * Runs a task of `../workers/<module>` on the command's first thread, in whatever state earlier
 * tasks have left its modules. Under a debugger, that is the main thread.
 * @throws UsageError as the task does, or if a handler exceeds the watchdog timeout.
 */
export async function runOnFirstThread<Task, Progress, Result>(
  module: string,
  task: Task,
  options: ThreadOptions<Progress>,
): Promise<Result> {
  if (isDebugging()) return await runHere(module, task, options)
  return await runInPool(() => getFirstThread(module), module, task, options)
}

/** Scenarios that have run on the first thread, and may have modified module-level state. */
const scenariosAlreadyRun = new WeakSet<Scenario>()

/**
 * Like {@link runOnFirstThread}, but starts another thread if the scenario has already run there, or
 * if its modules must be loaded in a region that later tasks do not have.
 */
export async function runWithFreshState<Task extends ScenarioTask, Progress, Result>(
  module: string,
  task: Task,
  options: Omit<ThreadOptions<Progress>, 'nodes'> & Partial<Pick<ThreadOptions<Progress>, 'nodes'>>,
): Promise<Result> {
  const scenario = await loadScenario(task.file)
  const run = scenariosAlreadyRun.has(scenario) || options.region ? runInWorker : runOnFirstThread
  if (!options.region) scenariosAlreadyRun.add(scenario)
  return await run(module, task, { nodes: Object.keys(scenario.nodes), ...options })
}

/** Like {@link runOnFirstThread}, but in a new worker thread. */
export async function runInWorker<Task, Progress, Result>(
  module: string,
  task: Task,
  options: ThreadOptions<Progress>,
): Promise<Result> {
  let thread: Promise<Tinypool> | undefined
  try {
    return await runInPool(() => (thread = createThreadPool(module, 1)), module, task, options)
  } finally {
    await (await thread)?.destroy()
  }
}

/**
 * Like {@link runOnFirstThread}, but in a thread of a pool. If the task has a scenario that does not
 * work there, it runs on the main thread instead.
 */
export async function runInPool<Task, Progress, Result>(
  getPool: () => Tinypool | Promise<Tinypool>,
  module: string,
  task: Task,
  options: ThreadOptions<Progress>,
): Promise<Result> {
  const file = isFallbackAllowed() ? (task as Partial<ScenarioTask>).file : undefined
  if (file === undefined || !needsMainThread(file)) {
    const { region = getActiveRegion() } = options
    const request = { task: pack(task), hasFallback: file !== undefined, region }
    const reply = await send<Task, Progress, Result>(await getPool(), module, request, options)
    if (!('mainThreadReason' in reply)) return readReply(reply)
    fallBack(file!, reply.mainThreadReason)
  }
  return await runHere(module, task, options)
}

async function runHere<Task, Progress, Result>(
  module: string,
  task: Task,
  { stall, kill, onProgress, region }: ThreadOptions<Progress>,
): Promise<Result> {
  const onMessage = (message: Packed<Progress>) => onProgress?.(unpack(message))
  return readReply(
    await runOnMainThread<Task, Progress, Result>(module, task, { stall, kill, onMessage, region }),
  )
}

function readReply<Result>(reply: Reply<Result>): Result {
  for (const credential of reply.credentials) commandFilter.credentials.add(credential)
  if ('result' in reply) return unpack(reply.result)
  throw new UsageError(reply.usageError)
}

async function send<Task, Progress, Result>(
  pool: Tinypool,
  module: string,
  request: Pick<Request<Task>, 'task' | 'hasFallback' | 'region'>,
  { stall, nodes, onProgress, signal, kill, transfer = [] }: ThreadOptions<Progress>,
): Promise<Reply<Result> | { readonly mainThreadReason: string }> {
  const watchdog = startWatchdog(stall, nodes, kill)
  const { vitals } = watchdog
  const { port1, port2 } = new MessageChannel()
  let mainThreadReason: string | undefined
  const onMessage = (message: Message<Progress>) => {
    if ('value' in message) return onProgress?.(unpack(message))
    mainThreadReason = message.mainThreadReason
    watchdog.terminate()
  }
  port1.on('message', onMessage)
  const onStop = () => Atomics.store(vitals, watchdogLayout.stopOffset, 1)
  if (signal?.aborted) onStop()
  signal?.addEventListener('abort', onStop)
  try {
    const reply = await pool.run({ ...request, vitals, port: port2 } satisfies Request<Task>, {
      filename: resolveWorkerModule(module),
      // tinypool infers this type from the wrong overload of `postMessage`. It takes an array.
      transferList: [port2, ...transfer] as never,
      signal: watchdog.signal,
    })
    // The reply can overtake progress messages, which use a different port.
    for (let next = receiveMessageOnPort(port1); next; next = receiveMessageOnPort(port1))
      onMessage(next.message)
    return reply
  } catch (error) {
    if (mainThreadReason !== undefined) return { mainThreadReason }
    if (watchdog.stall !== undefined) throw new StallError(watchdog.stall)
    throw explainOverflow(error, request.task.value, 'the input')
  } finally {
    signal?.removeEventListener('abort', onStop)
    watchdog.stop()
    port1.close()
  }
}
