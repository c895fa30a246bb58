import { defineNode, keyValueModel, linearizable, ms, scenario, seconds } from 'lightcone'
import { eachKeyHasOneRange, placementDriver, rangeStore } from 'lightcone/ranges'

type Message =
  | { type: 'client'; range: string; version: number; sequence: number; input: object }
  | { type: 'done'; output: unknown }
  | { type: 'epochNotMatch' | 'notLeader' | 'unknownRange' }

/** Sends one request, using the route from before the split. */
const client = defineNode<{ operation: number }, Message, { input: object }, 'ask'>('client', {
  client: true,
  initial: () => ({ operation: -1 }),
  boot: (_state, ctx) => ctx.after([ms(600), ms(1_200)], 'ask'),
  timeout: {
    ask(state, ctx) {
      const { input } = ctx.options
      state.operation = ctx.invoke(input)
      ctx.send('s1', { type: 'client', range: 'r1', version: 1, sequence: 1, input })
    },
  },
  on: {
    done: (state, { output }, ctx) => ctx.complete(state.operation, output),
    epochNotMatch: (state, { type }, ctx) => ctx.fail(state.operation, type),
    notLeader() {},
    unknownRange() {},
  },
})

export default scenario({
  title: 'Whenever a range splits, a client with the old route gets the right value or none',
  nodes: {
    s1: rangeStore({
      driver: 'driver',
      replicas: 1,
      reportEvery: ms(300),
      heartbeat: ms(300),
      electionTimeout: [ms(600), ms(600)],
    }),
    driver: placementDriver({
      stores: ['s1'],
      every: ms(300),
      steps: [{ at: ms(900), type: 'split', key: 'm' }],
    }),
    writer: client({ input: { f: 'append', key: 'x', value: 1 } }),
    reader: client({ input: { f: 'read', key: 'x' } }),
  },
  until: seconds(2),
  holds: [eachKeyHasOneRange, linearizable(keyValueModel())],
  verify: { network: 'ordered', clock: { tick: ms(300), until: ms(900) } },
})
