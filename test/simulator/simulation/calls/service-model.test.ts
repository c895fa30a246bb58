import { once } from 'node:events'
import http from 'node:http'
import net from 'node:net'
import {
  chaos,
  describeFault,
  parseFault,
  type ServiceFaultOptions,
  seconds,
  serviceFaults,
} from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { atCall } from '../../../../src/simulator/faults/call-fault.ts'
import { inlineProgram } from '../../../real-code/programs/inline-programs.ts'

/** Returns the faults of the first run that fails as expected; none if all pass. */
async function findFaults(
  options: ServiceFaultOptions,
  body: (sim: Sim) => unknown,
  fails?: RegExp,
) {
  const settings = { faults: [serviceFaults(options)], seeds: 3, corpus: false, fails } as const
  const { failingRuns } = await simulated(settings, body)
  return failingRuns[0]?.callFaults?.map(describeFault) ?? []
}

const addEcho = (sim: Sim) =>
  sim.node('echo', () => net.createServer((far) => far.on('error', () => {}).pipe(far)).listen(7))

test('a silence at a ping never ends, unless durations are bounded', { tags: 'slow' }, async () => {
  const exchange = (text: string) => async (sim: Sim) => {
    addEcho(sim)
    const socket = net.connect(7, 'echo', () => socket.write(text))
    // The handshake may time out.
    await once(socket, 'data').catch(() => {})
  }
  const kinds = ['silence'] as const
  expect(await findFaults({ kinds }, exchange('PING\n'), /still waiting/)).toEqual([
    'silence the connection of test → echo, right after `data PING` #1 from test to echo',
  ])
  expect(await findFaults({ kinds }, exchange('GET\n'))).toEqual([])
  expect(await findFaults({ kinds, heartbeats: [] }, exchange('PING\n'))).toEqual([])
  await expect(
    findFaults({ kinds, heartbeats: ['data BEAT'] }, exchange('BEAT\n')),
  ).rejects.toThrow(/never ends.*heartbeats/)
  expect(await findFaults({ kinds, lastFor: [1, seconds(5)] }, exchange('PING\n'))).toEqual([])
})

test('a close may truncate a message', async () => {
  const text = 'a message of some length'
  const body = async (sim: Sim) => {
    addEcho(sim)
    const chunks = await net
      .connect(7, 'echo')
      .end(text)
      .toArray()
      .catch(() => [])
    expect(['', text]).toContain(chunks.join(''))
  }
  expect(await findFaults({ kinds: ['close'] }, body, /to include/)).toEqual([
    expect.stringContaining('after byte 12'),
  ])
})

test('an HTTP body is truncated, also if messageType names its packets', async () => {
  const options = { faults: [serviceFaults({ kinds: ['close'] })], messageType: () => 'packet' }
  const { failed } = await simulated(
    { ...options, seeds: 1, corpus: false, fails: /terminated/ },
    async (sim) => {
      sim.node('files', () =>
        http.createServer((_, response) => response.end('x'.repeat(99))).listen(80),
      )
      const response = await fetch('http://files').catch(() => null)
      await response?.text()
    },
  )
  expect(failed).toBeGreaterThan(0)
})

test.for([
  ['one packet', ['+first\r\n+second\r\n']],
  ['a packet each', ['+first\r\n', '+second\r\n']],
  ['packets that divide a reply', ['+first\r\n+s', 'econd\r\n']],
] as const)(
  'a connection ends before and within each pipelined reply, in %s',
  { tags: 'slow' },
  async ([, packets]) => {
    const results = new Set<string>()
    await findFaults({ kinds: ['drop', 'close'] }, async (sim) => {
      const serve = (far: net.Socket) =>
        far
          .on('error', () => {})
          .once('data', () => {
            for (const packet of packets) far.write(packet)
          })
      sim.node('store', () => net.createServer(serve).listen(7))
      let received = ''
      const socket = net.connect(7, 'store').on('error', () => {})
      socket.on('data', (data) => {
        received += data
      })
      socket.write('*1\r\n$1\r\nA\r\n*1\r\n$1\r\nB\r\n')
      await sim.endFaults()
      results.add(received)
    })
    expect([...results].sort()).toEqual([
      '',
      '+fir',
      '+first\r\n',
      '+first\r\n+sec',
      '+first\r\n+second\r\n',
    ])
  },
)

test('a program is stopped at its writes to files', { tags: 'slow' }, async () => {
  const save = (write: string) => {
    const store = inlineProgram(`JSON.parse(fs.readFileSync('a', 'utf8')); ${write}`, {
      files: { a: '1' },
    })
    return (sim: Sim) => sim.node('store', store) && sim.endFaults()
  }
  expect(await findFaults({}, save("fs.promises.writeFile('a', '2')"), /JSON/)).toEqual([
    'kill store for 100 ms, right after `writeFile a` #1 on store',
  ])
  const atomic =
    "fs.writeFileSync('b', '2'); fs.fsyncSync(fs.openSync('b')); fs.renameSync('b', 'a')"
  expect(await findFaults({}, save(atomic))).toEqual([])
})

