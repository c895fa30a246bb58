import {
  always,
  cluster,
  defineNode,
  defineProgram,
  ms,
  scenario,
  seconds,
} from '../../../src/engine.ts'

/** Credits a retried deposit twice if it is 100 or more. */
const server = defineNode('server', {
  initial: () => ({ excess: 0, seen: {} }),
  persistent: ['excess', 'seen'],
  on: {
    deposit(state, { id, amount }, ctx) {
      if (id in state.seen && amount >= 100) state.excess += amount
      state.seen[id] = true
      ctx.reply({ type: 'done' })
    },
  },
})

const client = defineProgram('client', {
  client: true,
  initial: () => ({}),
  operations: () => [1],
  *run(_, ctx) {
    for (const [id, amount] of ctx.operations.entries())
      while ((yield* ctx.call('n1', { type: 'deposit', id, amount }, ms(50))) === null);
  },
})

export default scenario({ size: 2 }, ({ size }) => ({
  title: 'Retried deposits',
  nodes: { ...cluster(size, server()), client: client() },
  network: { loss: 100_000 },
  until: seconds(2),
  holds: [always('paid once', server, (all) => all.every(({ excess }) => excess === 0))],
}))
