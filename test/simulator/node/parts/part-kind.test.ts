import { cluster, defineNode, part, scenario, simulate } from 'lightcone'
import { expect, it } from 'vitest'

const lock = defineNode('lock', {
  initial: () => ({}),
  on: { acquire: (_state, _message, ctx) => ctx.reply({ type: 'granted' }) },
})

function listViolations(callbacks) {
  const held = part('lock', lock, callbacks)
  const worker = defineNode('worker', {
    initial: () => ({ holds: false }),
    parts: [held],
    boot: (state, ctx) => held.ask(state, ctx, { type: 'acquire' }),
  })
  const subject = scenario({ title: 'Lock', nodes: cluster(1, worker()), until: 1 })
  return simulate(subject, { seed: 1 }).violations.map(({ message }) => message)
}

it.for(['answered', 'changed'])('the callback %s may return only what a handler may', (name) => {
  for (const [callback, text] of [
    [(state) => ({ ...state, holds: true }), 'returned a new state'],
    [function* () {}, 'returned a generator'],
    [async () => {}, 'returned a promise'],
  ])
    expect(listViolations({ [name]: callback })).toEqual([
      expect.stringMatching(`node 'n1' .*${text}`),
    ])
  expect(listViolations({ [name]: (state) => Object.assign(state, { holds: true }) })).toEqual([])
})
