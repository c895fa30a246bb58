import { alwaysStep, defineNode, verify } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { create, run } from '../simulation/ticking-scenario.ts'

describe('an unchanged record in the view of alwaysStep', () => {
  const acceptor = defineNode('acceptor', {
    initial() {
      const ballot = { round: 1 }
      return { ballot, value: null, ballots: [ballot] }
    },
    boot: (_state, ctx) => ctx.after(5, 'accept'),
    timeout: {
      accept(state) {
        state.value = 'x'
        state.ballots.push({ round: 2 })
      },
    },
  })
  const shallow = ({ ballot, value }) => ({ ballot, value })

  it.for([
    [
      'beside a changed field',
      'violated',
      'violated',
      shallow,
      (old, next) => old.ballot !== next.ballot || old.value === next.value,
    ],
    ['in a new record', 'passed', 'verified', shallow, (old, next) => old.ballot === next.ballot],
    ['as the view', 'passed', 'verified', ({ ballot }) => ballot, (old, next) => old === next],
    [
      'within one view',
      'passed',
      'verified',
      (state) => state,
      (old) => old.ballots.includes(old.ballot),
    ],
  ])('keeps its identity: %s', ([, inRun, inSearch, view, predicate]) => {
    const model = create({
      nodes: { n1: acceptor() },
      holds: [alwaysStep('step', acceptor, view, predicate)],
    })
    expect([run(model).verdict, verify(model).verdict]).toEqual([inRun, inSearch])
  })
})

it.for([
  [['a', 'b'], 'passed', 'verified'],
  [['b'], 'violated', 'violated'],
])('alwaysStep may consume a view that it creates: %j', ([last, inRun, inSearch]) => {
  const group = defineNode('group', {
    initial: () => ({ members: ['a'], ticks: 0 }),
    boot: (_state, ctx) => ctx.after(5, 'tick'),
    timeout: {
      tick(state, ctx) {
        if (++state.ticks < 3) ctx.after(5, 'tick')
        else state.members = [...last]
      },
    },
  })
  const keepsMembers = alwaysStep(
    'keeps members',
    group,
    ({ members }) => new Set(members),
    (old, next) => [...old].every((member) => next.delete(member)),
  )
  const model = create({ nodes: { n1: group() }, holds: [keepsMembers], verify: {} })
  expect([run(model).verdict, verify(model).verdict]).toEqual([inRun, inSearch])
})
