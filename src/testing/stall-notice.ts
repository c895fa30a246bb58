// A test's endless synchronous loop blocks the thread of its test runner, whose timeouts then never
// fire. A second thread notices that, asks the blocked one for its run and its line, and prints
// them. It ends nothing, so no verdict depends on real time.

import { threadId, Worker } from 'node:worker_threads'
import { formatRunName } from '../explore/run-name.ts'
import {
  callProbe,
  describeInterruptedCode,
  registerProbe,
  tryWithRegExps,
} from '../runner/threads/stalled-code.ts'
import { isDebugging } from '../runner/threads/watchdog.ts'
import { activities, activityLayout, publishActivity } from '../simulator/kernel/activity.ts'
import { formatTime } from '../simulator/kernel/time.ts'
import { activeSimulation } from '../simulator/simulation/simulation.ts'

/** A run is probed at this interval, and reported if two probes find it in the same event. */
const intervalMs = 3_000

/** The test runner's formatter of stack traces, as opposed to one that a run installs. */
let formatter = Error.prepareStackTrace

let isWatching = false

/** From now on, reports on stderr when a run of this thread stays in one event. */
export function watchForStalls(): void {
  formatter = Error.prepareStackTrace
  if (isWatching) return
  isWatching = true
  const status = new Int32Array(
    new SharedArrayBuffer(activityLayout.length * Int32Array.BYTES_PER_ELEMENT),
  )
  publishActivity(status)
  registerProbe(createProbe(status))
  const workerData = { status, intervalMs, thread: threadId, ...activityLayout, ...activities }
  const source = `(${sampleProgress})(require('node:worker_threads').workerData, require('node:inspector'), require('node:fs'), ${callProbe})`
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
  { writeSync }: typeof import('node:fs'),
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
      const notice = await probe(session, thread)
      if (notice) writeSync(2, notice)
      isProbing = false
    }
    previous = progress
  }, intervalMs)
}

/** The probe returns the notice, once for each stall, and otherwise an empty string. */
function createProbe(status: Int32Array): () => string {
  const getPosition = () => `${status[activityLayout.progressIndex]} ${activeSimulation?.events}`
  let previous = ''
  let reported = ''
  return () => {
    const position = getPosition()
    const isStalled = position === previous && position !== reported && !isDebugging()
    previous = position
    if (!isStalled) return ''
    const location = describeInterruptedCode(formatter)
    // Finding the line may have counted as progress.
    reported = getPosition()
    const stall = `has made no progress for over ${intervalMs / 1000} s of real time`
    return `lightcone: ${describeRun()} ${stall}.${location} If it is in an endless loop, end the process.\n`
  }
}

function describeRun(): string {
  if (activeSimulation === null) return 'the set-up of a run'
  const { scenario, plan, now } = activeSimulation
  const name = tryWithRegExps(() => formatRunName(plan.seed)) ?? `seed ${plan.seed}`
  return `in '${scenario.title}', ${name}, at ${formatTime(now)},`
}
