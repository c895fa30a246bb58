// A handler that throws ends its run early, which must not satisfy a matcher.

import { always, defineNode, ms, registerModel, scenario, simulate } from 'lightcone'
import 'lightcone/vitest'
import { expect, it } from 'vitest'

const node = defineNode('node', {
  initial: () => ({}),
  boot: (state) => state.log.push(1),
  on: {},
})
const holds = [always('safe', node, () => true)]
const broken = scenario({ title: 'Broken', nodes: { n1: node() }, until: ms(1), holds })
const run = () => simulate(broken, { seed: 1 })
const budget = 0

it.for(
  Object.entries({
    'not.toUphold of a scenario': () =>
      expect(broken).not.toUphold('safe', { seeds: 1, corpus: false, budget }),
    'not.toUphold of a run': () => expect(run()).not.toUphold('safe', { budget }),
    toBeLinearizable: () => expect(run()).toBeLinearizable(registerModel(), { budget }),
  }),
)('%s reports the error', { tags: 'slow' }, ([, assert]) => {
  expect(assert).toThrow(/✗ Uncaught \w*Error/i)
})
