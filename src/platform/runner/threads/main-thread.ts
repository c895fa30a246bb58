// Runs a worker's task on the main thread: under a debugger, which is attached to that thread, and
// for a scenario that does not work in another. No watchdog applies here. Code that is terminated
// leaves its modules half initialized, so only a thread that is then discarded may be stopped.

import { setImmediate } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { withoutDeterminismGuard } from '../../../simulator/simulation/determinism-guard.ts'
import type { Region } from '../../corpus/region/region.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { mayStartThreads } from './first-thread.ts'
import { type Packed, pack } from './thread-message.ts'
import { resolveWorkerModule } from './thread-pool.ts'
import { createVitals } from './watchdog.ts'
import type { Reply, WorkerEntry } from './worker-task.ts'

type NoticeListener = (notice: string) => void

let onFallback: NoticeListener | null = null
const fallbackPaths = new Set<string>()

/** From now on, scenarios that need the main thread run there, after a notice to `listener`. */
export function allowFallback(listener: NoticeListener | null): void {
  onFallback = listener
  fallbackPaths.clear()
}

export function isFallbackAllowed(): boolean {
  return onFallback !== null
}

/** Records that the tasks of a scenario must run on the main thread. */
export function fallBack({ name, path }: ScenarioFile, reason: string): void {
  if (fallbackPaths.has(path)) return
  fallbackPaths.add(path)
  onFallback?.(
    `Note: ${name} runs on the main thread, because it does not work in a worker thread (${reason.replace(/\.$/, '')}). So it uses one core, --stall cannot end an endless loop, and Ctrl-C gives no report.`,
  )
}

export function needsMainThread(file: ScenarioFile): boolean {
  if (!mayStartThreads()) fallBack(file, 'node has no --allow-worker')
  return fallbackPaths.has(file.path)
}

interface MainThreadOptions<Progress> {
  /** The timeout for the responses of external nodes, in ms. */
  readonly stall: number
  readonly kill: AbortSignal | undefined
  readonly region: Region | undefined
  readonly onMessage: (message: Packed<Progress>) => void
}

/** Settles when the tasks so far have ended. They share this thread's state, so they take turns. */
let queue: Promise<unknown> = Promise.resolve()

export function runOnMainThread<Task, Progress, Result>(
  module: string,
  task: Task,
  { stall, kill, onMessage, region }: MainThreadOptions<Progress>,
): Promise<Reply<Result>> {
  const postMessage = (message: Packed<Progress>) =>
    withoutDeterminismGuard(() => onMessage(message))
  const turn = queue.then(async () => {
    const url = pathToFileURL(resolveWorkerModule(module)).href
    const entry: WorkerEntry<Task, Result> = (await import(/* @vite-ignore */ url)).default
    await setImmediate(undefined, { signal: kill })
    const vitals = createVitals(stall)
    return await withDefaultInterrupt(() =>
      entry({ task: pack(task), vitals, port: { postMessage }, hasFallback: false, region }),
    )
  })
  queue = turn.catch(() => undefined)
  return turn
}

/** A listener cannot run while this thread is busy, and would keep a signal from ending a loop. */
async function withDefaultInterrupt<Result>(work: () => Promise<Result>): Promise<Result> {
  const removed = ['SIGINT', 'SIGTERM'].map((name) => ({
    name,
    listeners: process.rawListeners(name),
  }))
  for (const { name } of removed) process.removeAllListeners(name)
  try {
    return await work()
  } finally {
    for (const { name, listeners } of removed)
      for (const listener of listeners) process.on(name, listener as NodeJS.SignalsListener)
  }
}
