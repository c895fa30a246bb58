import { expect, it } from 'vitest'
import { Simulation, scenario, seconds } from '../../../../src/engine.ts'
import { inlineProgram, runAndGetOutput } from '../inline-programs.ts'

const createWorld = (code: string, state: object = {}) =>
  scenario({ title: 'p', nodes: { n1: inlineProgram(code, { state }) }, until: seconds(1) })

it.each([
  ['no listener', '', ['closed']],
  ['a listener', `socket.on('data', (bytes) => log(String(bytes)))`, ['stray', 'closed']],
])('stray bytes close an idle connection that has %s for them', (_, listen, output) => {
  const code = `
    net.createServer((socket) => socket.once('data', () => {
      socket.write('HTTP/1.1 200 OK\\r\\nTransfer-Encoding: chunked\\r\\n\\r\\n0\\r\\n\\r\\n')
      setTimeout(() => socket.write('stray'), 10)
    })).listen(80)
    http.get('http://localhost', (response) => {
      const { socket } = response.resume()
      socket.on('close', () => log('closed'))
      ${listen}
    })`
  expect(runAndGetOutput(createWorld(code))).toEqual(output)
})

it('a socket leaves its list although createConnection has changed its options', () => {
  const code = `
    http.createServer((_, response) => response.end()).listen(81)
    const agent = new http.Agent({ maxSockets: 1 })
    agent.createConnection = (options) => net.connect(Object.assign(options, { port: 81 }))
    for (const _ of [1, 2])
      http.get('http://localhost', { agent, headers: { connection: 'close' } }, (response) =>
        log(response.resume().statusCode))`
  expect(runAndGetOutput(createWorld(code))).toEqual(['200', '200'])
})

// Copied fields enter the deep hash.
it('expose does not copy the members that exist only for packages', () => {
  const code = `
    fs.writeFileSync('a', 'a')
    const held = { agent: new http.Agent(), file: fs.createReadStream('a', { start: 0 }) }
    http.createServer((request, response) => Object.assign(held, { request, response })).listen(80)
    http.get('http://localhost')
    probe.expose(() => ({ held }))`
  const { states } = new Simulation(createWorld(code, { held: null }), { seed: 1 }).run()
  for (const path of ['agent.keepAlive', 'file.path', 'request.url', 'response.statusCode'])
    expect(states.n1).toHaveProperty(`held.${path}`)
  for (const path of [
    'agent.sockets',
    'agent.freeSockets',
    'agent.requests',
    'file.start',
    'request.client',
    'response.outputData',
    'response.useChunkedEncodingByDefault',
  ])
    expect(states.n1).not.toHaveProperty(`held.${path}`)
})

it.each(['http.Agent', 'http.ClientRequest', 'http.OutgoingMessage', 'require("zlib").Inflate'])(
  '%s.call(this) is refused',
  (name) => {
    const world = createWorld(`${name}.call(Object.create(${name}.prototype))`)
    expect(() => runAndGetOutput(world)).toThrow(`${name.split('.')[1]}.call(this)`)
  },
)
