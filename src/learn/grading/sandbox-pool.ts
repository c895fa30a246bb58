import { GraderError, type Sandbox, startSandbox } from './sandbox.ts'

export interface PoolOptions {
  /** The most scripts that run at once. */
  readonly jobs: number
  /**
   * Whether one sandbox may run several scripts. That is faster, but only for an author's own
   * answers: one student's code must never meet another's.
   */
  readonly reuse?: boolean
}

/** Runs scripts in sandboxes, in the order in which they are submitted. */
export function createSandboxPool({ jobs, reuse = false }: PoolOptions) {
  const waiting: (() => void)[] = []
  const idle: Promise<Sandbox>[] = []

  let freeSlots = jobs

  /**
   * Runs a script as {@link Sandbox.run} does.
   * @throws Error also if `signal` aborts, and GraderError if no sandbox starts.
   */
  async function run(script: string, cpuSecondsMax: number, signal?: AbortSignal): Promise<string> {
    if (freeSlots > 0) freeSlots--
    else await new Promise<void>((resolve) => waiting.push(resolve))
    let sandbox: Sandbox | undefined
    const stop = () => sandbox?.stop()
    try {
      signal?.throwIfAborted()
      sandbox = await (idle.pop() ?? startSandbox()).catch(throwStartError)
      signal?.throwIfAborted()
      signal?.addEventListener('abort', stop)
      return await sandbox.run(script, cpuSecondsMax)
    } finally {
      signal?.removeEventListener('abort', stop)
      if (reuse && sandbox?.isAlive) idle.push(Promise.resolve(sandbox))
      else stop()
      const next = waiting.shift()
      if (next === undefined) freeSlots++
      else next()
    }
  }

  /** Starts a sandbox in advance, so that the engine is loaded before the next script. */
  function prepare(): void {
    if (idle.length > 0) return
    const starting = startSandbox()
    // A failure to start is reported when the sandbox is used.
    starting.catch(() => {})
    idle.push(starting)
  }

  /** Stops the idle sandboxes. */
  async function end(): Promise<void> {
    for (const result of await Promise.allSettled(idle.splice(0)))
      if (result.status === 'fulfilled') result.value.stop()
  }

  return { run, prepare, end }
}

export type SandboxPool = ReturnType<typeof createSandboxPool>

function throwStartError({ message }: Error): never {
  throw new GraderError(
    `Could not start the process in which answers are graded (${message}). Check this machine's limits on memory and processes, or use fewer --jobs.`,
  )
}
