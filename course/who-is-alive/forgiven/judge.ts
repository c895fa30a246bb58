import {
  cluster,
  defineNode,
  ms,
  type NodeSpec,
  type Property,
  partitions,
  scenario,
  uniform,
} from 'lightcone'
import { findTheBug } from 'lightcone/course'
import { type Message, member } from './solution.ts'

/** The bug: it never clears a suspicion. */
const grudgingMember = defineNode<
  { suspects: string[] },
  Message,
  Record<never, never>,
  'beat' | 'silence'
>('member', {
  initial: () => ({ suspects: [] }),
  boot(_state, ctx) {
    ctx.after(ms(10), 'beat')
    for (const peer of ctx.peers) ctx.after(ms(30), 'silence', peer)
  },
  on: {
    beat: (_state, _message, ctx) => ctx.after(ms(30), 'silence', ctx.from),
  },
  timeout: {
    beat(_state, ctx) {
      ctx.broadcast({ type: 'beat' })
      ctx.after(ms(10), 'beat')
    },
    silence(state, _ctx, peer) {
      if (!state.suspects.includes(peer)) state.suspects.push(peer)
    },
  },
})

const world = (spec: NodeSpec<{ suspects: string[] }>) => (property: Property) =>
  scenario({
    title: 'Two members listen to each other, over a network that is cut at times',
    nodes: cluster(2, spec),
    network: { latency: uniform(ms(1), ms(5)) },
    faults: [partitions({ every: ms(30), lastFor: [ms(40), ms(60)] })],
    healAt: ms(100),
    until: ms(150),
    holds: [property],
  })

export default findTheBug({
  correct: world(member()),
  bugs: { 'a suspected member is never trusted again': world(grudgingMember()) },
  seeds: 30,
})
