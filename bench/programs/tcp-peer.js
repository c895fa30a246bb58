// Exchanges a counter with each other node over TCP, reconnecting when necessary.
import { connect, createServer } from 'node:net'
import { hostname } from 'node:os'

const answer = (socket) =>
  socket
    .on('error', () => {})
    .on('data', async (bytes) => socket.write(`${await (Number(bytes) + 1)}`))

function dial(peer) {
  answer(connect(7000, peer).setKeepAlive(true, 1000))
    .on('close', () => setTimeout(dial, 20, peer))
    .write('0')
}

createServer(answer).listen(7000)
for (const peer of process.argv.slice(2)) if (peer !== hostname()) dial(peer)
