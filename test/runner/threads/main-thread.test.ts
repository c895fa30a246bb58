import { expect, it, onTestFinished } from 'vitest'
import { runSequenceWithTimeout, runWithTimeout } from '../../../src/runner/threads/main-thread.ts'
import {
  activities,
  activityLayout,
  publishActivity,
} from '../../../src/simulator/kernel/activity.ts'
import { UsageError } from '../../../src/simulator/kernel/errors.ts'
import { withDeterminismGuard } from '../../../src/simulator/simulation/determinism-guard.ts'

function loopForever() {
  for (;;);
}

it('work on the main thread returns its result and propagates its errors', () => {
  expect(runWithTimeout(() => [7], 10_000)).toEqual([7])
  const throwing = () => {
    throw new UsageError('Expected a node.')
  }
  expect(() => runWithTimeout(throwing, 10_000)).toThrow(UsageError)
})

it('an endless run times out and restores the real clock, timers and Math.random', {
  tags: 'slow',
}, () => {
  const ambient = () => [Math.random, Date, Date.now, setTimeout, process.hrtime, queueMicrotask]
  const before = ambient()
  expect(
    runWithTimeout(() => withDeterminismGuard(() => withDeterminismGuard(loopForever)), 0),
  ).toBeNull()
  expect(ambient()).toEqual(before)
  expect(() => withDeterminismGuard(() => Date.now())).toThrow('ctx.now')
  expect(ambient()).toEqual(before)
})

it('after a timeout, the thread no longer reports that it runs user code', { tags: 'slow' }, () => {
  const status = new Int32Array(activityLayout.length)
  const previous = publishActivity(status)
  onTestFinished(() => {
    publishActivity(previous)
  })
  expect(runWithTimeout(() => withDeterminismGuard(loopForever), 0)).toBeNull()
  expect(status[activityLayout.activityIndex]).toBe(activities.internal)
})

it('a long sequence lets timers through between its runs, and ends at an abort', async () => {
  function* endless() {
    for (;;) yield
  }
  const options = { stall: 10_000, isShort: false, signal: AbortSignal.timeout(1) }
  await expect(runSequenceWithTimeout(endless(), options)).rejects.toThrow('aborted')
})
