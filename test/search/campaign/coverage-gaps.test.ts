import { expect, it } from 'vitest'
import { batchFromRun, mergeBatches } from '../../../src/search/campaign/batch.ts'
import { evaluateBatch } from '../../../src/search/campaign/batch-verdict.ts'
import { crashes } from '../../../src/simulator/faults/generators/crashes.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'
import { constant } from '../../../src/simulator/network/latency.ts'
import { cluster, defineNode, defineProgram } from '../../../src/simulator/node/define-node.ts'
import { part } from '../../../src/simulator/node/parts/part.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import type { Scenario } from '../../../src/simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'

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

function getWarnings(testScenario: Scenario, seeds = 12) {
  const runs = Array.from({ length: seeds }, (_, seed) =>
    simulate(testScenario, { seed, perils: true }),
  )
  return evaluateBatch(
    testScenario,
    mergeBatches(...runs.map((run) => batchFromRun(testScenario, run))),
  ).coverageGaps
}

it('warns about a used persistent field that was empty at every restart', () => {
  expect(getWarnings(votersUntil(ms(450)))).toEqual([
    expect.stringMatching(/^no voter restarted with data in 'votedFor' \(\d+ restarts\)/),
    expect.stringMatching(/^no voter crashed just after it had sent 'vote' \(\d+ crashes\)$/),
  ])
})

it('gives no warning if crashes covered all persistent fields and message types', () => {
  expect(getWarnings(votersUntil(ms(1_500)))).toEqual([])
})

it('gives no warning if there were too few crashes', () => {
  expect(getWarnings(votersUntil(ms(450)), 2)).toEqual([])
})

it('expects crashes during a write only for nodes with persistent fields', () => {
  const cache = defineNode<object, { type: 'hello' }>('cache', {
    initial: () => ({}),
    boot: (_, ctx) => ctx.broadcast({ type: 'hello' }),
    on: { hello() {} },
  })
  const testScenario = votersUntil(ms(1_500), {
    ...cluster(2, voter()),
    ...cluster(2, cache(), 'c'),
  })
  const { perils } = simulate(
    { ...testScenario, storage: { ...testScenario.storage, persist: 1 } },
    { seed: 1, perils: true },
  )
  expect(perils!.map(({ kind }) => kind)).toContain('cache')
  expect(perils!.filter(({ danger }) => danger === 'write lost').map(({ kind }) => kind)).toEqual([
    'voter',
  ])
})

it('covers the fields of nested protocols', () => {
  const vote = part('ballot', voter)
  const parent = defineNode('holder', { parts: [vote], initial: () => ({}), on: {} })
  expect(getWarnings(votersUntil(ms(450), cluster(3, parent())))[0]).toMatch(
    /^no holder restarted with data in 'ballot\.votedFor' /,
  )
})

it('warns if clients finished before the faults ended', { tags: 'slow' }, () => {
  const caller = defineProgram('caller', {
    client: true,
    initial: () => ({}),
    *run(_state, ctx) {
      ctx.complete(ctx.invoke('hello'), 'hello')
      yield* ctx.sleep(seconds(1))
    },
  })
  const testScenario = votersUntil(ms(100), { ...cluster(3, voter()), caller: caller() })
  expect(getWarnings(testScenario, 100)).toContain(
    'no client invoked an operation after the faults had ended',
  )
})

it('counts messages in flight on connections', { tags: 'slow' }, () => {
  const talker = defineNode<{ to: string | null }, { type: 'word' }, Record<never, never>, 'talk'>(
    'talker',
    {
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
    },
  )
  expect(getWarnings(votersUntil(ms(450), cluster(3, talker())))).toEqual([])
})
