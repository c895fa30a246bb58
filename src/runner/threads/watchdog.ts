// Detects hung handlers. A worker thread writes progress counters to shared memory, and the main
// thread samples them. The worker is stalled if it stays in user code without making progress.
import inspector from 'node:inspector'
import { activities, activityLayout, publishActivity } from '../../simulator/kernel/activity.ts'

/**
 * Indices into the watchdog buffer: the number of events, the index of the current node, the number
 * of runs started, and a stop-request flag. The first two are a simulation's progress counters (its
 * `vitals` option).
 */
export const watchdogLayout = {
  eventsOffset: 0,
  nodeOffset: 1,
  runsOffset: 2,
  stopOffset: 3,
} as const
const { eventsOffset, nodeOffset, runsOffset } = watchdogLayout
const activityOffset = Object.keys(watchdogLayout).length

const SAMPLE_INTERVAL_MS = 250
export const INT32_MAX = 0x7fff_ffff

export function createVitals(): Int32Array {
  const length = activityOffset + activityLayout.length
  return new Int32Array(new SharedArrayBuffer(length * Int32Array.BYTES_PER_ELEMENT))
}

/** Clears the progress of an abandoned attempt, and keeps the timeout. */
export function resetVitals(vitals: Int32Array): void {
  vitals.fill(0, 0, activityOffset + activityLayout.timeoutIndex)
}

/**
 * Makes this thread report its activity (generating a run's inputs, handling events, final checks
 * or internal work) in the given watchdog buffer.
 */
export function connectWatchdog(vitals: Int32Array): void {
  publishActivity(vitals.subarray(activityOffset))
}

/** Whether a debugger can pause this process. A pause looks exactly like an endless loop. */
export function isDebugging(): boolean {
  return inspector.url() !== undefined
}

interface Stall {
  /** How many runs the task had started. */
  readonly runs: number
  /** A user-facing description of the hang. */
  readonly message: string
}

interface Watchdog {
  /** The buffer that the task's thread must write. */
  readonly vitals: Int32Array
  /** Aborts when the task stalls or is killed. */
  readonly signal: AbortSignal
  stall?: Stall
  stop(): void
}

/**
 * Watches one task until `stop` is called. Under a debugger, nothing counts as a stall.
 * @param timeout how long user code may run without progress, in wall-clock ms
 * @param nodes the node names, by index
 * @param kill ends the task even if it has not stalled
 */
export function startWatchdog(
  timeout: number,
  nodes: readonly string[],
  kill?: AbortSignal,
): Watchdog {
  const vitals = createVitals()
  const controller = new AbortController()
  const abort = () => controller.abort()
  if (kill?.aborted) abort()
  kill?.addEventListener('abort', abort)
  const status = vitals.subarray(activityOffset)
  status[activityLayout.timeoutIndex] = Math.min(timeout, INT32_MAX)
  let previous = ''
  // Samples are counted, not timed: the clock also advances while the process is suspended.
  let stalledForMs = 0
  const timer = setInterval(() => {
    const activity = status[activityLayout.activityIndex]!
    const progress = `${vitals[eventsOffset]} ${status[activityLayout.progressIndex]}`
    const isStalled = progress === previous && activity !== activities.internal && !isDebugging()
    previous = progress
    stalledForMs = isStalled ? stalledForMs + SAMPLE_INTERVAL_MS : 0
    if (stalledForMs <= timeout) return
    clearInterval(timer)
    watchdog.stall = {
      runs: vitals[runsOffset]!,
      message: describeStall(activity, nodes[vitals[nodeOffset]!], timeout),
    }
    abort()
  }, SAMPLE_INTERVAL_MS)
  const stop = () => {
    clearInterval(timer)
    kill?.removeEventListener('abort', abort)
  }
  const watchdog: Watchdog = { vitals, signal: controller.signal, stop }
  return watchdog
}

function describeStall(activity: number, node: string | undefined, timeout: number): string {
  const time = `${timeout / 1000} s of real time`
  if (activity === activities.planning)
    return `drawing the faults and operations of a run has taken ${time}; does a generator loop for ever?`
  if (activity === activities.finalChecks)
    return `checking the properties at the end of a run has taken ${time}; if none of them loops for ever, raise --stall.`
  return `${node ?? 'it'} has been busy with one event for ${time}; does its handler, or a property, loop for ever?`
}
