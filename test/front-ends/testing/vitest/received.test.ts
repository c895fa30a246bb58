import { always, defineNode, ms, UsageError } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import '../../../../src/front-ends/testing/vitest.ts'

const counter = defineNode('counter', {
  initial: () => ({ count: 0 }),
  on: {
    add(state) {
      state.count++
    },
  },
})
const isZero = always('is zero', counter, ([state]) => state.count === 0 || 'it has grown')
const options = { seeds: 2, corpus: false, holds: [isZero] } as const

it('a matcher that would repeat the run of an inline test says that it cannot', {
  tags: 'slow',
}, async () => {
  for (const run of await simulated(options, (sim) => sim.node('a', counter()))) {
    expect(run).toUphold()
    expect(run).toUphold(isZero)
    for (const match of [
      () => expect(run).toUphold(always('other', counter, () => true)),
      () => expect(run).not.toUphold(always('other', counter, () => true)),
      () => expect(run).toReplayIdentically(),
      () => expect(run).not.toReplayIdentically(),
    ]) {
      expect(match).toThrow(UsageError)
      expect(match).toThrow('got one of simulated')
    }
  }
})

it('the violation of an inline test is reported without repeating its run', async () => {
  const runs = await simulated({ ...options, fails: /is zero/ }, async (sim) => {
    sim.node('a', counter())
    sim.send('a', { type: 'add' })
    await sim.sleep(ms(500))
  })
  for (const run of runs) {
    expect(run).not.toUphold(isZero)
    expect(() => expect(run).toUphold()).toThrow(/'is zero' does not hold.*it has grown/)
  }
})
