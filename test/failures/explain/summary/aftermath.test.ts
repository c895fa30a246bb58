import { at, constant, crash, defineNode, eventually, ms, scenario, simulate } from 'lightcone'
import { expect, it } from 'vitest'
import { investigate } from '../../../../src/failures/explain/investigation.ts'
import { listAftermath } from '../../../../src/failures/explain/summary/aftermath.ts'
import { listUnfoldedRows } from '../../../../src/failures/explain/summary/rows.ts'

const member = defineNode('member', {
  initial: () => ({ version: 1 }),
  boot(_state, ctx) {
    ctx.after(ms(10), 'gossip')
    ctx.after(ms(75), 'update')
  },
  timeout: {
    gossip({ version }, ctx) {
      ctx.send('peer', { type: 'status', version })
      ctx.after(ms(10), 'gossip')
    },
    update(state) {
      state.version++
    },
  },
})

const peer = defineNode('peer', { initial: () => ({ version: 1 }), on: { status() {} } })

it("the aftermath has the first ignored message after a victim's change, and not its repetitions", () => {
  const world = scenario({
    title: 'A peer ignores a new version',
    nodes: { victim: member(), peer: peer() },
    network: { latency: constant(ms(1)) },
    faults: [at(ms(22), crash('victim', { lasts: ms(2) }))],
    until: ms(205),
    holds: [eventually('updated', peer, ([state]) => state!.version === 2)],
  })
  const run = simulate(world, { seed: 1, record: true })
  const options = { stop: () => false, stopTrials: () => false }
  const { analysis } = investigate(world, { plan: run.plan, run }, options)
  const deliveries = listAftermath(listUnfoldedRows(analysis), analysis)
    .flat()
    .filter(({ node }) => node === 'peer')
  expect(deliveries.map((row) => row.at)).toEqual([ms(35), ms(105)])
})
