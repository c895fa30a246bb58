// Runs the probes of `client.cjs` as real processes on loopback. A relay that stops forwarding stands
// for a partition.

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import http from 'node:http'
import net from 'node:net'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'

export type ProbeResults = Record<string, string[]>

const host = '127.0.0.1'
/** Below the ephemeral ports, because a server must get its port again after a restart. */
const firstPort = 20_000 + 30 * (process.pid % 300)
const relayOffset = 10
const controlPort = firstPort + 20

/** @param only A pattern for the names of the probes. */
export async function runOnNode(only: string): Promise<ProbeResults> {
  const env = {
    ...{ PORT: `${firstPort}`, BIND: host, HOST: host, CUTTABLE: `${relayOffset}` },
    ...{ CONTROL: `http://${host}:${controlPort}`, ONLY: only },
  }
  const start = (file: string): ChildProcess =>
    spawn(process.execPath, [fileURLToPath(new URL(file, import.meta.url))], {
      env,
      stdio: 'inherit',
    })
  let held: (() => void)[] | null = null
  const forward = (from: net.Socket, to: net.Socket) => {
    const relay = (action: () => void) => (held ? held.push(action) : action())
    from.on('data', (data) => relay(() => to.write(data)))
    from.on('close', () => relay(() => to.end())).on('error', () => {})
  }
  const relays = [firstPort, firstPort + 5].map((port) =>
    net
      .createServer({ noDelay: true }, (near) => {
        const far = net.connect({ port, host, noDelay: true })
        forward(near, far)
        forward(far, near)
      })
      .listen(port + relayOffset, host),
  )
  let server = start('server.cjs')
  let results: ProbeResults = {}
  const actions: Record<string, (body: string) => unknown> = {
    '/kill': () => server.kill('SIGKILL') && once(server, 'exit'),
    '/restart': () => (server = start('server.cjs')),
    '/cut': () => (held = []),
    '/heal'() {
      const due = held!
      held = null
      for (const action of due) action()
    },
    '/results': (body) => (results = JSON.parse(body)),
  }
  const control = http
    .createServer(async (request, response) => {
      await actions[request.url!]!(await text(request))
      response.end()
    })
    .listen(controlPort, host)
  await once(start('client.cjs'), 'exit')
  await actions['/kill']!('')
  await Promise.all([control, ...relays].map((listener) => once(listener.close(), 'close')))
  return results
}
