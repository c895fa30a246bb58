// The sandbox process. A worker thread runs untrusted scripts in a `vm` context that has only the
// JavaScript built-ins. No object is passed in, since any object could be used to escape. The
// thread may not access files, or start processes or threads. The main thread stays free to measure
// CPU time and memory, with calls that Node.js has on every system.
//
// With the argument `unconfined`, for an answer that runs a program, none of these barriers exists.

import { Worker } from 'node:worker_threads'
import { splitLines } from '../../../platform/processes/split-lines.ts'

export interface SandboxRequest {
  /** They run in order, and the last gives the value. */
  readonly scripts: readonly string[]
  readonly cpuSecondsMax: number
  readonly megabytesMax: number
}

/** The script's value if that is a string, the error that it threw, or the limit that it hit. */
export interface SandboxReply {
  readonly value?: string
  readonly error?: string
  /** If the error is that a script has a syntax error, its line. */
  readonly line?: number
  readonly exceeded?: 'memory' | 'time'
}

const POLL_INTERVAL_MS = 100

const evaluator = `
const { createContext, Script } = require('node:vm')
const { parentPort, workerData: isUnconfined } = require('node:worker_threads')
const context = createContext(Object.create(null), { codeGeneration: { strings: false } })
if (isUnconfined) Object.assign(context, { Buffer, process, URL })
// An answer's asynchronous code may fail after it has been graded.
process.on('unhandledRejection', () => {})
parentPort.on('message', (scripts) => {
  let script
  try {
    let value
    for (const text of scripts) {
      script = undefined
      script = new Script(text)
      value = script.runInContext(context)
    }
    parentPort.postMessage({ value: typeof value === 'string' ? value : '' })
  } catch (error) {
    const line = script ? undefined : Number(/:(\\d+)$/m.exec(error.stack)?.[1])
    parentPort.postMessage({ error: String(error?.message ?? error), line })
  }
})`

const execArgv = process.execArgv.filter((flag) => /^--\S*(?:permission|warnings)$/.test(flag))
const worker = new Worker(evaluator, {
  eval: true,
  execArgv,
  workerData: process.argv[1] === 'unconfined',
})
// On Linux, a process starts with the peak memory of its parent.
const initialPeak = process.resourceUsage().maxRSS
let findExceededLimit = (): SandboxReply | null => null

/**
 * Returns the peak memory, or the current memory while the parent's peak hides it. Unlike the heap
 * limit, both include buffers.
 */
function measureKilobytes(): number {
  const { maxRSS } = process.resourceUsage()
  return maxRSS > initialPeak ? maxRSS : process.memoryUsage.rss() / 1024
}

function reply(result: SandboxReply | null): void {
  if (result === null) return
  findExceededLimit = () => null
  process.stdout.write(`${JSON.stringify(result)}\n`)
}

// A check at the end catches a peak between two polls, unless the parent's peak hides it.
worker.on('message', (result) => reply(findExceededLimit() ?? result))
worker.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'ERR_WORKER_OUT_OF_MEMORY') throw error
  reply({ exceeded: 'memory' })
})
// The thread of an unconfined answer can call `process.exit`.
worker.on('exit', (code) => process.stdout.write('', () => process.exit(code)))
setInterval(() => reply(findExceededLimit()), POLL_INTERVAL_MS)
// Ctrl-C and SIGTERM may reach this process too. The command decides when it ends.
for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => {})

for await (const line of splitLines(process.stdin.setEncoding('utf8'))) {
  const { scripts, cpuSecondsMax, megabytesMax }: SandboxRequest = JSON.parse(line)
  const start = process.cpuUsage()
  findExceededLimit = () => {
    if (measureKilobytes() > megabytesMax * 1024) return { exceeded: 'memory' }
    const { user, system } = process.cpuUsage(start)
    return user + system > cpuSecondsMax * 1e6 ? { exceeded: 'time' } : null
  }
  worker.postMessage(scripts)
}
process.exit()
