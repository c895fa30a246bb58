import {
  always,
  at,
  cluster,
  committedState,
  crash,
  defineProgram,
  eventually,
  type LogRequest,
  logSession,
  ms,
} from 'lightcone'
import { raft } from 'lightcone/raft'
import { describe, expect, it } from 'vitest'
import {
  createGroups,
  createStore,
  explainSystem,
  listTexts,
  machine,
  payments,
  type Route,
  servers,
} from './accounts.ts'

/** Makes its payments, and then polls. */
const teller = defineProgram<object, Route, { servers: string[] }>('teller', {
  initial: () => ({}),
  *run(_state, ctx) {
    const wrap = (request: LogRequest): Route => ({ type: 'route', group: 'main', request })
    const account = logSession(ctx, { servers: ctx.options.servers, machine, wrap })
    for (const payment of payments) yield* account.command(payment)
    for (;;) {
      yield* account.query({ name: 'poll', amount: 0 })
      yield* ctx.sleep(ms(100))
    }
  },
})

const nodes = { ...cluster(3, createStore(createGroups(['main']))()), teller: teller({ servers }) }
const accounts = committedState(raft, machine)
const holds = [eventually('empty', accounts, (all) => all.every(({ balance }) => balance === 0))]

describe('a report on a client of logSession', { tags: 'slow' }, () => {
  it('shows what it submits, but not how the session finds the leader', () => {
    const explanation = explainSystem(nodes, { holds })
    expect(listTexts(explanation, /teller starts/)).toEqual([
      'teller starts: submits {name: "rent", amount: -5}',
    ])
    expect(listTexts(explanation, /notLeader|registered|sends route|waiting 10 ms/)).toEqual([])
  })

  it('does not blame a poll that is answered', () => {
    const { overview, summary } = explainSystem(nodes, { holds })
    expect(`${overview.message} ${summary[1]}`).not.toContain('sending')
  })

  it('keeps the retries of a call that never returns', () => {
    const deaf = defineProgram('deaf', { initial: () => ({}), *run() {} })
    const all = { ...nodes, deaf: deaf(), teller: teller({ servers: ['deaf'] }) }
    const explanation = explainSystem(all, { holds })
    expect(listTexts(explanation, /call to deaf times out/)).not.toEqual([])
    expect(explanation.overview.message).toContain('teller keeps sending route')
  })

  it('says that a reply to an earlier incarnation is discarded', () => {
    const { steps } = explainSystem(nodes, { holds }).overview
    const applied = steps.find(({ text }) => text.includes('applies'))!
    const faults = [at(applied.at, crash('teller', { lasts: 1 }))]
    expect(listTexts(explainSystem(nodes, { holds, faults }), /discards it/)).toEqual([
      expect.stringMatching(/^teller gets result {output: 95}.*before the restart/),
    ])
  })

  it('gives the committed state that a goal read, and no replica', () => {
    const { ending } = explainSystem(nodes, { holds }).overview
    expect(ending).toContain('group main ends with {balance: 7090}')
    expect(ending.join()).not.toMatch(/lastApplied|replica\./)
  })

  it('gives the committed state that an invariant read', () => {
    const isSmall = always('small', accounts, (all) => all.every(({ balance }) => balance < 1000))
    expect(explainSystem(nodes, { holds: [isSmall] }).overview.ending).toContain(
      'The property read group main {balance: 7095}.',
    )
  })
})
