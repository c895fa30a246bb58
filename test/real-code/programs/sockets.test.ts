import { describe, expect, it } from 'vitest'
import {
  at,
  constant,
  crash,
  defineProgram,
  isolate,
  minutes,
  ms,
  type NodeSpec,
  percent,
  type ScenarioParts,
  scenario,
  seconds,
  simulate,
} from '../../../src/engine.ts'
import { dial, httpCall } from '../../../src/entries/host.ts'
import { inlineProgram, runAndGetOutput } from './inline-programs.ts'

type More = Partial<ScenarioParts<Record<'server' | 'client', NodeSpec>>>

function clientServerScenario(server: string, client: string | NodeSpec, more: More = {}) {
  const node = (code: string) => inlineProgram(code, { fragmentation: percent(50) })
  return scenario({
    title: 'Two programs',
    nodes: { server: node(server), client: typeof client === 'string' ? node(client) : client },
    until: minutes(5),
    ...more,
  })
}

const echo = `net.createServer((far) => far.on('error', () => {}).pipe(far)).listen(7)`
const connected = `const socket = net.connect(7, 'server').on('error', ({ message }) => log(message)).on('end', () => log('end'));`

describe('a connection between nodes', () => {
  it('delivers all bytes in order despite loss and duplication', () => {
    const client = `${connected} const sent = Array.from({ length: 1e5 }, (_, n) => n).join()
      require('stream/consumers').text(socket.end(sent)).then((back) => log(back === sent))`
    const network = {
      loss: percent(10),
      duplication: percent(10),
      connections: { timeout: minutes(1) },
    }
    expect(runAndGetOutput(clientServerScenario(echo, client, { network }))).toEqual([
      'end',
      'true',
    ])
  })

  it('delivers data written before it was closed, even if more connections follow', () => {
    const server = `let count = 0; net.createServer((far) => far.on('data', () => count++)).listen(7); setTimeout(() => log(count), 2e5)`
    const client = `const next = (n) => n > 0 && net.connect(7, 'server', function () { this.write('a'); this.destroy(); next(n - 1) }); next(30)`
    expect(
      runAndGetOutput(
        clientServerScenario(server, client, {
          network: { loss: percent(20), connections: { timeout: minutes(1) } },
        }),
      ),
    ).toEqual(['30'])
  })

  it('is refused by a node that is down, has ended, or listens only to itself', () => {
    const refused = ['connect ECONNREFUSED 10.0.0.1:7']
    expect(
      runAndGetOutput(clientServerScenario(echo, connected, { faults: [at(0, crash('server'))] })),
    ).toEqual(refused)
    expect(runAndGetOutput(clientServerScenario('', connected))).toEqual(refused)
    expect(
      runAndGetOutput(clientServerScenario(`net.createServer().listen(7, 'localhost')`, connected)),
    ).toEqual(refused)
  })

  it('times out across a partition', () => {
    expect(
      runAndGetOutput(
        clientServerScenario(echo, connected, { faults: [at(0, isolate('server'))] }),
      ),
    ).toEqual(['connect ETIMEDOUT 10.0.0.1:7'])
  })

  it('times out if its handshake response is lost permanently', () => {
    const faults = [at(3_500, isolate('server', { lasts: ms(500) }))]
    const network = { latency: constant(ms(1)), connections: { timeout: ms(200) } }
    expect(runAndGetOutput(clientServerScenario(echo, connected, { faults, network }))).toEqual([
      'connect ETIMEDOUT 10.0.0.1:7',
    ])
  })

  it('outlives a crash of the other end until it is written to, or kept alive', () => {
    const faults = [at(seconds(1), crash('server', { lasts: ms(10) }))]
    expect(runAndGetOutput(clientServerScenario(echo, connected, { faults }))).toEqual([])
    for (const trigger of [
      `socket.setKeepAlive(true, 2000)`,
      `setTimeout(() => socket.write('a'), 2000)`,
    ])
      expect(runAndGetOutput(clientServerScenario(echo, connected + trigger, { faults }))).toEqual([
        'read ECONNRESET',
      ])
  })

  it('is closed by the end of the other process', () => {
    expect(
      runAndGetOutput(clientServerScenario(`${echo}; setTimeout(process.exit, 500)`, connected)),
    ).toEqual(['end'])
  })
})

it('datagrams go to the address of a name, and may come twice', () => {
  const socket = `require('dgram').createSocket('udp4', (bytes, { address }) => log(bytes + address))`
  const client = `require('dns').lookup('server', (_, address) => ${socket}.send('from ', 7, address))`
  expect(
    runAndGetOutput(
      clientServerScenario(`${socket}.bind(7)`, client, { network: { duplication: percent(100) } }),
    ),
  ).toEqual(['from 10.0.0.2', 'from 10.0.0.2'])
})

it('a generator node talks to a Node.js program over TCP and HTTP', () => {
  const server = `${echo}; http.createServer((asked, answer) => asked.url === '/echo' && asked.pipe(answer)).listen(80)`
  const body = 'é'.repeat(200_000)
  const timeout = seconds(1)
  const client = defineProgram('client', {
    initial: () => ({}),
    *run(_, ctx) {
      const line = (yield* dial(ctx, 'server:7', timeout))!
      line.write('é\nrest')
      for (const url of ['server/echo', 'server/never', 'server:81'])
        ctx.invoke(yield* httpCall(ctx, `http://${url}`, { method: 'PUT', body, timeout }))
      ctx.invoke([yield* line.readUntil('\n', timeout), yield* line.readUntil('\n', timeout)])
    },
  })
  expect(
    simulate(clientServerScenario(server, client()), { seed: 1 }).history.map(({ input }) => input),
  ).toMatchObject([{ status: 200, body }, 'unanswered', 'unsent', ['é', null]])
})
