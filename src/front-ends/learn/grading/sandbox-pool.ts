import { CompilerSandbox } from './compiler-sandbox.ts'
import { type Sandbox, startSandbox } from './sandbox.ts'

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
export class SandboxPool {
  readonly compiler = new CompilerSandbox()
  private readonly reuse: boolean
  private readonly waiting: (() => void)[] = []
  private readonly idle: Promise<Sandbox>[] = []
  private freeSlots: number

  constructor({ jobs, reuse = false }: PoolOptions) {
    this.reuse = reuse
    this.freeSlots = jobs
  }

  /**
   * Runs scripts as {@link Sandbox.run} does.
   * @param programFolder where the scripts may run programs; such a process serves only these scripts
   * @throws Error also if `signal` aborts, and GraderError if no sandbox starts.
   */
  async run(
    scripts: readonly string[],
    cpuSecondsMax: number,
    signal?: AbortSignal,
    programFolder?: string,
  ): Promise<string> {
    if (this.freeSlots > 0) this.freeSlots--
    else await new Promise<void>((resolve) => this.waiting.push(resolve))
    const isConfined = programFolder === undefined
    let sandbox: Sandbox | undefined
    const stop = () => sandbox?.stop()
    try {
      signal?.throwIfAborted()
      const prepared = isConfined ? this.idle.pop() : undefined
      sandbox = await (prepared ?? startSandbox(isConfined ? 'engine' : { programFolder }))
      signal?.throwIfAborted()
      signal?.addEventListener('abort', stop)
      return await sandbox.run(scripts, cpuSecondsMax)
    } finally {
      signal?.removeEventListener('abort', stop)
      if (this.reuse && isConfined && sandbox?.isAlive) this.idle.push(Promise.resolve(sandbox))
      else stop()
      const next = this.waiting.shift()
      if (next === undefined) this.freeSlots++
      else next()
    }
  }

  /** Starts a sandbox in advance, so that the engine is loaded before the next script. */
  prepare(): void {
    if (this.idle.length > 0) return
    const starting = startSandbox()
    // A failure to start is reported when the sandbox is used.
    starting.catch(() => {})
    this.idle.push(starting)
  }

  /** Stops the compiler and the idle sandboxes. */
  async end(): Promise<void> {
    await this.compiler.end()
    for (const result of await Promise.allSettled(this.idle.splice(0)))
      if (result.status === 'fulfilled') result.value.stop()
  }
}
