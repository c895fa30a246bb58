import { crash, defineNode, ms, pause, resume } from 'lightcone'
import { figure } from 'lightcone/course'
import { createCluster } from '../figure-scenario.ts'

type Message = { type: 'heartbeat' }
type States = { ann: { sent: number }; bob: { received: number; suspects: boolean } }

const timeout = ms(50)

const service = defineNode<States['ann'], Message>('service', {
  initial: () => ({ sent: 0 }),
  boot: (_state, ctx) => ctx.after(0, 'beat'),
  on: {},
  timeout: {
    beat(state, ctx) {
      state.sent++
      ctx.send('bob', { type: 'heartbeat' })
      ctx.after(ms(20), 'beat')
    },
  },
})

const watcher = defineNode<States['bob'], Message>('watcher', {
  initial: () => ({ received: 0, suspects: false }),
  boot: (_state, ctx) => ctx.after(timeout, 'silence'),
  on: {
    heartbeat(state, _message, ctx) {
      state.received++
      state.suspects = false
      ctx.after(timeout, 'silence')
    },
  },
  timeout: {
    silence(state) {
      state.suspects = true
    },
  },
})

const heartbeats = {
  scenario: createCluster('Bob listens for heartbeats', { ann: service(), bob: watcher() }),
  layout: [['ann', 'bob']],
  describeNode(state: States[keyof States]) {
    if ('sent' in state) return {}
    return state.suspects
      ? ({ caption: '“Ann is dead”', colour: 'red' } as const)
      : { caption: '“Ann is alive”' }
  },
  describeMessage: ({ type }: Message) => ({ label: type }),
}

const beating = {
  text: 'Ann sends a heartbeat every 20 ms. Bob waits up to 50 ms for each.',
  script: [ms(25)],
  shows: ({ ann, bob }: States) => ann.sent === 2 && !bob.suspects,
}
const trustsAfterTwo = ({ bob }: States) => bob.received === 2 && !bob.suspects
const suspectsAfterTwo = ({ bob }: States) => bob.received === 2 && bob.suspects

export const realCrash = figure<States, Message>({
  ...heartbeats,
  steps: [
    beating,
    {
      text: 'After her second heartbeat, Ann crashes. Bob does not know yet.',
      script: [ms(10), crash('ann'), ms(10)],
      shows: trustsAfterTwo,
    },
    {
      text: 'His timeout runs out. He takes her for dead, and he is right.',
      script: [ms(40)],
      shows: suspectsAfterTwo,
    },
  ],
})

export const onlyPaused = figure<States, Message>({
  ...heartbeats,
  steps: [
    beating,
    {
      text: 'After her second heartbeat, Ann pauses.',
      script: [ms(10), pause('ann'), ms(10)],
      shows: trustsAfterTwo,
    },
    {
      text: 'Bob’s timeout runs out. He takes her for dead, and he is wrong.',
      script: [ms(40)],
      shows: suspectsAfterTwo,
    },
    {
      text: 'Ann goes on. Only her next heartbeat shows Bob his mistake.',
      script: [resume('ann'), ms(12)],
      shows: ({ bob }) => !bob.suspects,
    },
  ],
})
