import {
  always,
  cluster,
  crash,
  crashes,
  defineNode,
  degradations,
  each,
  ms,
  partitions,
  pause,
  scenario,
  seconds,
} from 'lightcone'
import { expect, test } from 'vitest'
import { OutageLimiter } from '../../../src/search/fault-model/outage-limiter.ts'
import { GuidedSearch } from '../../../src/search/guided/guided-search.ts'
import { cases } from '../../cases.ts'

const watcher = defineNode('watcher', {
  initial: () => ({ suspects: false }),
  boot(_state, ctx) {
    ctx.after(ms(50), 'beat')
    for (const peer of ctx.peers) ctx.after(ms(400), 'suspect', peer)
  },
  timeout: {
    beat(_state, ctx) {
      ctx.broadcast({ type: 'beat' })
      ctx.after(ms(50), 'beat')
    },
    suspect(state) {
      state.suspects = true
    },
  },
  on: { beat: (_state, _message, ctx) => ctx.after(ms(400), 'suspect', ctx.from) },
})

function findSuspicion(generator, unboundedOutages, runs) {
  const search = new GuidedSearch(
    scenario({
      title: 'Short outages cause no suspicion',
      nodes: cluster(3, watcher()),
      faults: [generator],
      unboundedOutages,
      until: seconds(3),
      holds: [
        always(
          'nobody is suspected',
          watcher,
          each(({ suspects }) => !suspects),
        ),
      ],
    }),
  )
  for (let number = 1; number <= runs; number++) if (search.run(number).failingRun) return number
  return null
}

const [every, lastFor] = [seconds(2), [ms(10), ms(50)]]

test.for([
  partitions({ every, lastFor }),
  degradations({ every, lastFor, changes: ['loss'] }),
  crashes({ every, downFor: lastFor }),
])('short $name add up to a long outage only with unboundedOutages', (generator) => {
  expect(findSuspicion(generator, false, cases(300, 20))).toBe(null)
  expect(findSuspicion(generator, true, 300)).not.toBe(null)
})

test('an outage ends only after the recovery time, and may not grow into a later one', () => {
  const limiter = new OutageLimiter({ nodes: { a: {}, b: {} } }, null, false)
  const limit = { durationMax: 100, recoveryTime: 10 }
  limiter.addFault(pause('a'), 0, 60, limit)
  limiter.addFault(crash('a'), 200, 90, limit)
  const room = (at, node = 'a') => limiter.getDurationMax(crash(node), at, limit)
  expect([room(61), room(70), room(150), room(195), room(61, 'b')]).toEqual([39, 100, 40, 100, 100])
})

test('outages give the same limits in whichever order they are added', () => {
  const limit = { durationMax: 100, recoveryTime: 10 }
  const listLimits = (starts: number[]) => {
    const outages = new OutageLimiter({ nodes: { n1: {} } } as never, null as never, false)
    for (const at of starts) outages.addFault(crash('n1'), at, 20, limit)
    return [75, 150, 325].map((at) => outages.getDurationMax(crash('n1'), at, limit))
  }
  expect(listLimits([0, 25, 50, 300])).toEqual([25, 100, 75])
  expect(listLimits([300, 50, 0, 25])).toEqual([25, 100, 75])
})
