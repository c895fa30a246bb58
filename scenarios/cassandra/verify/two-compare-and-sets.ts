import {
  casRegisterModel,
  cluster,
  defineNode,
  linearizable,
  ms,
  scenario,
  seconds,
} from 'lightcone'
import { cassandra } from 'lightcone/cassandra'

type Message =
  | { type: 'update'; key: string; set: object; if: object; consistency: 'QUORUM' }
  | { type: 'compared'; isApplied: boolean }
  | { type: 'timedOut' }

/** Sets the register to its own name if nobody has set it before. */
const setter = defineNode<{ operation: number }, Message, { node: string }>('setter', {
  client: true,
  initial: () => ({ operation: -1 }),
  boot(state, ctx) {
    state.operation = ctx.invoke({ f: 'cas', key: 'k', value: [null, ctx.self] })
    const update = {
      key: 'k',
      set: { value: ctx.self },
      if: { value: null },
      consistency: 'QUORUM',
    } as const
    ctx.send(ctx.options.node, { type: 'update', ...update })
  },
  on: {
    compared: (state, { isApplied }, ctx) => ctx.complete(state.operation, isApplied),
    // The outcome is unknown, so the operation stays open.
    timedOut() {},
  },
})

export default scenario({
  title: 'At most one of two compare-and-sets succeeds, in any message order',
  nodes: {
    ...cluster(2, cassandra({ replication: 2, gossipEvery: seconds(10) })),
    alice: setter({ node: 'n1' }),
    bob: setter({ node: 'n2' }),
  },
  until: seconds(1),
  holds: [linearizable(casRegisterModel())],
  verify: { clock: { tick: ms(1), until: ms(1) } },
})
