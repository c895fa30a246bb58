import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { splitLines } from '../../../platform/processes/split-lines.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { bundleCompiler, bundleEngine, bundleSandbox } from './sandbox-bundles.ts'
import type { SandboxReply, SandboxRequest } from './sandbox-process.ts'

const MEMORY_LIMIT_MB = 1024

/** A failure of the machine or a judge, which says nothing about the answer. */
export class GraderError extends UsageError {}

/** A script has a syntax error. */
export class ScriptSyntaxError extends Error {
  readonly line: number

  constructor(message: string, line: number) {
    super(message)
    this.line = line
  }
}

/** What a sandbox loads first. With a folder, an answer can run programs there, without barriers. */
export type SandboxKind = 'engine' | 'compiler' | { readonly programFolder: string }

const bundlers = {
  program: bundleSandbox,
  engine: bundleEngine,
  compiler: bundleCompiler,
  unconfined: () => bundleEngine({ runsPrograms: true }),
}
const bundles = new Map<string, Promise<string>>()

function getBundle(name: keyof typeof bundlers): Promise<string> {
  return getOrCreate(bundles, name, () => bundlers[name]())
}

/** These come from outside a process. With any other end, it has crashed. */
const EXTERNAL_SIGNALS = ['SIGKILL', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGXCPU']

export interface Sandbox {
  readonly child: ChildProcessWithoutNullStreams
  readonly isAlive: boolean
  /**
   * Runs scripts in order, and returns the string that the last evaluates to.
   * @param cpuSecondsMax a last resort for work that the step budget cannot count, such as a
   *   regular expression that backtracks
   * @throws Error if the script throws, exceeds a limit or crashes the process, or the sandbox is
   *   stopped, and GraderError if the system ends the process.
   */
  readonly run: (scripts: readonly string[], cpuSecondsMax: number) => Promise<string>
  /** Kills the process. A script that is running fails with `reason`. */
  readonly stop: (reason?: Error) => void
}

/**
 * Starts a process that runs untrusted scripts. It may not access files or spawn children, and the
 * scripts run in a `vm` context with only the JavaScript built-ins and what `kind` names.
 * @throws GraderError if it does not start.
 */
export async function startSandbox(kind: SandboxKind = 'engine'): Promise<Sandbox> {
  const isConfined = typeof kind === 'string'
  const [program, prelude] = await Promise.all([
    getBundle('program'),
    getBundle(isConfined ? kind : 'unconfined'),
  ])
  /** Why the process was killed; `null` while it may run. */
  let stopReason: Error | null = null
  const heapLimit = `--max-old-space-size=${MEMORY_LIMIT_MB}`
  const flags = [heapLimit, '--no-warnings', '--input-type=module', '--eval', program]
  const child = isConfined
    ? spawn(process.execPath, ['--permission', '--allow-worker', ...flags], { env: {} })
    : spawn(process.execPath, [...flags, 'unconfined'], { cwd: kind.programFolder })
  child.on('error', ({ message }) => stop(new GraderError(message)))
  // Ignore EPIPE from a process that has exited.
  child.stdin.on('error', () => {})
  let errorOutput = ''
  child.stderr.on('data', (chunk) => {
    errorOutput += chunk
  })
  /** Resolves when the process has ended, to the reason in case nobody stopped it. */
  const ended = once(child, 'close').then(
    ([code, signal]) => explainEnd(code, signal, errorOutput),
    (error) => error,
  )
  const replies = splitLines(child.stdout.setEncoding('utf8'))

  async function run(scripts: readonly string[], cpuSecondsMax: number): Promise<string> {
    const request: SandboxRequest = { scripts, cpuSecondsMax, megabytesMax: MEMORY_LIMIT_MB }
    child.stdin.write(`${JSON.stringify(request)}\n`)
    const { done, value: reply } = await replies.next()
    if (done) stop(await ended)
    const { value, error, line, exceeded }: SandboxReply = done ? {} : JSON.parse(reply)
    if (exceeded !== undefined) {
      const outOfTime = `It used more than ${cpuSecondsMax} s of CPU time: is there an infinite loop?`
      stop(new Error(exceeded === 'memory' ? outOfMemory : outOfTime))
    }
    if (stopReason !== null) throw stopReason
    if (error !== undefined) throw line ? new ScriptSyntaxError(error, line) : new Error(error)
    return value!
  }

  function stop(reason = new Error('It was stopped.')): void {
    stopReason ??= reason
    child.kill('SIGKILL')
  }

  await run([prelude], Number.MAX_VALUE).catch(({ message }: Error) => {
    stop()
    throw new GraderError(
      `Could not start the process in which answers are graded (${`${message}\n${errorOutput}`.trim()}). Check this machine's limits on memory and processes, or use fewer --jobs.`,
    )
  })
  return {
    child,
    get isAlive(): boolean {
      return stopReason === null
    },
    run,
    stop,
  }
}

function explainEnd(code: number | null, signal: string | null, errorOutput: string): Error {
  // V8 aborts the process if one allocation is too large.
  if (/heap out of memory|JavaScript (?:out of memory|invalid)/.test(errorOutput))
    return new Error(outOfMemory)
  if (signal === null || !EXTERNAL_SIGNALS.includes(signal))
    return new Error(`It crashed the process that graded it (${signal ?? `exit code ${code}`}).`)
  return new GraderError(
    `The process that grades answers ended unexpectedly (${signal}). If the machine ran out of memory, use fewer --jobs.`,
  )
}

const outOfMemory = `It needed more than ${MEMORY_LIMIT_MB} MB of memory: is there an infinite loop?`
