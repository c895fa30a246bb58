import { createHash } from 'node:crypto'
import { closeSync, mkdtempSync, openSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { type Cleaner, startCleaner } from '../../platform/processes/cleaner.ts'
import { shareHintFlags } from '../../platform/processes/hint-flags.ts'
import { splitLines } from '../../platform/processes/split-lines.ts'
import { getStallTimeoutMs } from '../../simulator/kernel/activity.ts'
import { getErrorMessage, UsageError } from '../../simulator/kernel/errors.ts'
import { withoutDeterminismGuard } from '../../simulator/simulation/determinism-guard.ts'
import { createRunError } from './errors.ts'
import { type ChannelFailure, LineChannel, tickMs } from './line-channel.ts'
import {
  type Exit,
  type Launch,
  type SupervisorRequest,
  type SupervisorResponse,
  supervise,
} from './supervisor.ts'

/** The first response may take this many times longer, since a command may compile its program. */
const startTimeoutFactor = 12
/** A process that has not responded after this long gets a hint, or after `--stall` if sooner. */
const hintDelayMs = 3_000
/** Beyond this many processes in a thread, the oldest is stopped, and restarted on demand. */
const childrenMax = 128

const startHints: Readonly<Record<string, string>> = {
  ENOENT:
    'it was not found. Build or install it. There is no shell, so give each argument as a string of its own',
  EACCES: 'it is not executable. Run chmod +x on it, or name its interpreter first',
}

interface Supervisor {
  readonly folder: string
  readonly channel: LineChannel
  readonly cleaner: Cleaner
}

let supervisor: Supervisor | null = null
const running = new Set<Child>()
let lastId = 0

/** One process of an external program. */
export class Child {
  readonly channel: LineChannel
  private readonly id = ++lastId
  private readonly command: string
  private hasResponded = false

  /** @throws UsageError if the command cannot be started. */
  constructor(launch: Launch) {
    this.command = launch.command.join(' ')
    if (running.size >= childrenMax) running.values().next().value!.stop()
    try {
      this.channel = withoutDeterminismGuard(() => startProcess(this.id, launch))
    } catch (error) {
      if (error instanceof UsageError) throw error
      throw createRunError(
        `Expected to create named pipes in ${tmpdir()}, but that failed: ${getErrorMessage(error)}. Set TMPDIR to a writable folder, and put mkfifo on the PATH.`,
      )
    }
    running.add(this)
  }

  get isRunning(): boolean {
    return running.has(this)
  }

  /** How long the next response may take, in real time. */
  get timeoutMs(): number {
    return getStallTimeoutMs() * (this.hasResponded ? 1 : startTimeoutFactor)
  }

  exchange(line: string): string | ChannelFailure {
    const onWait = this.hasResponded ? undefined : (waitedMs: number) => this.hintIfDue(waitedMs)
    const response = this.channel.exchange(line, this.timeoutMs, onWait)
    if (typeof response === 'string') this.hasResponded = true
    return response
  }

  clearStderr(): void {
    callSupervisor({ type: 'clearStderr', id: this.id })
  }

  /** Kills the process unless it has ended. Returns `undefined` if it was stopped before. */
  stop(): Exit | undefined {
    if (!this.isRunning) return undefined
    const { exit } = callSupervisor({ type: 'stop', id: this.id })
    running.delete(this)
    this.channel.close()
    return exit
  }

  /** A program that buffers its output cannot be told from one that starts slowly. */
  private hintIfDue(waitedMs: number): void {
    const { command, timeoutMs } = this
    if (waitedMs < Math.min(hintDelayMs, getStallTimeoutMs())) return
    const index = createHash('sha256').update(command).digest().readUInt16BE()
    if (Atomics.exchange(shareHintFlags(), index, 1) === 1) return
    const hint = `lightcone: '${command}' has not responded to its first event. Does it flush its output after each line? In case it is still starting, it has ${timeoutMs / 1000} s.\n`
    try {
      // Not `process.stderr`, which in a worker needs the event loop that this wait blocks.
      withoutDeterminismGuard(() => writeSync(2, hint))
    } catch {
      // A closed or full pipe must not fail the node's run.
    }
  }
}

function startProcess(id: number, launch: Launch): LineChannel {
  supervisor ??= startSupervisor()
  return new LineChannel(join(supervisor.folder, String(id)), (pipes) => {
    const { error } = callSupervisor({ type: 'start', id, launch, pipes })
    if (error !== undefined)
      throw createRunError(
        `Expected to start '${launch.command[0]}' in ${launch.cwd} for step 1 (boot), but ${startHints[error] ?? `that failed with ${error}`}.`,
      )
  })
}

function startSupervisor(): Supervisor {
  const folder = mkdtempSync(resolve(tmpdir(), 'lightcone-'))
  let cleaner!: Cleaner
  const channel = new LineChannel(join(folder, 'supervisor'), ({ input, output }) => {
    const ends = [openSync(input, 'r'), openSync(output, 'w')]
    const source = `(${supervise})(${JSON.stringify(folder)}, ${tickMs}, ${splitLines})`
    cleaner = startCleaner(process.execPath, ['--eval', source], {
      stdio: [...ends, 'inherit', 'lifeline'],
    })
    for (const end of ends) closeSync(end)
  })
  return { folder, channel, cleaner }
}

function callSupervisor(request: SupervisorRequest): SupervisorResponse {
  const response = supervisor!.channel.exchange(JSON.stringify(request), Infinity)
  if (typeof response === 'string') return JSON.parse(response)
  stopSupervisor()
  throw createRunError(
    'The process that supervises external programs has ended. If the machine ran out of memory, use fewer --jobs.',
  )
}

function stopSupervisor(): void {
  supervisor?.channel.close()
  supervisor?.cleaner.release()
  supervisor = null
  for (const child of running) child.channel.close()
  running.clear()
}
