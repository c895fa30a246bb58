import { expect, it } from 'vitest'
import { UsageError } from '../../../src/kernel/errors.ts'
import { doneHere } from '../../../src/runner/threads/main-thread.ts'
import { withoutAmbient } from '../../../src/simulation/ambient-guard.ts'

it('what is done in the thread that waits for it comes as it is, a mistake too', () => {
  expect(doneHere(() => [7])).toEqual({ answer: [7] })
  const mistaken = () => {
    throw new UsageError('Expected a node.')
  }
  expect(() => doneHere(mistaken)).toThrow(UsageError)
})

it('a run that never ends is cut off there, and leaves clock, timers and chance as they were', () => {
  const ambient = () => [Math.random, Date, Date.now, setTimeout, process.hrtime, queueMicrotask]
  const before = ambient()
  const endless = () => {
    for (;;);
  }
  expect(doneHere(() => withoutAmbient(() => withoutAmbient(endless)))).toBeNull()
  expect(ambient()).toEqual(before)
  expect(() => withoutAmbient(() => Date.now())).toThrow('ctx.now')
  expect(ambient()).toEqual(before)
})
