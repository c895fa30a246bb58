import { always, defineNode, lateMessages, ms, scenario, seconds } from 'lightcone'
import { expect, it } from 'vitest'
import { FaultModel } from '../../../src/search/fault-model/fault-model.ts'
import { GuidedRun } from '../../../src/search/guided/guided-run.ts'
import { drawRepeatedMessages } from '../../../src/search/guided/strategy/focused-tactics.ts'

const requestCount = 3

const client = defineNode('client', {
  client: true,
  initial: () => ({}),
  boot(_state, ctx) {
    for (let id = 0; id < requestCount; id++) ctx.send('server', { type: 'request', id })
  },
})

const server = defineNode('server', {
  initial: () => ({ requests: 0 }),
  on: {
    request(state) {
      state.requests++
    },
  },
})

function countRunsAbove(limit) {
  const subject = scenario({
    title: 'Repeated requests',
    nodes: { client: client(), server: server() },
    faults: [lateMessages({ every: ms(50) })],
    until: seconds(3),
    holds: [always('the load is bounded', server, ([{ requests }]) => requests <= limit)],
  })
  const faultModel = new FaultModel(subject)
  return Array.from({ length: 50 }, (_, number) => {
    const identity = { seed: `game ${number}`, kind: drawRepeatedMessages }
    return new GuidedRun(subject, faultModel, identity, {}, false).execute()
  }).filter(({ verdict }) => verdict === 'violated').length
}

it('repeats the requests of clients, but at most doubles them', () => {
  expect(countRunsAbove(requestCount)).toBeGreaterThan(0)
  expect(countRunsAbove(2 * requestCount)).toBe(0)
})
