import { expect, it } from 'vitest'
import { convergent } from '../../../../src/simulator/checkers/replicas/convergent.ts'
import { ms, seconds } from '../../../../src/simulator/kernel/time.ts'
import { uniform } from '../../../../src/simulator/network/latency.ts'
import { cluster, defineNode } from '../../../../src/simulator/node/define-node.ts'
import { scenario } from '../../../../src/simulator/simulation/scenario/define-scenario.ts'
import { simulate } from '../../../../src/simulator/simulation/simulate.ts'

interface Add {
  readonly type: 'add'
  readonly amount: number
}

/** Sums the amounts that it receives. With `bad`, an amount of 2 doubles the sum instead. */
const replica = defineNode<{ taken: number[]; sum: number }, Add, { bad: boolean }, 'add'>(
  'replica',
  {
    initial: () => ({ taken: [], sum: 0 }),
    boot: (_state, ctx) => ctx.after([ms(1), ms(50)], 'add'),
    timeout: {
      add(_state, ctx) {
        ctx.broadcast({ type: 'add', amount: Number(ctx.self.slice(1)) }, ctx.nodes)
      },
    },
    on: {
      add(state, { amount }, ctx) {
        state.taken.push(amount)
        state.sum = ctx.options.bad && amount === 2 ? state.sum * 2 : state.sum + amount
      },
    },
  },
)

const runReplicas = (bad: boolean) => {
  const sums = convergent('sums agree', replica, {
    updates: ({ taken }) => taken,
    state: ({ sum }) => sum,
  })
  const world = scenario({
    title: 'Sums',
    nodes: cluster(3, replica({ bad })),
    network: { latency: uniform(ms(1), ms(50)) },
    until: seconds(1),
    holds: [sums],
  })
  return simulate(world, { seed: 2 })
}

it('the same updates in another order leave the same state', () => {
  const { violations, properties } = runReplicas(false)
  expect(violations).toEqual([])
  expect(properties[0]!.exercised).toBeGreaterThan(3)
})

it("non-commuting updates are reported with both replicas' states", () => {
  expect(runReplicas(true).violations[0]?.message).toMatch(
    /^after the same updates, [\d,]+, n\d had \d+, and n\d has \d+$/,
  )
})
