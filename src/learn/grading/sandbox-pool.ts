import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import type { Verdict } from '../../course/exercise.ts'
import { packedAttempt, packedCell, packedEngine } from './sandbox-bundles.ts'

/** What comes of an attempt, and what it printed. */
export interface Attempt {
  readonly verdict: Verdict
  readonly printed: readonly string[]
}

/** What one attempt may take. */
export interface Limits {
  /** ms of real time. */
  readonly time: number
  /** MB. */
  readonly memory: number
}

/** What every cell gets first; packed once. */
let packs: Promise<[program: string, engine: string]> | undefined

/** How many events may be run to tell a failure. */
export const effort = 400_000

/**
 * Runs attempts, each in a process of its own that may neither read nor write files nor start others, and in it in a room
 * that has the language and the engine alone.
 */
export class Cells {
  private readonly limits: Limits
  /** The process for the next attempt: it loads the engine while nobody waits. */
  private next: Promise<ChildProcessWithoutNullStreams> | null = null

  constructor(limits: Limits) {
    this.limits = limits
  }

  async grade(judge: string, answer: string, salt: string | null = null): Promise<Attempt> {
    let script: string
    try {
      script = await packedAttempt(judge, answer, { salt, effort })
    } catch (error) {
      return failed((error as Error).message)
    }
    const prepared = this.next
    this.next = null
    const cell = await (prepared ?? this.begun())
    const { memory, time } = this.limits
    const guard = new AbortController()
    const late = setTimeout(
      () => guard.abort(`It took longer than ${time / 1000} s: does something go on for ever?`),
      time,
    )
    const greedy = setInterval(() => {
      if (memoryOf(cell.pid!) > memory) guard.abort(`It needed more than ${memory} MB of memory.`)
    }, 200)
    try {
      send(cell, script)
      const [line] = (await Promise.race([
        once(createInterface({ input: cell.stdout }), 'line', { signal: guard.signal }),
        once(cell, 'exit', { signal: guard.signal }).then(() => [null]),
      ])) as [string | null]
      return line === null
        ? failed(
            `It ended without an answer: it needed more than ${memory} MB of memory, or stopped the process.`,
          )
        : JSON.parse(line)
    } catch (error) {
      if (guard.signal.aborted) return failed(String(guard.signal.reason))
      throw error
    } finally {
      clearTimeout(late)
      clearInterval(greedy)
      cell.kill('SIGKILL')
    }
  }

  /** Makes the next attempt begin at once. */
  prepare(): void {
    this.next ??= this.begun()
  }

  async end(): Promise<void> {
    ;(await this.next)?.kill('SIGKILL')
  }

  private async begun(): Promise<ChildProcessWithoutNullStreams> {
    packs ??= Promise.all([packedCell(), packedEngine()])
    const [program, engine] = await packs
    const permission = process.allowedNodeEnvironmentFlags.has('--permission')
      ? '--permission'
      : '--experimental-permission'
    const cell = spawn(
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
    // A process that has ended takes no more.
    cell.stdin.on('error', () => {})
    send(cell, engine)
    return cell
  }
}

function send(cell: ChildProcessWithoutNullStreams, script: string): void {
  cell.stdin.write(`${JSON.stringify(script)}\n`)
}

function failed(found: string): Attempt {
  return { verdict: { passed: false, found, run: null }, printed: [] }
}

/** How much memory a process has, MB; buffers lie outside of what Node limits. 0 where the system does not tell. */
function memoryOf(pid: number): number {
  try {
    return Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]) / 1024
  } catch {
    return 0
  }
}
