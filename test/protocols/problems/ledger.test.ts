import {
  coordinator,
  defineNode,
  participant,
  scenario,
  seconds,
  twoPhaseCommitProperties,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { type CommitStep, commitProcess } from '../../../src/protocols/problems/atomic-commit.ts'
import { type LedgerWork, ledger, moneyConserved } from '../../../src/protocols/problems/ledger.ts'
import type { Balances } from '../../../src/protocols/problems/machines/bank.ts'
import type { NodeView } from '../../../src/simulator/properties/property.ts'

type Bank = { steps: CommitStep[]; balances: Balances }

const processes = [
  commitProcess<Bank>({ kind: 'bank' }, ({ steps }) => ({
    length: steps.length,
    at: (index) => steps[index]!,
  })),
]
const property = moneyConserved(processes, ({ state }: NodeView) => (state as Bank).balances)
const yes = (work: LedgerWork): CommitStep => ({
  type: 'yes',
  transaction: 't',
  coordinator: 'c',
  participants: ['north', 'south'],
  work,
})
const move = (account: string, gain: number): LedgerWork => ({ f: 'move', by: { [account]: gain } })

function banks() {
  const nodes = ['north', 'south'].map((id, index) => ({
    id,
    index,
    kind: 'bank',
    up: true,
    state: { steps: [], balances: { [id]: 50 } } as Bank,
  }))
  const monitor = property.monitor(nodes)
  return (id: 'north' | 'south', step: CommitStep, gain = 0) => {
    const node = nodes.find((one) => one.id === id)!
    node.state.steps.push(step)
    node.state.balances[id]! += gain
    return monitor.changed!(node, 0)
  }
}

describe('a ledger', () => {
  const { canPromise, locks, read } = ledger({ a: 10, b: 0 })

  it('votes no on an overdraft or an unknown account', () => {
    expect(
      [move('a', -10), move('a', -11), move('b', 5), move('c', 5)].map((work) =>
        canPromise({ a: 10, b: 0 }, work),
      ),
    ).toEqual([true, false, true, false])
  })

  it('locks what it moves or reads', () => {
    expect(locks(move('a', -1))).toEqual(['a'])
    expect(locks({ f: 'read', accounts: ['a', 'b'] })).toEqual(['a', 'b'])
    expect(read({ a: 10, b: 0 }, { f: 'read', accounts: ['b'] })).toEqual({ b: 0 })
  })
})

describe('money conserved', () => {
  it('counts a transaction in full once any process has decided to commit it', () => {
    const step = banks()
    const commit: CommitStep = { type: 'commit', transaction: 't' }
    expect([
      step('north', yes(move('north', -20))),
      step('south', yes(move('south', 20))),
      step('north', commit, -20),
      step('south', commit, 20),
    ]).toEqual([null, null, null, null])
  })

  it('counts a step once, even if it moves because the log before it is discarded', () => {
    const commit: CommitStep = { type: 'commit', transaction: 't' }
    const steps = [{ type: 'abort', transaction: 'old' } as const, yes(move('north', -20))]
    const [north, south] = [steps, [yes(move('south', 20))]].map((steps, index) => {
      const id = ['north', 'south'][index]!
      return { id, index, kind: 'bank', up: true, state: { steps, balances: { [id]: 50 } } }
    })
    const monitor = property.monitor([north!, south!])
    for (const node of [north!, south!]) monitor.changed!(node, 0)
    Object.assign(north!.state, { steps: [...steps, commit], balances: { north: 30 } })
    expect(monitor.changed!(north!, 1)).toBeNull()
    north!.state.steps.shift()
    expect(monitor.changed!(north!, 2)).toBeNull()
  })

  it('finds money that left one bank and never reaches the other', () => {
    const step = banks()
    step('north', yes(move('north', -20)))
    step('south', yes(move('south', 20)))
    step('north', { type: 'commit', transaction: 't' }, -20)
    expect(step('south', { type: 'abort', transaction: 't' })).toBe(
      'the total balance is 80, expected 100',
    )
  })

  it('finds a balance below 0', () => {
    expect(banks()('north', { type: 'abort', transaction: 'u' }, -60)).toBe(
      'north of north holds -10',
    )
  })

  it('is checked by the model checker too: a unilateral abort loses money that another participant committed', () => {
    const work = { alice: move('a', -5), bob: move('b', 5) }
    const asker = defineNode<
      Record<never, never>,
      { type: 'begin'; request: number; work: typeof work }
    >('asker', {
      client: true,
      initial: () => ({}),
      boot: (_state, ctx) => ctx.send('coordinator', { type: 'begin', request: 1, work }),
    })
    const transfer = (bug?: 'aborts-when-uncertain') =>
      scenario({
        title: 'Five move from alice to bob',
        nodes: {
          coordinator: coordinator(),
          alice: participant({ resource: ledger({ a: 10 }) }),
          bob: participant({ resource: ledger({ b: 10 }), ...(bug && { bug }) }),
          client: asker(),
        },
        until: seconds(1),
        holds: [twoPhaseCommitProperties.moneyConserved],
        verify: { network: 'set', timeouts: 2 },
      })
    expect(verify(transfer())).toMatchObject({ verdict: 'verified', states: 1_049 })
    expect(verify(transfer('aborts-when-uncertain')).violations).toMatchObject([
      {
        property: 'money conserved',
        message: 'the total balance is 15, expected 20',
        depth: 6,
        replays: true,
      },
    ])
  })
})
