import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { bundleEngine, bundleSandbox } from './sandbox-bundles.ts'

const MEMORY_LIMIT_MB = 1024
const POLL_INTERVAL_MS = 200
/** Without /proc, CPU time is estimated as this fraction of the elapsed time. */
const ASSUMED_CPU_SHARE = 0.2

/** The bundles that every sandbox loads first. Built once. */
let sharedBundles: Promise<[program: string, engine: string]> | undefined

/**
 * A process that runs untrusted scripts. It may not access files or spawn children, and the scripts
 * run in a `vm` context with only the JavaScript built-ins and the engine.
 */
export class Sandbox {
  private readonly child: ChildProcessWithoutNullStreams
  private readonly replies: AsyncIterator<string>
  /** Why the process was killed; `null` while it may run. */
  private stopReason: string | null = null

  private constructor(program: string) {
    const permission = process.allowedNodeEnvironmentFlags.has('--permission')
      ? '--permission'
      : '--experimental-permission'
    const flags = [permission, `--max-old-space-size=${MEMORY_LIMIT_MB}`, '--no-warnings']
    this.child = spawn(process.execPath, [...flags, '--input-type=module', '--eval', program], {
      env: {},
      stdio: 'pipe',
    })
    this.child.on('error', ({ message }) => this.stop(message))
    // Ignore EPIPE from a process that has exited.
    this.child.stdin.on('error', () => {})
    this.child.stderr.resume()
    this.replies = createInterface({ input: this.child.stdout })[Symbol.asyncIterator]()
  }

  /** Starts a process and loads the engine into it. */
  static async start(): Promise<Sandbox> {
    sharedBundles ??= Promise.all([bundleSandbox(), bundleEngine()])
    const [program, engine] = await sharedBundles
    const sandbox = new Sandbox(program)
    await sandbox.run(engine, Number.POSITIVE_INFINITY)
    return sandbox
  }

  get isAlive(): boolean {
    return this.stopReason === null
  }

  /**
   * Runs a script and returns the string that it evaluates to.
   * @param cpuSecondsMax a last resort for work that the step budget cannot count, such as a
   *   regular expression that backtracks
   * @throws Error if the script throws or exceeds a limit, or the sandbox is stopped.
   */
  async run(script: string, cpuSecondsMax: number): Promise<string> {
    const startTime = performance.now()
    const startCpu = readUsage(this.child.pid!)?.cpuSeconds ?? 0
    const poll = setInterval(() => {
      const usage = readUsage(this.child.pid!)
      const cpuSeconds =
        usage === null
          ? ((performance.now() - startTime) / 1000) * ASSUMED_CPU_SHARE
          : usage.cpuSeconds - startCpu
      if (cpuSeconds > cpuSecondsMax)
        this.stop(`It used more than ${cpuSecondsMax} s of CPU time: is there an infinite loop?`)
      if (usage !== null && usage.megabytes > MEMORY_LIMIT_MB) this.stop(outOfMemory)
    }, POLL_INTERVAL_MS)
    this.child.stdin.write(`${JSON.stringify(script)}\n`)
    const { done, value: line } = await this.replies.next().finally(() => clearInterval(poll))
    if (done) this.stop(outOfMemory)
    if (this.stopReason !== null) throw new Error(this.stopReason)
    const { value, error } = JSON.parse(line)
    if (error !== undefined) throw new Error(error)
    return value
  }

  /** Kills the process. A script that is running fails with `reason`. */
  stop(reason = 'It was stopped.'): void {
    this.stopReason ??= reason
    this.child.kill('SIGKILL')
  }
}

const outOfMemory = `It needed more than ${MEMORY_LIMIT_MB} MB of memory: is there an infinite loop?`

/** Linux reports CPU time in hundredths of a second. */
const TICKS_PER_SECOND = 100

/**
 * Returns a process's CPU time and resident memory; `null` without /proc. Node's own heap limit
 * excludes buffers.
 */
function readUsage(pid: number): { cpuSeconds: number; megabytes: number } | null {
  try {
    // After the command name come the state, ten counters, and the user and system times.
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)!.split(' ')
    const kilobytes = /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]
    return {
      cpuSeconds: (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND,
      megabytes: Number(kilobytes) / 1024,
    }
  } catch {
    return null
  }
}
