import { Worker } from 'node:worker_threads'
import type {
  PoolOptions,
  PoolRunnerInitializer,
  PoolWorker,
  TestProject,
  WorkerRequest,
} from 'vitest/node'

const name = 'lightcone'

/**
 * A vitest `pool` that reuses its worker threads in watch mode, so that lightcone stays
 * JIT-compiled between saves. The project's own files are re-evaluated each time; globals and
 * installed packages keep the state that tests left. Threads are not reused outside watch mode,
 * with coverage, or after Node itself has loaded a file of the project, as with `require`.
 */
export const warmThreads: PoolRunnerInitializer = {
  name,
  createPoolWorker: (options) => new WarmThread(options),
}

const projects = new Map<string, { readonly project: TestProject; readonly idle: Set<Worker> }>()

function getIdleThreads(project: TestProject): Set<Worker> {
  const entry = projects.get(project.name)
  if (entry?.project === project) return entry.idle
  // The configuration has changed and vitest has restarted, so the old threads are obsolete.
  for (const thread of entry?.idle ?? []) thread.terminate().catch(() => undefined)
  const idle = new Set<Worker>()
  projects.set(project.name, { project, idle })
  return idle
}

/** Wraps a worker thread while vitest is using it. */
class WarmThread implements PoolWorker {
  readonly name = name
  private readonly options: PoolOptions
  private readonly idle: Set<Worker>
  private readonly isReusable: boolean
  private readonly listeners: Parameters<PoolWorker['on']>[] = []
  private thread: Worker | undefined
  /**
   * Whether the thread stopped cleanly, with none of the project's code and no pending call left in
   * it. One that was stopped by force may be in the middle of a test.
   */
  private isClean = false

  constructor(options: PoolOptions) {
    const { watch, coverage } = options.project.vitest.config
    this.options = options
    this.idle = getIdleThreads(options.project)
    const environment = options.environment.name
    const isImportedByNode = options.project.config.experimental?.viteModuleRunner === false
    this.isReusable = watch && !coverage.enabled && environment === 'node' && !isImportedByNode
  }

  start(): Promise<void> {
    // Prefer the most recently used thread.
    this.thread ??= (this.isReusable && [...this.idle].at(-1)) || this.createThread()
    this.idle.delete(this.thread)
    this.thread.ref()
    this.on('message', (response) => {
      if (response?.type === 'stopped') this.isClean = !response.error && !response.isDirty
    })
    return Promise.resolve()
  }

  async stop(): Promise<void> {
    const { thread } = this
    if (thread === undefined) return
    for (const [event, listener] of this.listeners) thread.off(event, listener)
    if (this.isReusable && this.isClean) {
      thread.unref()
      this.idle.add(thread)
    } else await thread.terminate()
  }

  on(...[event, listener]: Parameters<PoolWorker['on']>): void {
    this.listeners.push([event, listener])
    this.thread!.on(event, listener)
  }

  off(...[event, listener]: Parameters<PoolWorker['off']>): void {
    this.thread!.off(event, listener)
  }

  send(request: WorkerRequest): void {
    this.thread!.postMessage(request)
  }

  deserialize(data: unknown): unknown {
    return data
  }

  private createThread(): Worker {
    const { env, execArgv } = this.options
    const thread = new Worker(new URL('../testing/vitest-worker.js', import.meta.url), {
      env,
      execArgv,
    })
    // Work left running by a test may terminate an idle thread.
    for (const event of ['error', 'exit']) thread.on(event, () => this.idle.delete(thread))
    return thread
  }
}
