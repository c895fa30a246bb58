import {
  at,
  chaos,
  constant,
  crash,
  defineNode,
  eventuallyAlways,
  ms,
  planOf,
  scenario,
  simulate,
} from 'lightcone'
import { expect, it } from 'vitest'
import { shrink } from '../../../src/failures/shrink/shrink.ts'

/** Sends at every start, and once after the faults have ended. */
const sender = defineNode('sender', {
  initial: () => ({ starts: 0 }),
  persistent: ['starts'],
  boot(state, ctx) {
    state.starts++
    ctx.send('receiver', { type: 'note', sentAt: ctx.now })
    ctx.after(ms(600), 'again')
  },
  timeout: { again: (_state, ctx) => ctx.send('receiver', { type: 'note', sentAt: ctx.now }) },
})

const receiver = defineNode('receiver', {
  initial: () => ({ count: 0 }),
  on: {
    note(state, { sentAt }, ctx) {
      if (ctx.now - sentAt < ms(20)) state.count++
    },
  },
})

const goal = eventuallyAlways(
  'each note arrives once and on time',
  { sender, receiver },
  (states) => states.receiver[0].count === states.sender[0].starts + 1,
)

const notes = scenario({
  title: 'Notes',
  nodes: { sender: sender(), receiver: receiver() },
  network: { latency: constant(ms(1)) },
  faults: [chaos()],
  healAt: ms(500),
  until: ms(1_000),
  holds: [goal],
})

it.each([
  ['loss', []],
  ['delay', [ms(50)]],
  ['duplicate', [ms(1), ms(1)]],
])('shrinking moves no %s past healAt', (_name, arrivals) => {
  const original = {
    ...planOf(notes, 1),
    faults: [at(ms(100), crash('sender', { lasts: ms(1) }))],
    pins: [{ from: 'sender', to: 'receiver', nth: 2, arrivals }],
  }
  const { plan } = shrink(notes, original, goal.name)
  const { sent, verdict } = simulate(notes, { plan, recordSent: true })
  expect(verdict).toBe('violated')
  expect(sent.filter(({ at }) => at > notes.healAt)).toMatchObject([{ arrivals: [ms(1)] }])
})
