// Detects hung handlers. A worker thread writes progress counters to shared memory, and the main
// thread samples them. The worker is stalled if it stays in user code without making progress.
import { SourceMap } from 'node:module'
import { threadId } from 'node:worker_threads'
import {
  activities,
  activityLayout,
  publishActivity,
  publishEvents,
} from '../../../simulator/kernel/activity.ts'
import { isDebugging } from '../../processes/debugging.ts'
import { probeWorker, runAfterProbes } from './probe-call.ts'
import {
  captureStalledFrames,
  describeStalledFrames,
  registerProbe,
  type StalledFrame,
} from './stalled-code.ts'
import { sampleWork } from './work-clock.ts'

/**
 * Indices into the watchdog buffer: the number of events, the index of the current node, the number
 * of runs started, a stop-request flag, and the id of the task's thread. The first two are the
 * thread's `eventCounters`.
 */
export const watchdogLayout = {
  eventsOffset: 0,
  nodeOffset: 1,
  runsOffset: 2,
  stopOffset: 3,
  threadOffset: 4,
} as const
const { eventsOffset, nodeOffset, runsOffset, threadOffset } = watchdogLayout
const activityOffset = Object.keys(watchdogLayout).length

const INT32_MAX = 0x7fff_ffff
/** User code may take this many times the timeout on a large input. */
const LARGE_INPUT_FACTOR = 30

/** @param timeout how long user code may work without progress, in ms */
export function createVitals(timeout: number): Int32Array {
  const length = activityOffset + activityLayout.length
  const vitals = new Int32Array(new SharedArrayBuffer(length * Int32Array.BYTES_PER_ELEMENT))
  vitals[activityOffset + activityLayout.timeoutIndex] = Math.min(timeout, INT32_MAX)
  return vitals
}

/**
 * Makes this thread report its activity (generating a run's inputs, handling events, final checks
 * or internal work) in the given watchdog buffer.
 */
export function connectWatchdog(vitals: Int32Array): void {
  publishActivity(vitals.subarray(activityOffset))
  publishEvents(vitals)
  vitals[threadOffset] = threadId
  registerProbe(captureStalledFrames)
}

export interface Stall {
  /** How many runs the task had started. */
  readonly runs: number
  /** The number of the made-up run that has stalled; 0 for any other. */
  readonly madeUpRun: number
  /** A user-facing description of the hang. */
  readonly message: string
  /** A sentence with the line that was running, after a space; empty if that is unknown. */
  readonly location: string
}

interface Watchdog {
  /** The buffer that the task's thread must write. */
  readonly vitals: Int32Array
  /** Aborts when the task stalls or is killed. */
  readonly signal: AbortSignal
  stall?: Stall
  /** Ends the task, as a stall does. */
  terminate(): void
  stop(): void
}

/** The activities of the tasks that are being watched. */
const watchedStatuses = new Set<Int32Array>()

function countBusyThreads(): number {
  const isBusy = (status: Int32Array) =>
    status[activityLayout.activityIndex] !== activities.internal
  return [...watchedStatuses].filter(isBusy).length
}

/**
 * Watches one task until `stop` is called. Under a debugger, nothing counts as a stall.
 * @param timeout how long user code may work without progress, in ms; see `sampleWork`
 * @param nodes the node names, by index
 * @param kill ends the task even if it has not stalled
 */
export function startWatchdog(
  timeout: number,
  nodes: readonly string[],
  kill?: AbortSignal,
): Watchdog {
  const vitals = createVitals(timeout)
  const controller = new AbortController()
  const abort = () => runAfterProbes(() => controller.abort())
  if (kill?.aborted) abort()
  kill?.addEventListener('abort', abort)
  const status = vitals.subarray(activityOffset)
  watchedStatuses.add(status)
  let previous = ''
  let stalledForMs = 0
  const stopSampling = sampleWork(async (workMs) => {
    const activity = status[activityLayout.activityIndex]!
    const progress = `${vitals[eventsOffset]} ${status[activityLayout.progressIndex]}`
    const isStalled = progress === previous && activity !== activities.internal && !isDebugging()
    previous = progress
    stalledForMs = isStalled ? stalledForMs + workMs : 0
    const limit = activity === activities.largeInput ? LARGE_INPUT_FACTOR * timeout : timeout
    if (stalledForMs <= limit) return
    stopSampling()
    const runs = vitals[runsOffset]!
    const madeUpRun = status[activityLayout.runIndex]!
    const message = describeStall(activity, nodes[vitals[nodeOffset]!], limit)
    const frames = await probeWorker<StalledFrame[]>(vitals[threadOffset]!)
    if (!watchedStatuses.has(status)) return
    watchdog.stall = {
      runs,
      madeUpRun,
      message,
      location: describeStalledFrames(frames ?? [], SourceMap),
    }
    abort()
  }, countBusyThreads)
  const stop = () => {
    watchedStatuses.delete(status)
    stopSampling()
    kill?.removeEventListener('abort', abort)
  }
  const watchdog: Watchdog = { vitals, signal: controller.signal, terminate: abort, stop }
  return watchdog
}

function describeStall(activity: number, node: string | undefined, timeout: number): string {
  const time = `over ${timeout / 1000} s`
  if (activity === activities.planning)
    return `drawing the faults and operations of a run has taken ${time}; does a generator loop for ever?`
  if (activity === activities.finalChecks)
    return `checking the properties at the end of a run has taken ${time}; if none of them loops for ever, raise --stall.`
  if (activity === activities.largeInput)
    return `a large input has taken ${time}; if the code is not meant for one, pass --param rough=false.`
  return `${node ?? 'it'} has been busy with one event for ${time}; does its handler, or a property, loop for ever?`
}
