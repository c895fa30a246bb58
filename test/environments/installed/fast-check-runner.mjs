// What `check` needs from fast-check's runner, which differs between its versions.

import * as fc from 'fast-check'
import { cluster, crashes, defineNode, ms, scenario, withParameters } from 'lightcone'
import { check, plans } from 'lightcone/fast-check'
import { expect, test } from 'vitest'

const idle = defineNode('idle', { initial: () => ({}) })
const subject = scenario({ size: 3 }, ({ size }) => ({
  title: 'Idle',
  nodes: cluster(size, idle()),
  faults: [crashes({ every: ms(20), downFor: [ms(1), ms(5)] })],
  until: ms(200),
}))
const hasFewCrashes = ({ stats }) => (stats.faults.crash ?? 0) < 2

test('all plans run before check returns', () => {
  let count = 0
  check(subject, { runs: 7, assert: () => ++count > 0 })
  expect(count).toBe(7)
})

test('a failure shrinks within a chained arbitrary', () => {
  const plan = fc
    .integer({ min: 3, max: 6 })
    .chain((size) => plans(withParameters(subject, { size })))
  const run = () =>
    check(withParameters(subject, { size: 3 }), { seed: 1, plan, assert: hasFewCrashes })
  expect(run).toThrow(/fault#2(?!.*fault#3)/s)
})

test('skipping every plan is no pass', () => {
  expect(() => check(subject, { runs: 1, assert: () => fc.pre(false) })).toThrow('gave up')
})

test('an interruption before the first plan is no pass', () => {
  const assert = () => {
    throw new fc.PreconditionFailure(true)
  }
  expect(() => check(subject, { assert })).toThrow('gave up')
})

// This comes last, because a global plugin cannot be removed.
test('an asynchronous hook is refused, and no plan runs later', async () => {
  let count = 0
  const isVersion4 = fc.__version.startsWith('4.')
  if (isVersion4) fc.configureGlobal({ asyncBeforeEach: async () => {} })
  else fc.installGlobalPlugin(fc.beforeEach(async () => {}))
  expect(() => check(subject, { assert: () => ++count > 0 })).toThrow(
    isVersion4 ? "can't be set when running synchronous" : 'is synchronous',
  )
  await new Promise(setImmediate)
  expect(count).toBe(0)
})
