// The stages between the return of a test body and the end of its run, in their order.

import type { Micros } from '../../../simulator/kernel/time.ts'
import type { DriverControl } from '../../../simulator/simulation/loop/driver-control.ts'
import { findExitDeadline, mayExit } from '../../shared/swallowed-errors.ts'
import { getRunChecks } from '../checks/run-checks.ts'
import { getPendingAssertions } from '../globals/assertions.ts'
import { type Incarnation, wakeUpTimer } from '../node/incarnation.ts'
import type { Watchers } from '../node/watchers.ts'
import { getOwner } from '../run/ownership.ts'
import { testRunner } from '../run/test-runner.ts'

/** Unawaited work that needs more events of the test's node is taken for a background loop. */
const unawaitedEventsMax = 200

/** Up to this many events, each assertion restarts that count. */
const assertingEventsMax = 2_000

/** Limits the cost of waiting for an exit while nodes are busy. */
const exitEventsMax = 20_000

/** Waits, as vitest does, for the asynchronous assertions that the test has not awaited. */
export function waitForAssertions(
  watchers: Watchers,
  test: Incarnation,
  onSettled: () => void,
): void {
  const isLive = (assertion: object) => {
    const owner = getOwner(assertion) as Incarnation | undefined
    return owner?.run === test.run && owner.isAlive
  }
  const listPending = () => [
    ...testRunner.listPendingAssertions(),
    ...getPendingAssertions(test.run),
  ]
  const begun = new Set(listPending().filter(isLive))
  watchers.watch(test, () => {
    const isSettled = !listPending().some((it) => begun.has(it) && isLive(it))
    if (isSettled) onSettled()
    return isSettled
  })
}

/** Lets the code that the body started and did not await run on, since it may contain checks. */
export function finishUnawaitedWork(
  watchers: Watchers,
  test: Incarnation,
  until: Micros,
  onFinished: () => void,
): void {
  const firstEvent = test.eventCount
  let lastEvent = firstEvent + unawaitedEventsMax
  let assertionCount = testRunner.countAssertions()
  const isWaiting = (sources: number) => test.continuations!.size > 0 && sources > 0
  const hasWork = () => isWaiting(test.refCount + test.calls.size + test.intervalCount)
  watchers.rejectPendingWaits(test)
  test.run.enterPhase('unawaited-work')
  if (test.continuations!.size === 0) onFinished()
  else {
    let hasDeadline = false
    // Evaluated from the end of this event on, when the rejections have been handled.
    const check = () => {
      const timeLeft = until - 1 - test.instance.environment.now
      if (testRunner.countAssertions() > assertionCount)
        lastEvent = Math.min(test.eventCount, firstEvent + assertingEventsMax) + unawaitedEventsMax
      assertionCount = testRunner.countAssertions()
      if (hasWork() && test.eventCount < lastEvent && timeLeft > 0) {
        if (!hasDeadline) test.setTimer(wakeUpTimer, timeLeft, () => {})
        hasDeadline = true
        return false
      }
      const isCutShort = isWaiting(test.refCount + test.calls.size)
      const awaitsMessage = test.messageHandler !== null && isWaiting(test.unansweredCount)
      getRunChecks(test.run).hasDroppedWork = isCutShort || awaitsMessage
      if (!isCutShort && watchers.rejectPendingWaits(test)) test.wake(onFinished)
      else onFinished()
      return true
    }
    watchers.add({ owner: test, check, abandon: undefined })
  }
}

/** Ends a run that has passed, once its error listeners have had the time to exit. */
export function completeRun(
  control: DriverControl,
  watchers: Watchers,
  test: Incarnation,
  until: Micros,
): void {
  const { run } = test
  if (run.purpose === 'probe') return
  const deadline = Math.min(findExitDeadline(run.environment), until - 1)
  if (deadline <= run.environment.now) {
    control.complete()
    return
  }
  let eventCount = 0
  run.enterPhase('awaiting-exits')
  control.stopFaults()
  control.continueForErrors((instance) => run.failure !== null || mayExit(instance))
  control.setTimer(deadline, () => control.complete())
  watchers.watch(test, () => {
    if (++eventCount === exitEventsMax) control.complete()
    return false
  })
}
