import { isMainThread } from 'node:worker_threads'
import type { Tinypool } from 'tinypool'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { throwOnExit } from '../../simulator/simulation/determinism-guard.ts'
import { resolveLibraryModule } from '../package-paths.ts'
import { connectWatchdog, isDebugging, waitForProbes } from './watchdog.ts'

/**
 * Starts threads that run the default export of `runner/workers/<module>`. A killed thread is
 * replaced.
 */
export async function createThreadPool(module: string, threads: number): Promise<Tinypool> {
  const { Tinypool } = await import('tinypool')
  class ThreadPool extends Tinypool {
    override async destroy(): Promise<void> {
      await waitForProbes()
      await super.destroy()
    }
  }
  return new ThreadPool({
    filename: resolveLibraryModule(`runner/workers/${module}`),
    minThreads: threads,
    maxThreads: threads,
    isolateWorkers: false,
    // With an inherited --inspect-brk, each thread would wait for a debugger of its own.
    ...(isDebugging() && { execArgv: [] }),
  })
}

/** Prepares a pool's thread for a task. */
export function beginTask(vitals: Int32Array): void {
  connectWatchdog(vitals)
  // In a worker, process.exit ends only the thread, and the pool would wait for its result forever.
  if (!isMainThread) process.exit = throwOnExit
}

/**
 * Restores the `UsageError` class, which is lost between threads. Only the stack still has the
 * name.
 */
export function restoreUsageError(error: unknown): unknown {
  return error instanceof Error && error.stack?.startsWith('UsageError:')
    ? new UsageError(error.message)
    : error
}
