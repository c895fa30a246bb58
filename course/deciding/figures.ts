import { always, defineNode, ms, partition } from 'lightcone'
import { figure } from 'lightcone/course'
import { createCluster } from '../figure-scenario.ts'
import { createNodes, fiveNames } from '../timed-messages.ts'

type Member = { leads: boolean }

const getTimeout = (name: string) => fiveNames.indexOf(name) * ms(25)

const member = defineNode<Member, { type: 'heartbeat' }>('member', {
  initial: () => ({ leads: false }),
  boot: (_state, ctx) => ctx.after(getTimeout(ctx.self), 'lead'),
  on: {
    heartbeat(state, _message, ctx) {
      if (ctx.from > ctx.self) return
      state.leads = false
      ctx.after(getTimeout(ctx.self), 'lead')
    },
  },
  timeout: {
    lead(state, ctx) {
      state.leads = true
      ctx.broadcast({ type: 'heartbeat' })
      ctx.after(ms(20), 'lead')
    },
  },
})

export const oneLeader = always(
  'at most one leader',
  member,
  (members) => members.filter(({ leads }) => leads).length <= 1 || 'two nodes lead',
)

export const split = partition([
  ['ann', 'bob'],
  ['cat', 'dan', 'eve'],
])

export const splitBrain = figure<Record<'ann' | 'cat', Member>>({
  scenario: createCluster('The next in line takes over', createNodes(fiveNames, member()), [
    oneLeader,
  ]),
  describeNode: ({ leads }) =>
    leads ? { caption: 'leads', colour: 'green', isFilled: true } : { caption: 'follows' },
  describeMessage: () => ({ label: 'I lead' }),
  steps: [
    {
      text: 'Ann is first in the order. She leads, and sends heartbeats.',
      script: [ms(6)],
      shows: ({ ann }) => ann.leads,
    },
    {
      text: 'A partition separates Ann and Bob from the others. Nobody has crashed.',
      script: [ms(6), split, ms(20)],
      shows: ({ cat }) => !cat.leads,
    },
    {
      text: 'Cat hears nothing from Ann or Bob, so she takes over. Ann has no reason to stop.',
      script: [ms(40)],
      shows: ({ ann, cat }) => ann.leads && cat.leads,
      violates: [oneLeader.name],
    },
  ],
})
