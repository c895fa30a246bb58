// Gives a scenario in a worker thread the `process` that it has on the main thread. Where that is
// impossible, it reports the call, so that the task can be repeated on the main thread.

import fs, { writeSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { Readable, Writable } from 'node:stream'
import { isatty, WriteStream } from 'node:tty'
import { reportProgress } from '../../../simulator/kernel/activity.ts'
import { getErrorMessage } from '../../../simulator/kernel/errors.ts'
import { throwOnExit } from '../../../simulator/simulation/determinism-guard.ts'
import { adoptThreadArguments } from '../../processes/thread-arguments.ts'

/** These can fail only because they are called in a worker. `dlopen` loads a native addon. */
const mainThreadFunctions = [
  'chdir',
  'dlopen',
  'initgroups',
  'setegid',
  'seteuid',
  'setgid',
  'setgroups',
  'setuid',
  'umask',
]
const mainThreadErrorCodes: readonly unknown[] = [
  'ERR_DLOPEN_FAILED',
  'ERR_WORKER_UNSUPPORTED_OPERATION',
]

const WRITE_RETRY_MS = 1
/** A reader that takes nothing for this long is paused, as a pager is, which is no stall. */
const PAUSED_READER_MS = 1_000

let isImitating = false
let isMuted = false
let onMainThreadCall: ((reason: string) => void) | null = null

/** Prepares this worker thread. Only the first call has an effect. */
export function imitateMainThread(): void {
  if (isImitating) return
  isImitating = true
  adoptThreadArguments()
  // Here, process.exit ends only the thread, and the pool would wait for its result for ever.
  process.exit = throwOnExit
  redirectOutput('stdout', 1)
  redirectOutput('stderr', 2)
  for (const name of mainThreadFunctions) watchFunction(name)
  watchTimeZone()
  watchInput()
  syncBuiltinESMExports()
}

/** From now on, notifies `listener` of each call that only works on the main thread. */
export function watchMainThreadCalls(listener: typeof onMainThreadCall): void {
  onMainThreadCall = listener
}

export function reportMainThreadCall(reason: string): void {
  onMainThreadCall?.(reason)
}

/** Discards what `work` prints in a worker thread. */
export async function withoutOutput<Result>(work: () => Promise<Result>): Promise<Result> {
  isMuted = true
  try {
    return await work()
  } finally {
    isMuted = false
  }
}

function watchFunction(name: string): void {
  const original = Reflect.get(process, name)
  // Windows has no users and groups.
  if (original === undefined) return
  Reflect.set(process, name, (...args: unknown[]) => {
    try {
      return Reflect.apply(original, process, args)
    } catch (error) {
      if (mainThreadErrorCodes.includes((error as NodeJS.ErrnoException | null)?.code))
        reportMainThreadCall(getErrorMessage(error))
      throw error
    }
  })
}

/** A worker has a copy of the variables, in which TZ has no effect. */
function watchTimeZone(): void {
  const { TZ: actual } = process.env
  const check = (name: PropertyKey, value?: string) => {
    if (name === 'TZ' && value !== actual) reportMainThreadCall('it changes process.env.TZ')
  }
  process.env = new Proxy(process.env, {
    set(variables, name, value) {
      check(name, String(value))
      return Reflect.set(variables, name, value)
    },
    deleteProperty(variables, name) {
      check(name)
      return Reflect.deleteProperty(variables, name)
    },
  })
}

/** Standard input can be read only once, and the main thread loads a scenario first. */
function watchInput(): void {
  const report = () => reportMainThreadCall('it reads standard input')
  const stdin = new Readable({
    read() {
      report()
      this.push(null)
    },
  })
  const value = Object.assign(stdin, { fd: 0 })
  Object.defineProperty(process, 'stdin', { value, configurable: true, enumerable: true })
  const watch = (owner: object, name: string) => {
    const reader = new Proxy(Reflect.get(owner, name), {
      apply(original, self, args) {
        if (args[0] === 0 || args[0] === '/dev/stdin') report()
        return Reflect.apply(original, self, args)
      },
    })
    Reflect.set(owner, name, reader)
  }
  for (const name of ['createReadStream', 'read', 'readFile', 'readFileSync', 'readSync'])
    watch(fs, name)
  watch(fs.promises, 'readFile')
}

/**
 * Node.js sends a worker's output to the main thread when the worker's event loop turns. So it would
 * come late, and be lost if the handler never returns.
 */
function redirectOutput(name: 'stdout' | 'stderr', fd: number): void {
  const terminal = isatty(fd) ? new WriteStream(fd) : null
  const target = terminal ?? createBlockingStream(fd)
  const write = (chunk: unknown, ...rest: unknown[]) => {
    // An empty chunk still calls the callback.
    Reflect.apply(target.write, target, [isMuted ? '' : chunk, ...rest])
    return true
  }
  // The stream itself must stay, because Node.js calls it back after any earlier write.
  Object.assign(process[name], { fd, write })
  if (terminal === null) return
  const { columns, rows, getColorDepth, hasColors } = terminal
  Object.assign(process[name], { isTTY: true, columns, rows, getColorDepth, hasColors })
}

function createBlockingStream(fd: number): Writable {
  return new Writable({
    write(bytes: Buffer, _encoding, done) {
      writeBlocking(fd, bytes)
      done()
    },
  })
}

const sleeper = new Int32Array(new SharedArrayBuffer(4))

function writeBlocking(fd: number, bytes: Buffer): void {
  for (let offset = 0, waitedMs = 0; offset < bytes.length;) {
    try {
      offset += writeSync(fd, bytes, offset)
    } catch (error) {
      // A closed pipe (`| head`) or a full disk must not fail the handler.
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') return
      Atomics.wait(sleeper, 0, 0, WRITE_RETRY_MS)
      waitedMs += WRITE_RETRY_MS
      if (waitedMs > PAUSED_READER_MS) reportProgress()
    }
  }
}
