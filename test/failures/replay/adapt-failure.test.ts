import { always, cluster, defineNode, eventually, ms, scenario } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { createFailureRecord } from '../../../src/failures/recording/create-failure-record.ts'
import type { FailureRecord } from '../../../src/failures/replay/failure-record.ts'
import { replay } from '../../../src/failures/replay/replay.ts'
import { shrink } from '../../../src/failures/shrink/shrink.ts'
import { encodeToken, parseToken } from '../../../src/platform/corpus/token.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../src/simulator/simulation/scenario/scenario.ts'
import { replaySaved } from '../../platform/corpus/replay-one.ts'

interface Variant {
  readonly size?: number
  readonly isFixed?: boolean
  /** Further nodes to which n1 sends. */
  readonly notifies?: readonly string[]
  readonly client?: string
  readonly property?: string
}

/** n1 asks each server by name. With the bug, it counts each reply twice. */
function createStore(variant: Variant = {}): Scenario {
  const { size = 3, isFixed, notifies = [], client = 'c1', property = 'counts once' } = variant
  const others = Array.from({ length: size - 1 }, (_, index) => `n${index + 2}`)
  const server = defineNode<{ replies: number }, { type: 'ask' | 'reply' | 'note' }>('server', {
    initial: () => ({ replies: 0 }),
    boot(_state, ctx) {
      if (ctx.self !== 'n1') return
      for (const id of others) ctx.send(id, { type: 'ask' })
      for (const id of notifies) ctx.send(id, { type: 'note' })
    },
    on: {
      ask: (_state, _message, ctx) => ctx.reply({ type: 'reply' }),
      reply(state) {
        state.replies += isFixed ? 1 : 2
      },
    },
  })
  const idle = defineNode<object, { type: 'note' }>('idle', {
    client: true,
    initial: () => ({}),
    operations: () => [],
    on: { note: () => {} },
  })
  return scenario({
    title: 'Replies',
    nodes: { ...cluster(size, server()), [client]: idle() },
    until: ms(100),
    seeds: 2,
    holds: [always(property, server, (all) => all.every(({ replies }) => replies < size))],
  })
}

const source = { engine: '1.0.0', scenario: 'store' }
const store = createStore()
const { plan } = shrink(store, planOf(store, 1), 'counts once')
const current = createFailureRecord(store, plan, 'counts once', source)
const { omittedNodes, ...withAllNodes } = plan
const listed = { ...current, plan: { ...withAllNodes, nodes: ['n1', 'n2', 'n3'] } }

const check = (edited: Scenario, failure: FailureRecord) =>
  replaySaved(edited, { path: 'failure.json', failure })

it('a shrunk plan names only the nodes that were removed', () => {
  expect(omittedNodes).toEqual(['c1'])
  expect(plan.nodes).toBeUndefined()
})

describe.for([
  ['omits nodes', current],
  ['lists its nodes', listed],
] as const)('a failure whose plan %s', ([, failure]) => {
  it('repeats its run', () => {
    expect(check(store, failure).outcome).toBe('reproduced')
  })

  it.for<[string, Variant]>([
    ['the cluster grows', { size: 5 }],
    ['the code needs a node that was removed', { notifies: ['c1'] }],
    ['that node is renamed', { client: 'alice' }],
  ])('fails only with its bug after %s', ([, edit]) => {
    const token = parseToken(encodeToken(failure))
    const fixed = createStore({ ...edit, isFixed: true })
    expect(check(createStore(edit), failure).outcome).toMatch(/drifted|reproduced/)
    expect(replay(createStore(edit), token).outcome).toMatch(/drifted|reproduced/)
    expect(check(fixed, failure).outcome).toBe('passes')
    expect(replay(fixed, token).outcome).toBe('passes')
  })
})

it('a list of nodes does not deny a grown cluster its majority', () => {
  const createVoters = (size: number, isFixed: boolean) => {
    const voter = defineNode<{ votes: number }, { type: 'vote' }>('voter', {
      initial: () => ({ votes: 1 }),
      boot(_state, ctx) {
        if (isFixed) ctx.broadcast({ type: 'vote' })
      },
      on: {
        vote(state) {
          state.votes++
        },
      },
    })
    const decides = eventually('decides', voter, (all) => all.every((it) => 2 * it.votes > size))
    const nodes = cluster(size, voter())
    return scenario({ title: 'Votes', nodes, until: ms(100), seeds: 2, holds: [decides] })
  }
  const voters = createVoters(3, false)
  const withTwo = { ...planOf(voters, 1), nodes: ['n1', 'n2'] }
  const failure = createFailureRecord(voters, withTwo, 'decides', source)
  expect(check(createVoters(5, false), failure).outcome).toBe('reproduced')
  expect(check(createVoters(5, true), failure).outcome).toBe('passes')
})

describe('after its property is renamed, a failure', () => {
  const property = 'no reply counts twice'

  it('fails under the new name', () => {
    const renamed = createStore({ property })
    expect(check(renamed, current)).toMatchObject({ property, note: /all properties/ })
    expect(check(renamed, current).outcome).toMatch(/drifted|reproduced/)
    expect(replay(renamed, current).run.violations).toMatchObject([{ property }])
  })

  it('passes as stale once the bug is fixed, because the property may have been removed', () => {
    const outcome = check(createStore({ property, isFixed: true }), current)
    expect(outcome.outcome).toBe('passes')
    expect(outcome.stale).toContain("no property 'counts once'")
  })

  it('is not blamed for a silence that only its shrunk plan has', () => {
    const fixed = createStore({ isFixed: true })
    const server = fixed.nodes.n1!.definition
    const finishes = eventually('finishes', server, (all) => JSON.stringify(all).includes('2'))
    const original = planOf(fixed, 1)
    const lost = { from: 'n2', to: 'n1', nth: 1, arrivals: [] }
    const shrunk = { ...original, network: { latency: ms(1), pins: [lost] } }
    const live = { ...fixed, holds: [finishes] }
    expect(replay(live, { ...current, plan: shrunk }).outcome).toBe('drifted')
    expect(check(live, { ...current, plan: shrunk, original }).outcome).toBe('passes')
  })
})
