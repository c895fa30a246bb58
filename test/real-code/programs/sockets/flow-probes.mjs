// Sockets that read late or slowly. Node.js, programs and inline nodes must log the same.

import net from 'node:net'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { event, host, listening } from '../cases.mjs'

/** Returns how the client sees the end of a connection whose server closes it after `serve`. */
const closeAfter = (serve, options) => async () => {
  const server = net.createServer(options, async (socket) => {
    await serve(socket)
    socket.destroy()
  })
  const client = net.connect(await listening(server), host).resume()
  client.write('hello')
  const ending = await new Promise((resolve) =>
    client.on('error', ({ code }) => resolve(code)).on('end', () => resolve('end')),
  )
  server.close()
  return ending
}

/** Writes more than any buffers hold, to a server that reads a little every 20 ms, or nothing. */
const writeSlowly = (isRead) => async () => {
  const server = net.createServer()
  const client = net.connect(await listening(server), host).on('error', () => {})
  const peer = (await event(server, 'connection')).on('error', () => {})
  client.write(Buffer.alloc(30e6))
  const timeout = event(client.setTimeout(600), 'timeout').then(() => 'timeout')
  const read = async () => {
    for (let round = 0; round < 75; round++) {
      for (let count = 0; count < 3 && isRead; count++) {
        peer.read()
        await sleep(1)
      }
      await sleep(20)
    }
    return 'no timeout'
  }
  const outcome = await Promise.race([timeout, read()])
  for (const socket of [client, peer]) socket.destroy()
  server.close()
  return outcome
}

const onConnect = { pauseOnConnect: true }

export const flowProbes = {
  'a socket that has never read resets its peer': closeAfter(() => sleep(100), onConnect),
  'one that has resumed does not': closeAfter(
    (socket) => event(socket.resume(), 'data'),
    onConnect,
  ),
  'a later pause leaves the data in the process': closeAfter((socket) =>
    sleep(100, socket.pause()),
  ),
  async 'a socket that starts paused gets all data'() {
    const server = net.createServer(onConnect)
    net.connect(await listening(server), host).end('early')
    const peer = await event(server, 'connection')
    await sleep(100)
    server.close()
    return [peer.bytesRead, await text(peer)]
  },
  'a socket is not idle while its write advances': writeSlowly(true),
  'a stalled write times out': writeSlowly(false),
}
