import { at, crash } from '../../../src/simulator/faults/fault.ts'
import { ms } from '../../../src/simulator/kernel/time.ts'
import { defineNode } from '../../../src/simulator/node/define-node.ts'
import { always } from '../../../src/simulator/properties/always.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import { type Plan, planOf } from '../../../src/simulator/simulation/scenario/plan.ts'

const counter = defineNode<{ boots: number; most: number }, { type: 'none' }>('counter', {
  initial: () => ({ boots: 0, most: 1 }),
  persistent: ['boots', 'most'],
  boot(state) {
    state.boots++
  },
  on: {},
})

export const fewBoots = always('few boots', counter, (counters) =>
  counters.every(({ boots, most }) => boots <= most),
)

export const countedBoots = scenario({
  title: 'Boots are counted',
  nodes: { n: counter() },
  until: ms(500),
  holds: [fewBoots],
})

/** A plan that needs exactly `crashes` crashes to fail. Its seed is that number. */
export function failingAfter(crashes: number): Plan {
  return {
    ...planOf(countedBoots, crashes),
    initial: { n: { most: crashes } },
    faults: Array.from({ length: crashes }, (_, index) =>
      at(ms(20 * index + 20), crash('n', { lasts: ms(5) })),
    ),
  }
}
