import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { checkSynchronously } from '../../../../src/front-ends/testing/fast-check/compatibility.ts'
import { pinnedNetworks, plans } from '../../../../src/front-ends/testing/fast-check.ts'
import { ms } from '../../../../src/simulator/kernel/time.ts'
import { simulate } from '../../../../src/simulator/simulation/simulate.ts'
import { persistentLock } from '../lock-server.ts'

const nodes = ['server', 'c1', 'c2']

it('drop, delay or duplicate some messages', async () => {
  const networks = await fc.sample(
    pinnedNetworks(nodes, { latencyMax: ms(5), delayMax: ms(50), messages: 9 }),
    { numRuns: 50 },
  )
  const pins = networks.flatMap((network) => network.pins)
  expect(new Set(pins.map(({ arrivals }) => arrivals.length))).toEqual(new Set([0, 1, 2]))
  expect(pins.every(({ from, to, nth }) => from !== to && nth >= 1 && nth <= 9)).toBe(true)
  expect(Math.max(...pins.flatMap(({ arrivals }) => arrivals))).toBeLessThanOrEqual(ms(50))
  expect(Math.max(...networks.map(({ latency }) => latency))).toBeLessThanOrEqual(ms(5))
})

it('make plans run deterministically', async () => {
  const arbitrary = plans(persistentLock, { network: pinnedNetworks(nodes) })
  await fc.assert(
    fc.property(arbitrary, (plan) => {
      expect(simulate(persistentLock, { plan }).hash).toBe(simulate(persistentLock, { plan }).hash)
    }),
    { numRuns: 20 },
  )
})

it('shrink to the one necessary message', () => {
  const { counterexample } = checkSynchronously(
    pinnedNetworks(nodes),
    ({ pins }) => pins.every(({ arrivals }) => arrivals.length > 0),
    { seed: 1 },
  )
  const dropped = { from: expect.any(String), to: expect.any(String), nth: 1, arrivals: [] }
  expect(counterexample).toEqual([{ latency: ms(1), pins: [dropped] }])
})

it('of a single node have nothing to pin', async () => {
  expect(
    (await fc.sample(pinnedNetworks(['n1']), { numRuns: 5 })).every(
      ({ pins }) => pins.length === 0,
    ),
  ).toBe(true)
})
