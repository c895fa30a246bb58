import { cluster, defineNode, scenario, simulate, traceProperty, verify } from 'lightcone'
import { expect, it } from 'vitest'
import { listKeys } from '../../kernel/emitted-diagnostics.ts'

const voter = defineNode('voter', {
  initial: () => ({}),
  boot(_state, ctx) {
    ctx.output({ type: 'voted', term: 1 })
    ctx.broadcast({ type: 'vote', term: 1 })
  },
  on: { vote() {} },
})

function create(callbacks) {
  const holds = [traceProperty('p', { memory: () => [], ...callbacks })]
  return scenario({ title: 'Votes', nodes: cluster(2, voter()), until: 1, holds, verify: {} })
}

const getTerm = ({ term }) => term

it.for([
  ['time', { onOutput: (_, { time }) => !(time > 5) }],
  ['type', { onOutput: (_, output) => output.type !== 'lost' }],
  ['term', { onOutput: (_, output) => getTerm(output) !== 0 }],
  ['node', { onSend: (_, { node }) => node !== 'n3' }],
  ['type', { onSend: (_, send) => send.type !== 'vote' }],
])('a read of the missing field %s is reported', ([field, callbacks]) => {
  const keys = [`suspicious-code:p/${field}`]
  const subject = create(callbacks)
  for (const seed of [1, 2]) expect(listKeys(simulate(subject, { seed }).diagnostics)).toEqual(keys)
  if (callbacks.onOutput) expect(listKeys(verify(subject).diagnostics)).toEqual(keys)
})

it.for([
  ['spread', (_, { node, ...rest }) => node !== rest.value.leader],
  ['told from a send', (_, event) => ('message' in event ? event.message : event.value).term === 1],
  ['cloned', (_, output) => structuredClone(output).value.term === 1],
  ['stored', (seen, output) => seen.every((it) => !('term' in it)) && seen.push(output) > 0],
  [
    'extended',
    (seen, output) => seen.push(Object.assign(output, { term: 2 })) > 0 && seen[0].term === 2,
  ],
])('an output may be %s', ([, onOutput]) => {
  const { verdict, diagnostics } = simulate(create({ onOutput }), { seed: 1 })
  expect([verdict, diagnostics]).toEqual(['passed', undefined])
})

it('a send keeps its size, during and after the call', () => {
  const onSend = (seen, send) => seen.push(send) > 0 && seen.every(({ bytes }) => bytes > 0)
  expect(simulate(create({ onSend }), { seed: 1 }).verdict).toBe('passed')
})
