import {
  type Context,
  cluster,
  defineNode,
  defineProgram,
  ms,
  parts,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import { electionSafety, raft } from 'lightcone/raft'

type Message = { type: 'evict'; range: string }

/** One Raft group per key range. */
const ranges = parts('ranges', raft, {
  initial: ['a-m', 'n-z'],
  options: () => ({
    preVote: false,
    electionTimeout: [ms(30), ms(60)] as const,
    heartbeat: ms(20),
  }),
  // The bug: an earlier replica on this server may have voted. A new replica needs a new id.
  missing: (store: object, range: string, ctx: Context<Message>) => ranges.add(store, ctx, range),
})

const store = defineNode<object, Message>('store', {
  initial: () => ({}),
  parts: [ranges],
  on: { evict: (state, { range }, ctx) => ranges.remove(state, ctx, range) },
})

const balancer = defineProgram<object, Message>('balancer', {
  client: true,
  initial: () => ({}),
  *run(_state, ctx) {
    for (;;) {
      yield* ctx.sleep(ms(ctx.random.int(5, 20)))
      ctx.send(ctx.random.pick(['s1', 's2', 's3']), {
        type: 'evict',
        range: ctx.random.pick(['a-m', 'n-z']),
      })
    }
  },
})

export default scenario({
  title: 'A replica that is removed and recreated under its old id votes twice',
  nodes: { ...cluster(3, store(), 's'), balancer: balancer() },
  network: { latency: uniform(ms(1), ms(20)) },
  until: seconds(3),
  violates: [electionSafety],
})
