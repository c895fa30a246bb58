// The worker thread on which a command does its work, or the first part of it. It starts before the
// main thread has loaded the engine, so this module must not import that.

import type { Tinypool } from 'tinypool'
import { isDebugging } from '../../processes/debugging.ts'
import { createThreadPool, resolveWorkerModule } from './thread-pool.ts'

interface FirstThread {
  readonly pool: Promise<Tinypool>
  /** The variables that it has copied, until its first use. */
  environment: string | null
}

/** How long a scenario's pending writes and listeners may delay the end of a command. */
const EXIT_TIMEOUT_MS = 10_000

let firstThread: FirstThread | null = null

/** Whether Node's permission model, if it is on, lets this process start threads. */
export function mayStartThreads(): boolean {
  return process.permission?.has('worker') ?? true
}

/** Starts the first thread, which loads a worker module meanwhile. It runs no code of the user's. */
export async function preloadFirstThread(module: string): Promise<void> {
  if (isDebugging() || !mayStartThreads()) return
  firstThread = startThread(module)
  await waitForStart(firstThread)
}

/** Returns the first thread. If it is not running, it starts with the given module. */
export function getFirstThread(module: string): Promise<Tinypool> {
  // A scenario's file may have set variables on the main thread, such as TZ.
  if (firstThread?.environment && firstThread.environment !== readEnvironment()) endFirstThread()
  firstThread ??= startThread(module)
  firstThread.environment = null
  return firstThread.pool
}

export async function endFirstThread(): Promise<void> {
  const ending = firstThread
  firstThread = null
  if (ending === null) return
  const pool = await waitForStart(ending)
  const isUsed = ending.environment === null
  const filename = resolveWorkerModule('exit-worker')
  // The main thread's listeners run too, and report their own errors.
  if (isUsed)
    await pool
      ?.run(null, { filename, signal: AbortSignal.timeout(EXIT_TIMEOUT_MS) })
      .catch(() => {})
  await pool?.destroy()
}

function startThread(module: string): FirstThread {
  return { pool: createThreadPool(module, 1), environment: readEnvironment() }
}

/** If the thread cannot start, the task that needs it reports why. */
function waitForStart({ pool }: FirstThread): Promise<Tinypool | null> {
  return pool.catch(() => null)
}

function readEnvironment(): string {
  return JSON.stringify(process.env)
}
