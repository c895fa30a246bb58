import { MessageChannel } from 'node:worker_threads'
import type { VerifyProgress } from '../../../search/verify/progress.ts'
import { runInWorker, runWithFreshState } from '../threads/thread-task.ts'
import type { ShardTask } from '../workers/verify-shard-worker.ts'
import type { VerifyMessage, VerifyResult, VerifyTask } from '../workers/verify-worker.ts'

interface VerifyThreadsOptions {
  /** Maximum number of threads. */
  readonly jobs: number
  /** Watchdog timeout for one handler, in ms. */
  readonly stall: number
  readonly nodes: readonly string[]
  readonly signal: AbortSignal
  readonly onProgress: (progress: VerifyProgress) => void
  /** Called if a checkpoint cannot be written, or replaces another search's. The search continues. */
  readonly onCheckpointNotice: (notice: string) => void
}

/**
 * Runs the search in a coordinator thread, which may request shard workers.
 * @throws UsageError if a handler exceeds the watchdog timeout.
 */
export async function runModelChecker(
  task: Omit<VerifyTask, 'links'>,
  options: VerifyThreadsOptions,
): Promise<VerifyResult> {
  // The second search runs on the main thread, without shards.
  return (await trySearch(task, options)) ?? (await runModelChecker(task, options))
}

/** Returns `null` if a shard has found that the scenario needs the main thread. */
async function trySearch(
  task: Omit<VerifyTask, 'links'>,
  { jobs, stall, nodes, signal, onProgress, onCheckpointNotice }: VerifyThreadsOptions,
): Promise<VerifyResult | null> {
  const channels = Array.from({ length: jobs - 1 }, () => new MessageChannel())
  const kill = new AbortController()
  const options = { stall, nodes, kill: kill.signal }
  const { file, search } = task
  let settle: [resolve: (result: null) => void, reject: (error: unknown) => void]
  const shardEnd = new Promise<null>((...callbacks) => {
    settle = callbacks
  })
  const startWorkers = () => {
    for (const { port2: link } of channels) {
      const shard = { file, search, link }
      runInWorker<ShardTask, never, null>('verify-shard-worker', shard, {
        ...options,
        transfer: [link],
      }).then(...settle)
    }
  }
  const handleMessage = (message: VerifyMessage) => {
    // 'share' asks for the shard workers to be started.
    if (message === 'share') startWorkers()
    else if ('checkpointNotice' in message) {
      // If the search is repeated on the main thread, it must not replace that backup.
      if (message.hasBackup) task.checkpoint!.backupPath = null
      onCheckpointNotice(message.checkpointNotice)
    } else onProgress(message)
  }
  const links = channels.map(({ port1 }) => port1)
  try {
    const coordinator = runWithFreshState<VerifyTask, VerifyMessage, VerifyResult>(
      'verify-worker',
      { ...task, links },
      { ...options, signal, onProgress: handleMessage, transfer: links },
    )
    return await Promise.race([coordinator, shardEnd])
  } finally {
    kill.abort()
    for (const { port1, port2 } of channels) {
      port1.close()
      port2.close()
    }
  }
}
