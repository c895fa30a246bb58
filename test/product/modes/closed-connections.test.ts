import { always, at, defineNode, ms, pause, scenario, simulate, uniform, verify } from 'lightcone'
import { expect, it } from 'vitest'

const server = defineNode('server', {
  initial: () => ({ received: [] }),
  on: {
    request(state, _message, ctx) {
      state.received.push('request')
      if (ctx.options.closes) ctx.close(ctx.connection)
    },
    disconnected: (state) => state.received.push('disconnected'),
  },
})

const client = defineNode('client', {
  initial: () => ({}),
  boot(_state, ctx) {
    const connection = ctx.connect('server')
    ctx.send(connection, { type: 'request' })
    ctx.send(connection, { type: 'request' })
    ctx.close(connection)
  },
})

const create = (closes, parts) =>
  scenario({
    title: 'Both close',
    nodes: { server: server({ closes }), client: client() },
    network: { latency: uniform(ms(1), ms(4)) },
    until: ms(500),
    ...parts,
  })

it.for([
  ['an idle', {}],
  ['a busy', { handling: ms(20) }],
  ['a paused', { faults: [at(1, pause('server', { lasts: ms(100) }))] }],
])('%s node receives nothing after it closes a connection that has already ended', ([, parts]) => {
  for (let seed = 1; seed <= 20; seed++) {
    const listReceived = (closes) =>
      simulate(create(closes, parts), { seed }).states.server.received
    expect(listReceived(true)).toEqual(['request'])
    expect(listReceived(false)).toEqual(['request', 'request', 'disconnected'])
  }
})

it('verify delivers nothing after a close either', () => {
  const holds = [always('one message', server, ([{ received }]) => received.length <= 1)]
  expect(verify(create(true, { holds, verify: { breaks: 0 } })).verdict).toBe('verified')
})
