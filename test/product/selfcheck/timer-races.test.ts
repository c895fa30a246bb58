// The bugs of the generated protocols do not depend on a coincidence of random timers. These do, so a
// fault may matter only because it shifts a node's random draws.

import {
  always,
  cluster,
  crashes,
  defineNode,
  eventuallyAlways,
  explain,
  ms,
  percent,
  scenario,
} from 'lightcone'
import { expect, test } from 'vitest'
import { listCaseSeeds } from './random-cases.ts'
import { checkPrintedPlan } from './relations/printed-plan.ts'
import { runProperty } from './relations/seeds.ts'

const worker = defineNode('worker', {
  initial: () => ({ beganAt: null }),
  boot(_state, ctx) {
    ctx.after([ms(50), ms(250)], 'begin')
    ctx.broadcast({ type: 'hello' })
  },
  on: {
    hello: (_state, _message, ctx) => ctx.after([ms(50), ms(250)], 'begin'),
    begun(state, _message, ctx) {
      state.beganAt = ctx.now
    },
  },
  timeout: {
    begin(_state, ctx) {
      ctx.work(ms(1), { type: 'begun' })
    },
  },
})

const areApart = ([a, b]) => !a.beganAt || !b.beganAt || Math.abs(a.beganAt - b.beganAt) > ms(1)
const properties = [always, eventuallyAlways].map((create) => create('apart', worker, areApart))
const faults = [
  { faults: [crashes({ every: ms(15), downFor: [ms(1), ms(2)] })] },
  { network: { duplication: percent(50) } },
  { network: { loss: percent(50) } },
]

test.for(listCaseSeeds(5))(
  'the race of seed %i needs the faults that its report names',
  { tags: 'slow' },
  (first) => {
    const race = scenario({
      title: 'Two workers begin at random times',
      nodes: cluster(2, worker()),
      ...faults[first % faults.length],
      healAt: ms(40),
      until: ms(600),
      holds: [properties[first % properties.length]],
    })
    let seed = 1_000 * first
    while (runProperty(race, { seed }).verdict !== 'violated') seed++
    const report = explain(race, runProperty(race, { seed }).plan, 'apart')
    expect([...checkPrintedPlan(race, report)]).toEqual([])
  },
)
