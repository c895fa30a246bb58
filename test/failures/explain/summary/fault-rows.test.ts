import { at, constant, ms } from 'lightcone'
import { expect, it } from 'vitest'
import { summarizeTest } from '../inline-summary.ts'

it('a broadcast that is held back from two nodes has one marked row', {
  tags: 'slow',
}, async () => {
  const peers = ['a1', 'a2']
  const call = { type: 'call', from: 'x', name: 'release', nth: 1, phase: 'request' } as const
  const faults = peers.map((to) => at(0, { ...call, to, action: { type: 'hold', by: ms(50) } }))
  const summary = await summarizeTest(
    async (sim) => {
      const arbiters = peers.map((id) =>
        sim.node(id, (node) => {
          const lease = { isFree: false }
          node.onMessage(() => Object.assign(lease, { isFree: true }))
          return lease
        }),
      )
      const countFree = () => arbiters.filter(({ value }) => value?.isFree).length
      const sender = sim.node('x', (node) => node)
      await sim.sleep(ms(1))
      await sender.run((node) => peers.map((to) => node.send(to, { type: 'release' })))
      await sim.sleep(ms(20))
      const countInTime = countFree()
      await sim.sleep(ms(100))
      expect([countInTime, countFree()]).not.toEqual([0, 2])
    },
    { faults, network: { latency: constant(ms(1)) } },
  )
  expect(summary.match(/^!.*/gm), summary).toEqual([
    expect.stringContaining('a1 and a2 get release'),
  ])
})
