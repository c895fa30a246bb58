// A package that caches something until a timer clears it keeps that value for ever once a run drops
// the timer. Two runs that should be equal then differ in the timers that the package sets.

import type { Run } from '../../../simulator/simulation/simulation.ts'
import {
  type CapturedStack,
  captureStack,
  formatFrame,
  listUserAndPackageFrames,
} from '../stack-frames.ts'

/** A stack trace costs more than the rest of an event. */
const originsMax = 200

const originsByRun = new WeakMap<Run, readonly CapturedStack[]>()
let current: CapturedStack[] | null = null

export function recordTimerOrigins(simulate: () => Run): Run {
  const origins: CapturedStack[] = []
  current = origins
  try {
    const run = simulate()
    originsByRun.set(run, origins)
    return run
  } finally {
    current = null
  }
}

export function noteTimerOrigin(): void {
  if (current !== null && current.length < originsMax) current.push(captureStack())
}

/** Names the first line that sets a timer in only one of two runs. */
export function describeDifferentTimers(first: Run, second: Run): string[] {
  if (!originsByRun.has(first) || !originsByRun.has(second)) return []
  const listLocations = (run: Run) =>
    originsByRun
      .get(run)!
      .flatMap((origin) => formatFrame(listUserAndPackageFrames(origin)[0]) ?? [])
  const [before, after] = [listLocations(first), listLocations(second)]
  const location = [...before, ...after].find((it) => before.includes(it) !== after.includes(it))
  return location === undefined
    ? []
    : [`${location} sets a timer in only one of them, so that module may keep state between runs.`]
}
