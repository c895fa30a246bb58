import { at, crash, crashes, ms, partitions, planOf, seconds } from 'lightcone'
import { expect, test } from 'vitest'
import { describeFaultRate } from '../../../src/failures/explain/fault-rate.ts'
import { plainRaft } from '../../search/guided/scenarios.ts'

const [every, lasts] = [seconds(2), [ms(10), ms(50)]]

test('says when a guided run crashes nodes faster than declared', () => {
  const scenario = plainRaft(undefined, [crashes({ every, downFor: lasts })])
  const describe = (seed, ...times) =>
    describeFaultRate(scenario, {
      ...planOf(scenario, 1),
      seed,
      faults: times.map((time) => at(ms(time), crash('n1', { lasts: ms(10) }))),
    })
  expect(describe('game 1', 100, 400)).toEqual([expect.stringMatching(/300 ms apart.*crashes/)])
  expect(describe('game 1', 100, 1_900)).toEqual([])
  expect(describe('1', 100, 400)).toEqual([])
})

test('counts lost messages as partitions', () => {
  const scenario = plainRaft(undefined, [partitions({ every, lastFor: lasts })])
  const links = [
    ['n1', 'n2'],
    ['n2', 'n3'],
    ['n3', 'n1'],
  ]
  const pins = links.flatMap(([from, to]) =>
    [1, 2, 3, 4].map((nth) => ({ from, to, nth, arrivals: [] })),
  )
  const plan = { ...planOf(scenario, 1), seed: 'game 1', faults: [], pins }
  expect(describeFaultRate(scenario, plan)).toEqual([expect.stringContaining('partitions()')])
})
