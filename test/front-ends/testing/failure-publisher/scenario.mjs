import { always, defineNode, scenario, seconds } from 'lightcone'
import { complaint, ordinaryMessage, select } from './routes.mjs'

function toPacket({ path, body, headers }) {
  const fields = Object.entries({ ...headers, 'content-length': Buffer.byteLength(body) })
  const head = [`POST ${path} HTTP/1.1`, ...fields.map((field) => field.join(': '))].join('\r\n')
  return { type: 'DATA', bytes: Buffer.from(`${head}\r\n\r\n${body}`).toString('latin1') }
}

const messages = [...select('request').map(toPacket), ...select('message'), ordinaryMessage]

const client = defineNode('client', {
  initial: () => ({ sent: 0 }),
  boot: sendNext,
  on: { next: (state, _message, ctx) => sendNext(state, ctx) },
})

function sendNext(state, ctx) {
  if (state.sent < messages.length) ctx.send('ledger-1', messages[state.sent++])
}

const server = defineNode('server', {
  initial: () => ({ count: 0, clientSecret: '' }),
  on: { DATA: receive, use: receive },
})

function receive(state, _message, ctx) {
  Object.assign(state, { count: state.count + 1 }, ...select('state'))
  for (const line of select('log')) ctx.note(line)
  ctx.reply({ type: 'next' })
}

export const unchecked = {
  title: 'logins',
  nodes: { 'ledger-1': server(), client: client() },
  until: seconds(1),
}

export default scenario({
  ...unchecked,
  verify: { crashes: 0 },
  holds: [always('quiet', server, ([{ count }]) => count < messages.length || complaint)],
})
