import { always } from '../../src/checkers/always.ts'
import { each } from '../../src/checkers/each.ts'
import { eventually } from '../../src/checkers/eventually.ts'
import { summed } from '../../src/checkers/summed.ts'
import { ms, seconds } from '../../src/kernel/time.ts'
import { uniform } from '../../src/network/latency.ts'
import { cluster, defineNode } from '../../src/node/define-node.ts'
import { scenario } from '../../src/simulation/define-scenario.ts'
import { Simulation } from '../../src/simulation/simulation.ts'
import { nanosecondsPer } from '../stopwatch.ts'

type Rumour = { readonly type: 'rumour'; readonly hops: number }

/** Tells a random peer whatever it hears. */
const gossip = defineNode<{ heard: number }, Rumour>('gossip', {
  initial: () => ({ heard: 0 }),
  boot(_state, ctx) {
    ctx.send(ctx.randomPeer(), { type: 'rumour', hops: 0 })
  },
  on: {
    rumour(state, { hops }, ctx) {
      state.heard++
      ctx.send(ctx.randomPeer(), { type: 'rumour', hops: hops + 1 })
    },
  },
})

/** What one node tells by itself, what all add up to, and what they come to. */
const properties = [
  always(
    'nobody unhears',
    gossip,
    each(({ heard }) => heard >= 0),
  ),
  always(
    'no more is heard than happens',
    gossip,
    summed(
      ({ heard }) => ({ heard }),
      ({ heard }) => heard <= 2_000_000,
    ),
  ),
  eventually(
    'everybody hears',
    gossip,
    each(({ heard }) => heard > 0),
  ),
]

/** A rumour a node on its way among so many: nanoseconds an event, the making of the nodes included. */
export function gossipAmong(nodes: number, judged: boolean): number {
  const world = scenario({
    title: 'Rumours',
    nodes: cluster(nodes, gossip()),
    network: { latency: uniform(ms(1), ms(10)) },
    until: seconds(1_000_000),
    events: 2_000_000,
    holds: judged ? properties : [],
  })
  return nanosecondsPer(() => new Simulation(world, { seed: 1 }).run().events)
}
