import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import type { Verdict } from '../exercises/exercise.ts'
import { bundleAttempt, bundleEngine, bundleSandbox } from './sandbox-bundles.ts'

/** An attempt's verdict and console output. */
export interface Attempt {
  readonly verdict: Verdict
  readonly printed: readonly string[]
}

/** Resource limits for one attempt. */
export interface Limits {
  /** Wall-clock time, in ms. */
  readonly time: number
  /** Memory, in MB. */
  readonly memory: number
}

/** The bundles that every sandbox loads first. Built once. */
let sharedBundles: Promise<[program: string, engine: string]> | undefined

/** Maximum number of events to simulate while explaining a failure. */
export const EXPLAIN_EVENT_BUDGET = 400_000

/**
 * Grades each attempt in its own process, which may not access files or spawn children. Inside it,
 * the attempt runs in a `vm` context with only the JavaScript built-ins and the engine.
 */
export class SandboxPool {
  private readonly limits: Limits
  /** A process started in advance, so that the engine is loaded before the next attempt. */
  private next: Promise<ChildProcessWithoutNullStreams> | null = null

  constructor(limits: Limits) {
    this.limits = limits
  }

  /**
   * Grades a student's source code. `salt` is mixed into the seeds, so that students cannot predict
   * them. The verdict's `found` is the feedback.
   */
  async grade(checkerPath: string, answer: string, salt: string | null = null): Promise<Attempt> {
    let script: string
    try {
      script = await bundleAttempt(checkerPath, answer, { salt, effort: EXPLAIN_EVENT_BUDGET })
    } catch (error) {
      return createFailedAttempt((error as Error).message)
    }
    const prepared = this.next
    this.next = null
    const child = await (prepared ?? this.spawnSandbox())
    const { memory, time } = this.limits
    const abortController = new AbortController()
    const timeout = setTimeout(
      () =>
        abortController.abort(`It took longer than ${time / 1000} s: is there an infinite loop?`),
      time,
    )
    const memoryPoll = setInterval(() => {
      if (readRssMegabytes(child.pid!) > memory)
        abortController.abort(`It needed more than ${memory} MB of memory.`)
    }, 200)
    try {
      send(child, script)
      const [line] = (await Promise.race([
        once(createInterface({ input: child.stdout }), 'line', { signal: abortController.signal }),
        once(child, 'exit', { signal: abortController.signal }).then(() => [null]),
      ])) as [string | null]
      return line === null
        ? createFailedAttempt(
            `It ended without an answer: it needed more than ${memory} MB of memory, or stopped the process.`,
          )
        : JSON.parse(line)
    } catch (error) {
      if (abortController.signal.aborted)
        return createFailedAttempt(String(abortController.signal.reason))
      throw error
    } finally {
      clearTimeout(timeout)
      clearInterval(memoryPoll)
      child.kill('SIGKILL')
    }
  }

  /** Starts the process for the next attempt in advance. */
  prepare(): void {
    this.next ??= this.spawnSandbox()
  }

  async end(): Promise<void> {
    ;(await this.next)?.kill('SIGKILL')
  }

  private async spawnSandbox(): Promise<ChildProcessWithoutNullStreams> {
    sharedBundles ??= Promise.all([bundleSandbox(), bundleEngine()])
    const [program, engine] = await sharedBundles
    const permission = process.allowedNodeEnvironmentFlags.has('--permission')
      ? '--permission'
      : '--experimental-permission'
    const child = spawn(
      process.execPath,
      [
        permission,
        `--max-old-space-size=${this.limits.memory}`,
        '--no-warnings',
        '--input-type=module',
        '--eval',
        program,
      ],
      { env: {}, stdio: 'pipe' },
    )
    // Ignore EPIPE from a process that has exited.
    child.stdin.on('error', () => {})
    send(child, engine)
    return child
  }
}

function send(child: ChildProcessWithoutNullStreams, script: string): void {
  child.stdin.write(`${JSON.stringify(script)}\n`)
}

function createFailedAttempt(message: string): Attempt {
  return { verdict: { passed: false, found: message, run: null }, printed: [] }
}

/**
 * Returns a process's resident memory, or 0 without /proc. Needed because Node's heap limit
 * excludes buffers.
 */
function readRssMegabytes(pid: number): number {
  try {
    return Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]) / 1024
  } catch {
    return 0
  }
}
