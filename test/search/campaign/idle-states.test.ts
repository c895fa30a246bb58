import {
  always,
  alwaysWithMemory,
  defineNode,
  defineProgram,
  eventually,
  ms,
  noCrash,
  part,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { listSeeds, runCampaign } from '../../../src/search/campaign/campaign.ts'
import { decideCampaign } from '../../../src/search/campaign/verdict.ts'
import { listKeys } from '../../simulator/kernel/emitted-diagnostics.ts'

function listErrors(parts): string[] {
  const network = { latency: uniform(ms(2), ms(2)) }
  const subject = scenario({ title: 'Vote', seeds: 2, network, until: seconds(1), ...parts })
  const { batch } = runCampaign(subject, { seeds: listSeeds(1, 2), firstGuidedRun: null })
  expect(batch.passed).toBe(2)
  const { diagnostics } = decideCampaign(subject, batch)
  return listKeys(diagnostics.filter(({ level }) => level === 'error'))
}

describe('a field that no state has', () => {
  const check = (kind) =>
    listErrors({
      nodes: { a: kind() },
      holds: [always('open', kind, ([{ decision }]) => decision === undefined)],
    })
  const checkHandler = (commit, fields = {}) =>
    check(
      defineNode('voter', {
        initial: () => ({}),
        boot: (_state, ctx) => ctx.send('a', { type: 'ask' }),
        on: { ask() {}, commit },
        ...fields,
      }),
    )

  it.for([
    (state) => (state.decision = 1),
    (voter) => (voter.decision ??= 1),
    (state, { decision }) => Object.assign(state, { term: 1, decision }),
  ])('is optional if a handler assigns it: %s', (handler) => {
    expect(checkHandler(handler)).toEqual([])
  })

  it('is optional if a handler of a node with parts assigns it', () => {
    const parts = [part('inner', defineNode('inner', { initial: () => ({}) }))]
    expect(checkHandler((state) => (state.decision = 1), { parts })).toEqual([])
  })

  it('is optional if a generator assigns it', () => {
    const kind = defineProgram('voter', {
      initial: () => ({}),
      *run(state, ctx) {
        yield* ctx.sleep(1)
        if (ctx.self === 'b') state.decision = 1
      },
    })
    expect(check(kind)).toEqual([])
  })

  it.for([
    (state, message) => (state.outcome = message.decision),
    (state) => (state.decisions = 1),
    (state) => state.decision === 1,
    (state) => (state.vote.decision = 1),
    (_state, message) => (message.decision = 1),
    (state, { decision }) => Object.assign(state, { outcome: decision }),
  ])('is an error if a handler only has its name: %s', (handler) => {
    expect(checkHandler(handler)).toEqual(['suspicious-code:open/decision'])
  })
})

describe('a run that ends before its only timer', () => {
  const voter = defineNode('voter', {
    initial: () => ({ term: 0 }),
    on: {
      ask(state, _message, ctx) {
        state.hasVoted = true
        ctx.reply({ type: 'yes' })
      },
      commit(state, _message, ctx) {
        state.decision = 'commit'
        ctx.note('committed')
      },
    },
  })
  const leader = defineNode('leader', {
    initial: () => ({ aborted: false }),
    boot(_state, ctx) {
      ctx.send('voter', { type: 'ask' })
      ctx.after(seconds(5), 'giveUp')
    },
    on: { yes: (_state, _message, ctx) => ctx.reply({ type: 'commit' }) },
    timeout: { giveUp: (state) => (state.aborted = true) },
  })
  const nodes = { voter: voter(), leader: leader() }
  const noAbort = always('no abort', leader, ([{ aborted }]) => !aborted)
  const valid = always('valid', voter, ([{ decision }]) => decision !== 'abort')
  const votes = eventually('votes', voter, ([{ hasVoted }]) => hasVoted === true)
  const stalled = ['not-exercised:no abort/until']

  it('passes if it has finished, and another property or goal saw a change', () => {
    expect(listErrors({ nodes, holds: [noAbort, votes] })).toEqual([])
    expect(listErrors({ nodes, holds: [noAbort, valid] })).toEqual([])
    expect(listErrors({ nodes, holds: [noAbort], reaches: [sometimes('committed')] })).toEqual([])
  })

  it('is undecided if no other property saw a change', () => {
    const firstTerm = always('first term', voter, ([{ term }]) => term === 0)
    const observed = alwaysWithMemory(
      'observed',
      leader,
      () => ({}),
      () => true,
    )
    for (const other of [noCrash, firstTerm, observed])
      expect(listErrors({ nodes, holds: [noAbort, other] }), other.name).toEqual(stalled)
  })

  it('is undecided if the other property was never exercised', () => {
    const idle = alwaysWithMemory(
      'idle',
      voter,
      () => ({}),
      () => null,
    )
    const diagnostics = { 'not-exercised:idle': 'off' }
    expect(listErrors({ nodes, holds: [noAbort, idle], diagnostics })).toEqual(stalled)
  })

  it('is undecided if a message is still in flight', () => {
    const network = { latency: uniform(ms(400), ms(400)) }
    expect(listErrors({ nodes, holds: [noAbort, votes], network })).toEqual(stalled)
  })

  it('is undecided if until may have the wrong unit, even once all messages have arrived', () => {
    for (const until of [5000, 60_000])
      expect(listErrors({ nodes, holds: [noAbort, votes], until })).toEqual(stalled)
  })

  it('is undecided if it was too short to set an optional field of another node', () => {
    expect(listErrors({ nodes, holds: [valid], until: 5000 })).toEqual([
      'not-exercised:valid/until',
    ])
  })
})
