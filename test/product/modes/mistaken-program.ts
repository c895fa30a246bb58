/** Runs the mistake that `MISTAKE` names as a real program, on the nodes n1 to n3. */
import { createSocket } from 'node:dgram'
import { expose, invoke } from 'lightcone/probe'
import { correct, harmlessSharing, mistakes } from './mistakes.ts'

const code = { ...correct, ...{ ...mistakes, ...harmlessSharing }[process.env.MISTAKE]?.() }
const socket = createSocket('udp4').bind(7000)
const ctx = {
  peers: ['n1', 'n2', 'n3'].filter((name) => name !== process.env.HOSTNAME),
  options: { log: [] },
  send: (to, message) => socket.send(JSON.stringify(message), 7000, to),
  broadcast: (message) => ctx.peers.map((peer) => ctx.send(peer, message)),
  invoke,
  complete: (operation, output) => operation.complete(output),
}
const state = code.initial(ctx.options)
code.boot(state, ctx)
expose(() => ({ contents: code.contents(state), view: code.view(state) }))
socket.on('message', (data) => code.receive(state, JSON.parse(`${data}`), ctx))
if (process.env.HOSTNAME === 'n1')
  for (const value of [1, 2, 3]) setTimeout(() => code.write(state, ctx, value), 10 * value)
