import {
  always,
  cluster,
  defineNode,
  each,
  eventually,
  ms,
  Simulation,
  scenario,
  seconds,
  summed,
  uniform,
} from 'lightcone'
import { nanosecondsPer } from '../stopwatch.ts'

type Rumour = { readonly type: 'rumour'; readonly hops: number }

/** Forwards every rumour to a random peer. */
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

/** One property of each type: per node, summed over all nodes, and liveness. */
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

/**
 * Nanoseconds per event with one rumour in flight per node, including the creation of the nodes.
 */
export function gossipAmong(nodes: number, withProperties: boolean): number {
  const benchScenario = scenario({
    title: 'Rumours',
    nodes: cluster(nodes, gossip()),
    network: { latency: uniform(ms(1), ms(10)) },
    until: seconds(1_000_000),
    events: 2_000_000,
    holds: withProperties ? properties : [],
  })
  return nanosecondsPer(() => new Simulation(benchScenario, { seed: 1 }).run().events)
}
