// The end of a run and a crash drop pending timers. A module that keeps one queue for the whole
// process, as promise libraries and loaders do, then believes for ever that its callback is
// scheduled. So dropped immediates are run once their run is over and can no longer be affected.
// So are the timeouts that keep no process alive, with which modules clear a cached value, such as
// the time. Other timers are run only to find out whether a hang has this cause.

import { withoutDiagnostics } from '../../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { takeUnrefTimeouts } from '../globals/timers.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { cancelLeakedTimers, runAsOwner } from '../run/ownership.ts'
import type { TestRun } from './test-run.ts'

/** Code that polls sets a new timer in each callback. */
const roundsMax = 10

/** Enough to reach, from a test's first seed, the runs of the previous test. */
const recentRunsMax = 4

const recentRuns: (readonly Incarnation[])[] = []

type TimerSelection = (node: Incarnation) => Iterable<() => void>

const takeImmediates: TimerSelection = (node) => node.takeTimers('setImmediate')
const takeTimeouts: TimerSelection = (node) => node.takeTimers('setTimeout')

/** A run is released during the next one, and its callback may be a watchdog that reports a hang. */
function runDropped(node: Incarnation, callback: () => void): void {
  const { exitCode } = process
  withoutDiagnostics(() => runAsOwner(node, callback))
  process.exitCode = exitCode
}

function runDroppedTimers(node: Incarnation, ...selections: TimerSelection[]): void {
  const { run } = node
  const { phase } = run
  const lineCount = run.output?.length ?? 0
  run.end()
  for (let round = 0; round < roundsMax; round++)
    for (const take of selections) for (const callback of take(node)) runDropped(node, callback)
  run.output?.splice(lineCount)
  run.phase = phase
}

/** Undoes what a run has left in modules and in the process. */
export function releaseRun({ state: run, allIncarnations }: TestRun): void {
  if (run.isOver) return
  run.end()
  for (const node of allIncarnations) runDroppedTimers(node, takeImmediates, takeUnrefTimeouts)
  for (const cleanup of run.cleanups.splice(0)) cleanup()
  cancelLeakedTimers()
  if (recentRuns.push(allIncarnations) > recentRunsMax) recentRuns.shift()
}

/** Refuses a run that hangs because its code waits for a dropped timer of other code. */
export function refuseSharedQueue({ state: run, allIncarnations }: TestRun): void {
  const { foreignResumeCount } = run
  for (const node of recentRuns.flat()) runDroppedTimers(node, takeTimeouts)
  for (const node of allIncarnations) if (!node.isAlive) runDroppedTimers(node, takeImmediates)
  if (run.foreignResumeCount > foreignResumeCount)
    run.refuse(
      new UsageError(
        'The test waits for a timer that was dropped by a crash or at the end of an earlier run. A module probably keeps one queue for all nodes and runs. Create the queue inside each node, or run the code with program() from lightcone/host.',
      ),
    )
}