const serve = (handle: () => unknown) =>
  http.createServer((_, response) => response.end(`${handle()}`)).listen(80)

test.for(['HTTP', 'messages'])(
  'a callee dies between its effect and its reply, with %s',
  { tags: 'slow' },
  async (transport) => {
    const body = async (sim: Sim) => {
      let charges = 0
      sim.node('pay', (node) => {
        let receipt: number | undefined
        const charge = () => (receipt ??= ++charges)
        node.onMessage(charge)
        serve(charge)
      })
      const call = () =>
        transport === 'HTTP' ? fetch('http://pay') : sim.call('pay', { type: 'x' })
      while (!(await call().catch(() => null))) await sim.sleep(seconds(30))
      expect(charges).toBe(1)
    }
    expect(await findFaults({ kinds: ['kill'] }, body, /expected 2/)).toEqual([
      expect.stringContaining('kill pay for 100 ms, right before the reply'),
    ])
  },
)

test('a body stalls after its headers, and then arrives whole', async () => {
  const body = async (sim: Sim) => {
    sim.node('api', () => serve(() => 'the body'))
    const response = await fetch('http://api').catch(() => null)
    if (response === null) return
    const start = Date.now()
    expect(await response.text()).toBe('the body')
    expect(Date.now() - start).toBeLessThan(1000)
  }
  expect(
    await findFaults({ kinds: ['silence'], lastFor: [1, seconds(3)] }, body, /less than/),
  ).toEqual([expect.stringMatching(/^silence .* after byte/)])
})

test('if included, a gateway answers 429 or 503 before the work, and 502 after it', async () => {
  const results = new Set<string>()
  const run = (options: ServiceFaultOptions) =>
    simulated({ faults: [serviceFaults(options)], seeds: 1, corpus: false }, async (sim) => {
      let count = 0
      sim.node('api', () => serve(() => count++))
      const response = await fetch('http://api').catch(() => null)
      await response?.text()
      await sim.endFaults()
      if (response !== null) results.add(`${response.status} ${count}`)
    })
  expect((await run({ kinds: ['drop'] })).callCoverage!.unusedKinds).toEqual([
    'error-reply',
    'half-open',
  ])
  expect([...results]).toEqual(['200 1'])
  const included = await run({ kinds: ['drop'], include: ['error-reply'], exclude: ['half-open'] })
  expect(included.callCoverage!.unusedKinds).toBeUndefined()
  expect([...results].sort()).toEqual(['200 1', '429 0', '502 1', '503 0'])
})

test.for([
  ['serviceFaults()', serviceFaults({ kinds: ['crash'] })],
  ['chaos()', chaos({ exclude: ['pause', 'slow', 'partition', 'clog', 'degrade'] })],
] as const)(
  'under %s, a crash loses all unsynced writes and names',
  { tags: 'slow' },
  async ([, source]) => {
    const store = inlineProgram(`
    if (fs.existsSync('synced')) {
      if (!fs.existsSync('0') && fs.readFileSync('synced', 'utf8') === 'a') throw new Error('all is lost')
    } else {
      const file = fs.openSync('synced', 'a')
      fs.writeSync(file, 'a')
      fs.fsyncSync(file)
      for (let index = 0; index < 30; index++) fs.writeSync(file, 'b'), fs.mkdirSync(String(index))
      net.connect(7, 'echo').on('error', () => {}).resume()
    }`)
    const { failingRuns } = await simulated(
      { faults: [source], seeds: 20, healAt: seconds(3), corpus: false, fails: /all is lost/ },
      (sim) => addEcho(sim) && sim.node('store', store) && sim.endFaults(),
    )
    const faults = failingRuns.flatMap(({ callFaults = [] }) => callFaults)
    const fault = faults.find(
      ({ name, action }) => name === 'connect' && 'losesUnsynced' in action,
    )!
    expect(describeFault(fault)).toContain('and lose all unsynced writes, right after')
    expect(parseFault(describeFault(fault))).toEqual(fault)
  },
)

test('the report of a lost write shows the crash that loses it', { tags: 'slow' }, async () => {
  const store = inlineProgram(`
    if (fs.existsSync('log')) {
      if (fs.readFileSync('log').length === 0) throw new Error('the log is empty')
    } else {
      const file = fs.openSync('log', 'a')
      fs.fsyncSync(file)
      for (let index = 0; index < 30; index++) fs.writeSync(file, 'a')
      fs.mkdirSync('done')
    }`)
  const action = { type: 'crash', node: 'store', lasts: 1, losesUnsynced: true } as const
  const { fault } = atCall(
    { from: 'store', to: 'store', name: 'mkdir done', nth: 1 },
    'request',
    action,
  )
  const plan = { seed: '1', faults: [{ at: 0, fault }], conditions: [], operations: {} }
  const failing = simulated(
    { plan, corpus: false },
    (sim) => sim.node('store', store) && sim.endFaults(),
  )
  await expect(failing).rejects.toThrow(
    /the log is empty.*crash store .*and lose all unsynced writes/s,
  )
})
