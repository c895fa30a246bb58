import { isDeepStrictEqual } from 'node:util'
import { at, delayMessages, ms, traceProperty } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'

const sendVote = async (sim) => {
  sim.node('a', (node) => node.onMessage(() => {}))
  await sim.sleep(ms(1))
  sim.send('a', { kind: 'vote', term: 3 })
  await sim.sleep(ms(100))
}

test.for([
  ['without a type', {}, 'message'],
  ['that messageType names', { messageType: ({ kind }) => kind }, 'vote'],
])('callbacks read the fields of a message %s', async ([, options, type]) => {
  const [sent, delayed] = [new Set(), new Set()]
  const onSend = (_, { message }) =>
    Boolean(sent.add(`${message.type} ${message.term} ${message.$.term}`))
  const where = ({ term }) => Boolean(delayed.add(term))
  await simulated(
    {
      seed: 1,
      holds: [traceProperty('votes', { memory: () => ({}), onSend })],
      faults: [at(0, delayMessages({ where, by: ms(5) }))],
      ...options,
    },
    sendVote,
  )
  expect([...sent, ...delayed]).toEqual([`${type} 3 3`, 3])
})

test.for([Buffer.from('ab'), new Date(0), new Map([[1, 2]]), { term: 3 }])(
  'an envelope is compared and printed as such (%o)',
  async (value) => {
    const seen = []
    const onSend = (_, { message }) =>
      seen.push(
        isDeepStrictEqual(message, { type: 'message', $: value }) && JSON.stringify(message),
      ) > 0
    await simulated(
      { seed: 1, holds: [traceProperty('sends', { memory: () => ({}), onSend })] },
      async (sim) => {
        sim.node('a', (node) => node.onMessage(() => {}))
        sim.send('a', value)
        await sim.sleep(ms(100))
      },
    )
    expect(seen[0]).toBe(JSON.stringify({ type: 'message', $: value }))
  },
)
