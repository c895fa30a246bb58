import { expect, it } from 'vitest'
import { batchOf, merged, verdictOf } from '../../src/explore/batch.ts'
import { crashes } from '../../src/faults/generators/crashes.ts'
import { ms, seconds } from '../../src/kernel/time.ts'
import { constant } from '../../src/network/latency.ts'
import { cluster, defineNode, defineProgram } from '../../src/node/define-node.ts'
import { part } from '../../src/node/parts/part.ts'
import { scenario } from '../../src/simulation/define-scenario.ts'
import type { Scenario } from '../../src/simulation/scenario.ts'
import { simulate } from '../../src/simulation/simulate.ts'

interface Voter {
  boots: number
  votedFor: string | null
  unused: string | null
}

/** Votes after half a second. */
const voter = defineNode<Voter, { type: 'vote' }, Record<never, never>, 'vote'>('voter', {
  initial: () => ({ boots: 0, votedFor: null, unused: null }),
  persistent: ['boots', 'votedFor', 'unused'],
  boot(state, ctx) {
    state.boots++
    ctx.after(ms(500), 'vote')
  },
  on: { vote() {} },
  timeout: {
    vote(state, ctx) {
      state.votedFor = ctx.self
      ctx.broadcast({ type: 'vote' })
      ctx.after(ms(5), 'vote')
    },
  },
})

function votersUntil(healAt: number, nodes: Scenario['nodes'] = cluster(3, voter())) {
  return scenario({
    title: 'Voters crash',
    nodes,
    network: { latency: constant(ms(4)) },
    faults: [crashes({ every: ms(20), downFor: [ms(1), ms(3)] })],
    healAt,
    until: seconds(2),
  })
}

function toldOf(world: Scenario, seeds = 12) {
  const runs = Array.from({ length: seeds }, (_, seed) => simulate(world, { seed, perils: true }))
  return verdictOf(world, merged(...runs.map((run) => batchOf(world, run)))).neverMet
}

it('tells which persistent field no restart found anything in, of those that are used', () => {
  expect(toldOf(votersUntil(ms(450)))).toEqual([
    expect.stringMatching(/^no voter restarted with anything in 'votedFor' \(\d+ restarts\)/),
    expect.stringMatching(/^no voter crashed just after it had sent 'vote' \(\d+ crashes\)$/),
  ])
})

it('tells nothing where nodes crashed with all that they keep, and with all that they send on its way', () => {
  expect(toldOf(votersUntil(ms(1_500)))).toEqual([])
})

it('tells nothing of a few crashes, in which chance has much to say', () => {
  expect(toldOf(votersUntil(ms(450)), 2)).toEqual([])
})

it('misses crashes in the middle of a write only of nodes that keep something', () => {
  const cache = defineNode<object, { type: 'hello' }>('cache', {
    initial: () => ({}),
    boot: (_, ctx) => ctx.broadcast({ type: 'hello' }),
    on: { hello() {} },
  })
  const world = votersUntil(ms(1_500), { ...cluster(2, voter()), ...cluster(2, cache(), 'c') })
  const { perils } = simulate(
    { ...world, storage: { ...world.storage, persist: 1 } },
    { seed: 1, perils: true },
  )
  expect(perils!.map(({ kind }) => kind)).toContain('cache')
  expect(perils!.filter(({ danger }) => danger === 'write lost').map(({ kind }) => kind)).toEqual(['voter'])
})

it('knows the fields of parts', () => {
  const vote = part('ballot', voter)
  const holder = defineNode('holder', { parts: [vote], initial: () => ({}), on: {} })
  expect(toldOf(votersUntil(ms(450), cluster(3, holder())))[0]).toMatch(
    /^no holder restarted with anything in 'ballot\.votedFor' /,
  )
})

it('tells that clients were done before the faults were over', () => {
  const caller = defineProgram('caller', {
    client: true,
    initial: () => ({}),
    *run(_state, ctx) {
      ctx.complete(ctx.invoke('hello'), 'hello')
      yield* ctx.sleep(seconds(1))
    },
  })
  const world = votersUntil(ms(100), { ...cluster(3, voter()), caller: caller() })
  expect(toldOf(world, 100)).toContain('no client asked for anything after the faults were over')
})

it('sees what is on its way over connections', () => {
  const talker = defineNode<{ to: string | null }, { type: 'word' }, Record<never, never>, 'talk'>('talker', {
    initial: () => ({ to: null }),
    boot: (_state, ctx) => ctx.after(ms(1), 'talk'),
    on: { word() {} },
    timeout: {
      talk(state, ctx) {
        state.to ??= ctx.connect(ctx.peers[0]!)
        ctx.send(state.to, { type: 'word' })
        ctx.after(ms(1), 'talk')
      },
    },
  })
  expect(toldOf(votersUntil(ms(450), cluster(3, talker())))).toEqual([])
})
