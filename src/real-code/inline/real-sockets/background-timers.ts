// An object from outside a run may keep the run's data, and pass it on from a timer. So in the
// hermetic mode, an interval or unreferenced timeout that is older than a run never fires again.

import timers from 'node:timers'
import { type TimerWatcher, watchTimerPromises, watchTimers } from '../../../platform/file-scope.ts'
import { isUserPath, parseFrames } from '../../../simulator/kernel/stack-frames.ts'
import { captureStack, toolFiles } from '../stack-frames.ts'
import { describeOptOut, isHermetic } from './hermetic-mode.ts'

let generation = 0
const reportedSources = new Set<string>()

export function stopBackgroundTimers(): void {
  if (isHermetic) generation++
}

const watchTimer: TimerWatcher = () => {
  const createdIn = generation
  const origin = captureStack(true)
  return (isReferencedTimeout) => {
    if (createdIn === generation || isReferencedTimeout) return false
    const frames = parseFrames(origin.stack)
    const caller = frames.find(({ path }) => path.startsWith('node:') || isUserPath(path))
    if (!caller || !isUserPath(caller.path) || toolFiles.test(caller.path)) return false
    if (!reportedSources.has(caller.location))
      process.emitWarning(
        `lightcone stopped the timer of ${caller.location}, because an interval or unreferenced timeout from before an inline test could write a run's data to something real. ${describeOptOut()}`,
        { code: 'LIGHTCONE_HERMETIC' },
      )
    reportedSources.add(caller.location)
    return true
  }
}

let isInstalled = false

/** Must precede `wrapTimers`, so that it sees no virtual timer. */
export function watchBackgroundTimers(): void {
  if (isInstalled) return
  isInstalled = true
  for (const owner of [globalThis, timers]) watchTimers(owner, watchTimer)
  watchTimerPromises(watchTimer)
}
