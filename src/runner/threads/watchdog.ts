// The one watchdog. A worker thread writes its progress into shared memory, the pulse, and the main
// thread samples it. The worker is stalled when it stays in users' code without any progress.
import inspector from 'node:inspector'
import { activities, activityLayout, publishActivity } from '../../kernel/activity.ts'

/** Indexes into a pulse. The first two are the `vitals` of a simulation. */
export const pulseLayout = { eventsAt: 0, nodeAt: 1, runsAt: 2, stopAt: 3 } as const
const { eventsAt, nodeAt, runsAt } = pulseLayout
const activityOffset = Object.keys(pulseLayout).length

/** ms. */
const sampleInterval = 250

export function createPulse(): SharedArrayBuffer {
  return new SharedArrayBuffer((activityOffset + activityLayout.length) * Int32Array.BYTES_PER_ELEMENT)
}

/** Makes this thread report its activity to the watchdog of a pulse. */
export function connectPulse(pulse: SharedArrayBuffer): void {
  publishActivity(new Int32Array(pulse).subarray(activityOffset))
}

/** Whether a debugger can pause this process. A pause looks exactly like an endless loop. */
export function isDebugging(): boolean {
  return inspector.url() !== undefined
}

export interface Stall {
  /** How many runs the task had started. */
  readonly runs: number
  /** What is stuck, for the user. */
  readonly message: string
}

/**
 * Calls `onStall` once if the thread of a pulse stalls. It never does under a debugger.
 * @param timeout how long users' code may run without progress, in ms of real time
 * @param nodes the node names, by index
 * @returns a function that stops watching
 */
export function watchPulse(
  pulse: SharedArrayBuffer,
  timeout: number,
  nodes: readonly string[],
  onStall: (stall: Stall) => void,
): () => void {
  const vitals = new Int32Array(pulse)
  const status = vitals.subarray(activityOffset)
  let previous = ''
  // Samples are counted, not timed: the clock also advances while the process is suspended.
  let stalledFor = 0
  const timer = setInterval(() => {
    const activity = status[activityLayout.activityAt]!
    const progress = `${vitals[eventsAt]} ${status[activityLayout.progressAt]}`
    const isStalled = progress === previous && activity !== activities.own && !isDebugging()
    previous = progress
    stalledFor = isStalled ? stalledFor + sampleInterval : 0
    if (stalledFor <= timeout) return
    clearInterval(timer)
    onStall({ runs: vitals[runsAt]!, message: describeStall(activity, nodes[vitals[nodeAt]!], timeout) })
  }, sampleInterval)
  return () => clearInterval(timer)
}

function describeStall(activity: number, node: string | undefined, timeout: number): string {
  const time = `${timeout / 1000} s of real time`
  if (activity === activities.planning)
    return `drawing the faults and operations of a run has taken ${time}; does a generator loop for ever?`
  if (activity === activities.finalChecks)
    return `checking the properties at the end of a run has taken ${time}; if none of them loops for ever, raise --stall.`
  return `${node ?? 'it'} has been busy with one event for ${time}; does its handler, or a property, loop for ever?`
}
