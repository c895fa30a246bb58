// A test's endless synchronous loop blocks the thread of its test runner, whose timeouts then never
// fire. A second thread notices that, and makes the blocked one print its run and its line. It ends
// nothing, so no verdict depends on real time.

import { writeSync } from 'node:fs'
import { threadId, Worker } from 'node:worker_threads'
import { formatRunName } from '../explore/guided/run-name.ts'
import {
  callProbe,
  describeInterruptedCode,
  registerProbe,
} from '../runner/threads/stalled-code.ts'
import { isDebugging } from '../runner/threads/watchdog.ts'
import { activities, activityLayout, publishActivity } from '../simulator/kernel/activity.ts'
import { formatTime } from '../simulator/kernel/time.ts'
import { activeSimulation } from '../simulator/simulation/simulation.ts'

/** A run is probed at this interval, and reported if two probes find it in the same event. */
const intervalMs = 3_000

/** Unaffected by a spy or a guard that is installed later. */
const write = writeSync

let isWatching = false

/** From now on, reports on stderr when a run of this thread stays in one event. */
export function watchForStalls(): void {
  if (isWatching) return
  isWatching = true
  const status = new Int32Array(
    new SharedArrayBuffer(activityLayout.length * Int32Array.BYTES_PER_ELEMENT),
  )
  publishActivity(status)
  registerProbe(createProbe(status))
  const workerData = { status, intervalMs, thread: threadId, ...activityLayout, ...activities }
  const source = `(${sampleProgress})(require('node:worker_threads').workerData, require('node:inspector'), ${callProbe})`
  try {
    // A preloaded module must not run in it. Without it, a test only lacks this notice.
    new Worker(source, { eval: true, workerData, execArgv: [], env: {} })
      .on('error', () => {})
      .unref()
  } catch {
    // Node's permission model may forbid threads.
  }
}

interface SamplerData {
  readonly status: Int32Array
  readonly intervalMs: number
  readonly thread: number
  readonly activityIndex: number
  readonly progressIndex: number
  readonly internal: number
}

/** Runs in the second thread, so it uses nothing from this module. */
function sampleProgress(
  { status, intervalMs, thread, activityIndex, progressIndex, internal }: SamplerData,
  { Session }: typeof import('node:inspector'),
  probe: typeof callProbe,
): void {
  let previous: number | undefined
  let isProbing = false
  // The interval also keeps this thread alive while it waits for a response.
  setInterval(async () => {
    if (isProbing) return
    const progress = status[progressIndex]
    if (progress === previous && status[activityIndex] !== internal) {
      const session = new Session()
      session.connectToMainThread()
      isProbing = true
      await probe(session, thread)
      isProbing = false
    }
    previous = progress
  }, intervalMs)
}

function createProbe(status: Int32Array): () => string {
  let previous = ''
  let reported = ''
  return () => {
    const position = `${status[activityLayout.progressIndex]} ${activeSimulation?.events}`
    const isStalled = position === previous && position !== reported && !isDebugging()
    previous = position
    if (isStalled) {
      reported = position
      const advice = 'If it is in an endless loop, end the process.'
      const stall = `has made no progress for over ${intervalMs / 1000} s of real time`
      write(2, `lightcone: ${describeRun()} ${stall}.${describeInterruptedCode()} ${advice}\n`)
    }
    return ''
  }
}

function describeRun(): string {
  if (activeSimulation === null) return 'the set-up of a run'
  const { scenario, plan, now } = activeSimulation
  return `in '${scenario.title}', the run of ${formatRunName(plan.seed)}, at ${formatTime(now)},`
}
