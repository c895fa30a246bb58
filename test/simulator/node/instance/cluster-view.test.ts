import { describe, expect, it } from 'vitest'
import { ms, seconds } from '../../../../src/simulator/kernel/time.ts'
import type { NodeId } from '../../../../src/simulator/node/context.ts'
import { defineNode } from '../../../../src/simulator/node/define-node.ts'
import { createClusterViews } from '../../../../src/simulator/node/instance/cluster-view.ts'
import { scenario } from '../../../../src/simulator/simulation/scenario/define-scenario.ts'
import { simulate } from '../../../../src/simulator/simulation/simulate.ts'
import { Simulation } from '../../../../src/simulator/simulation/simulation.ts'

interface Asked {
  peers: readonly NodeId[]
  nodes: readonly NodeId[]
  picked: NodeId[]
}

/** Picks a peer 50 times with the given method. */
const asking = (method: 'randomPeer' | 'pick') =>
  defineNode<Asked, never>('asking', {
    initial: () => ({ peers: [], nodes: [], picked: [] }),
    boot(state, ctx) {
      state.peers = ctx.peers
      state.nodes = ctx.nodes
      for (let i = 0; i < 50; i++)
        state.picked.push(method === 'pick' ? ctx.random.pick(ctx.peers) : ctx.randomPeer())
    },
    on: {},
  })()

const bystander = defineNode('bystander', { initial: () => ({}), on: {} })

/** Askers and bystanders in turn. */
const createScenario = (method: 'randomPeer' | 'pick') =>
  scenario({
    title: 'Who is there',
    nodes: {
      a: asking(method),
      x: bystander(),
      b: asking(method),
      y: bystander(),
      c: asking(method),
    },
    until: seconds(1),
  })

const askers = (method: 'randomPeer' | 'pick', seed: number) => {
  const simulation = new Simulation(createScenario(method), { seed })
  simulation.run()
  return ['a', 'b', 'c'].map(
    (id) => simulation.hosts.find((host) => host.id === id)!.state as unknown as Asked,
  )
}

describe('a cluster view', () => {
  it('shares one list among all nodes of a kind', () => {
    const [a, x, b, y] = createClusterViews(['a', 'x', 'b', 'y'], {
      a: { kind: 'server' },
      x: { kind: 'client' },
      b: { kind: 'server' },
      y: { kind: 'client' },
    })
    const nodes = ['a', 'x', 'b', 'y']
    expect([a, x, b, y]).toEqual([
      { nodes, sameKindNodes: ['a', 'b'], at: 0 },
      { nodes, sameKindNodes: ['x', 'y'], at: 0 },
      { nodes, sameKindNodes: ['a', 'b'], at: 1 },
      { nodes, sameKindNodes: ['x', 'y'], at: 1 },
    ])
    expect(b!.sameKindNodes).toBe(a!.sameKindNodes)
  })
})

describe('ctx.peers', () => {
  it('are the other nodes of the kind, in the order of their declaration', () => {
    expect(askers('pick', 1).map(({ peers }) => peers)).toEqual([
      ['b', 'c'],
      ['a', 'c'],
      ['a', 'b'],
    ])
  })

  it('are not built eagerly in a large cluster', { tags: 'slow' }, () => {
    const crowd = scenario({
      title: 'A crowd',
      nodes: Object.fromEntries(
        Array.from({ length: 4_000 }, (_, i) => [`n${i}`, bystander()] as const),
      ),
      until: ms(1),
    })
    const { hosts } = new Simulation(crowd, { seed: 1 })
    expect(new Set(hosts.map(({ ctx }) => ctx.sameKindNodes)).size).toBe(1)
  })
})

describe('ctx.randomPeer()', () => {
  it('equals random.pick(peers), and never returns the node itself', () => {
    for (const seed of [1, 2, 3]) {
      const asked = askers('randomPeer', seed)
      expect(asked.map(({ picked }) => picked)).toEqual(
        askers('pick', seed).map(({ picked }) => picked),
      )
      for (const { peers, picked } of asked) expect(new Set(picked)).toEqual(new Set(peers))
    }
  })

  it('throws on a node without peers', () => {
    const alone = scenario({
      title: 'Alone',
      nodes: { a: asking('randomPeer') },
      until: seconds(1),
    })
    expect(simulate(alone, { seed: 1 }).violations[0]?.message).toContain(
      'Expected ctx.randomPeer() at a node that has peers, got a, the only one of its kind; check ctx.peers.length first.',
    )
  })
})
