import { defineNode } from '../../../src/simulator/node/define-node.ts'
import { always } from '../../../src/simulator/properties/always.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import type { Scenario } from '../../../src/simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'

/** A scenario that fails for one seed in 300, by a violation or by throwing. */
export function createRare(title: string, throws = false): Scenario {
  const die = defineNode<{ roll: number }, { type: 'none' }>('die', {
    initial: () => ({ roll: 0 }),
    boot(state, ctx) {
      const roll = ctx.random.int(1, 300)
      if (throws && roll === 7) throw new Error('rolled 7')
      state.roll = roll
    },
  })
  const holds = [always('never 7', die, ([one]) => one!.roll !== 7)]
  return scenario({ title, nodes: { n1: die() }, until: 1, holds })
}

function findFailingSeed(): number {
  const rare = createRare('Rare')
  for (let seed = 2; ; seed++) if (simulate(rare, { seed }).violations.length > 0) return seed
}

export const rareSeed = findFailingSeed()
