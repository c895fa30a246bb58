import { MessageChannel } from 'node:worker_threads'
import type { VerifyProgress } from '../../verify/progress.ts'
import { tryRunInline } from '../threads/main-thread.ts'
import { runInWorker } from '../threads/thread-task.ts'
import { isDebugging } from '../threads/watchdog.ts'
import type { ShardTask } from '../workers/verify-shard-worker.ts'
import {
  searchAndExplain,
  type VerifyMessage,
  type VerifyResult,
  type VerifyTask,
} from '../workers/verify-worker.ts'
import { SearchAbandonedError } from './main-thread-attempt.ts'

/** A search that needs more CPU time than this gains from threads, progress and Ctrl-C. */
const INLINE_SEARCH_MS = 1_000

interface VerifyThreadsOptions {
  /** Maximum number of threads. */
  readonly jobs: number
  /** Watchdog timeout for one handler, in wall-clock ms. */
  readonly stall: number
  readonly nodes: readonly string[]
  readonly signal: AbortSignal
  readonly onProgress: (progress: VerifyProgress) => void
  /** Called if a checkpoint cannot be written, or replaces another search's. The search continues. */
  readonly onCheckpointNotice: (notice: string) => void
}

/**
 * Tries the search on the main thread first. If that takes too long, restarts it in a coordinator
 * thread, which may request shard workers.
 * @throws UsageError if a handler exceeds the watchdog timeout.
 */
export async function runModelChecker(
  task: Omit<VerifyTask, 'links'>,
  { jobs, stall, nodes, signal, onProgress, onCheckpointNotice }: VerifyThreadsOptions,
): Promise<VerifyResult> {
  if (task.checkpoint === null && task.resume === null) {
    try {
      const attempt = {
        ...task,
        links: [],
        ...(!isDebugging() && { inlineTimeoutMs: INLINE_SEARCH_MS }),
      }
      const result = await tryRunInline(searchAndExplain, attempt, { stall })
      if (result !== null) return result
    } catch (error) {
      if (!(error instanceof SearchAbandonedError)) throw error
    }
  }
  const channels = Array.from({ length: jobs - 1 }, () => new MessageChannel())
  const kill = new AbortController()
  const options = { stall, nodes, kill: kill.signal }
  const { file, search } = task
  let fail: (error: unknown) => void
  const failure = new Promise<never>((_, reject) => {
    fail = reject
  })
  const startWorkers = () => {
    for (const { port2: link } of channels) {
      const shard = { file, search, link }
      runInWorker<ShardTask, never, never>('verify-shard-worker', shard, {
        ...options,
        transfer: [link],
      }).catch(fail)
    }
  }
  const handleMessage = (message: VerifyMessage) => {
    // 'share' asks for the shard workers to be started.
    if (message === 'share') startWorkers()
    else if ('checkpointNotice' in message) onCheckpointNotice(message.checkpointNotice)
    else onProgress(message)
  }
  const links = channels.map(({ port1 }) => port1)
  try {
    const coordinator = runInWorker<VerifyTask, VerifyMessage, VerifyResult>(
      'verify-worker',
      { ...task, links },
      { ...options, signal, onProgress: handleMessage, transfer: links },
    )
    return await Promise.race([coordinator, failure])
  } finally {
    kill.abort()
    for (const { port1, port2 } of channels) {
      port1.close()
      port2.close()
    }
  }
}
