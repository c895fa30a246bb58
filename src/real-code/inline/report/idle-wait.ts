// A suite that waits in vain fails only at its deadline, after thousands of heartbeats. Describing
// those would take most of the time of the report. So it describes only the beginning of that wait,
// which shows whatever the nodes repeat.

import { formatRoundedTime } from '../../../failures/explain/event-text.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { RunState } from '../run/run-state.ts'

/** Of a wait of 30 s, this leaves 1 s. */
const describedShare = 1 / 30

/** By the error of a wait: the time in µs after which the nodes' events need no description. */
const idleTimes = new WeakMap<object, Micros>()

/** Notes that an error ends a wait from `start` to `end`, in µs, for something that never came. */
export function markIdleWait(error: Error, start: Micros, end: Micros): Error {
  idleTimes.set(error, start + Math.ceil((end - start) * describedShare))
  return error
}

/** For the introduction of the timeline, whose counts of repeated steps end there. */
export function describeIdleWait({ settings }: RunState): string[] {
  const since = settings.getIdleStart?.() ?? Infinity
  if (since === Infinity) return []
  return [
    `After ${formatRoundedTime(since)}, the suite only waits, and the timeline may leave out the servers' steps.`,
  ]
}

/** Returns `Infinity` unless the run has failed with such an error. */
export function getIdleTime({ failure }: RunState): Micros {
  return idleTimes.get(Object(failure?.error)) ?? Infinity
}
