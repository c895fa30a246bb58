import { createServer, get, request as httpRequest, type RequestListener } from 'node:http'
import { connect } from 'node:net'
import { brotliCompressSync, deflateSync, gzipSync } from 'node:zlib'
import { expect, it } from 'vitest'
import { constant, ms, races, serviceFaults } from '../../../../src/engine.ts'
import { type Sim, type SimulatedOptions, simulated } from '../../../../src/entries/inline.ts'
import type { CallFault } from '../../../../src/simulator/faults/fault.ts'
import { inlineProgram } from '../../../real-code/programs/inline-programs.ts'

/** Returns the report of a failing test, with each row on one line. */
async function report(body: (sim: Sim) => unknown, options: SimulatedOptions = {}) {
  const test = simulated({ seeds: 1, corpus: false, ...options }, body)
  const { message } = await test.then(
    () => ({ message: 'The test passed.' }),
    (error) => error,
  )
  return message.replace(/\n {9,}/g, ' ')
}

const serve = (sim: Sim, listener: RequestListener) =>
  sim.node('api', () => createServer(listener).listen(80))

it('a reply that is cut has one outcome, and the timeout that closed its socket is printed', {
  tags: 'slow',
}, async () => {
  const faults = [serviceFaults({ kinds: ['silence'] })]
  const text = await report(
    async (sim) => {
      serve(sim, (_, response) => response.end('a reply of some length'))
      await new Promise((resolve) => {
        const request = get('http://api/', (response) => response.resume().on('end', resolve))
        request.setTimeout(5_000, () => request.destroy()).on('error', resolve)
      })
      await sim.endFaults()
    },
    { faults },
  )
  expect(text).toContain('closes a socket after its timeout of 5 s')
  expect(text.match(/never gets \w+ \w+|held back/g)).toEqual(['never gets the end'])
})

it("a program's socket timeout is printed, unless it ends an idle HTTP connection", {
  tags: 'slow',
}, async () => {
  const code = `http.createServer((_, response) => response.end()).listen(80)
    const socket = net.connect(80, 'api').setTimeout(700, () => socket.destroy())`
  const app = inlineProgram(code)
  const text = await report(async (sim) => {
    serve(sim, () => {})
    sim.node('app', app)
    await sim.sleep(ms(10))
    await new Promise((resolve) => get('http://app/', (it) => it.resume().on('end', resolve)))
    await sim.sleep(ms(9_000))
    expect.fail()
  })
  expect(text.match(/its timeout of \d+ \w+/g)).toEqual(['its timeout of 700 ms'])
})

it('the events of a long stream share a row, except the last', { tags: 'slow' }, async () => {
  const text = await report(async (sim) => {
    serve(sim, async (_, response) => {
      response.writeHead(200, { 'content-type': 'text/event-stream' })
      const words = [...'abcdefghij'].flatMap((a, _, all) => all.map((b) => a + b))
      for (const word of ['first', ...words, 'last']) {
        response.write(`data: {"text":"${word}"}\n\n`)
        await new Promise((resolve) => setTimeout(resolve, 50))
      }
      response.end()
    })
    await (await fetch('http://api/')).text()
    expect.fail()
  })
  expect(text).toMatch(/first.*100 more with variations.*last/s)
  expect(text).not.toMatch(/"ee"|\\r\\n/)
})

it.each([
  ['gzip', gzipSync],
  ['deflate', deflateSync],
  ['br', brotliCompressSync],
])('a reply in %s is decoded', { tags: 'slow' }, async (encoding, compress) => {
  const body = compress('{"left":10}')
  const text = await report(async (sim) => {
    serve(sim, (_, response) => response.writeHead(200, { 'content-encoding': encoding }).end(body))
    await (await fetch('http://api/')).json()
    expect.fail()
  })
  expect(text).toContain('→ {left: 10}')
})

it('calls that differ only in their ids share a row', { tags: 'slow' }, async () => {
  const text = await report(async (sim) => {
    serve(sim, (_, response) => response.end())
    for (let count = 0; count < 45; count++) await fetch(`http://api/${crypto.randomUUID()}`)
    expect.fail()
  })
  expect(text.match(/calls api/g)!.length).toBeLessThan(6)
})

/** Reads 45 accounts after a request that a fault makes the test repeat, with the given effect. */
function reportBalances(isAffected: (account: number) => boolean): Promise<string> {
  const faults = [serviceFaults({ kinds: ['drop'] })]
  return report(
    async (sim) => {
      let deposits = 0
      serve(sim, ({ url }, response) => {
        const account = Number(url!.slice(1))
        if (url === '/deposit') deposits++
        response.end(`${isAffected(account) ? 500 + deposits : 500}`)
      })
      await fetch('http://api/deposit').catch(() => fetch('http://api/deposit'))
      await sim.endFaults()
      for (let account = 100; account < 145; account++)
        await (await fetch(`http://api/${account}`)).text()
      if (deposits > 1) expect.fail()
    },
    { faults },
  )
}

const listAccounts = (text: string) =>
  [...text.matchAll(/calls api: GET \/(\d+)/g)].map(([, account]) => Number(account))

it('calls that differ from the run without faults have rows of their own', {
  tags: 'slow',
}, async () => {
  const affected = [107, 111, 112, 120, 125]
  const text = await reportBalances((account) => affected.includes(account))
  expect(listAccounts(text)).toEqual([100, ...affected, 144])
})

it('if most calls differ from the run without faults, they are folded apart from the others', {
  tags: 'slow',
}, async () => {
  const text = await reportBalances((account) => account >= 110)
  expect(listAccounts(text)).toEqual([100, 110, 144])
})

it("a program's row has only the first line of an error that it prints", async () => {
  const app = inlineProgram(`http.createServer((_, response) => {
    console.error(Object.assign(new Error('no stock'), { sku: 'shoe' }))
    response.end()
  }).listen(80)`)
  const text = await report(async (sim) => {
    sim.node('app', app)
    await sim.sleep(ms(10))
    await fetch('http://app/')
    expect.fail()
  })
  expect(text).toContain('app > stderr: Error: no stock; app > …')
})

it('calls that return a few different values share a row for each', { tags: 'slow' }, async () => {
  const text = await report(async (sim) => {
    let reads = 0
    serve(sim, (_, response) => response.end(`${10 - Math.floor(reads++ / 10)}`))
    for (let count = 0; count < 30; count++) await (await fetch('http://api/stock')).text()
    expect.fail()
  })
  expect(text).toMatch(/'10' \(10 times.*'9' \(10 times.*'8' \(9 times.*'8'/s)
})

it('calls that overlap a delayed call are not folded', { tags: 'slow' }, async () => {
  const text = await report(
    async (sim) => {
      sim.node('db', (node) => node.onMessage(() => 'ok'))
      let key = 100
      const overtaken = sim.call('db', { type: 'LOAD' }).then(() => key)
      for (; key < 145; key++) {
        await sim.call('db', { type: 'GET', key })
        await sim.sleep(ms(50))
      }
      if ((await overtaken) >= 105) expect.fail()
    },
    { faults: [races()] },
  )
  expect(text).toMatch(/key: 101.*key: 102.*key: 103.*key: 104.*more with variations/s)
})

/** Selects the run with one fault, at the first call of a name from `test` to `api`. */
function withFault(
  fault: Pick<CallFault, 'name' | 'action'> & Partial<CallFault>,
): SimulatedOptions {
  const placed = {
    type: 'call',
    from: 'test',
    to: 'api',
    nth: 1,
    phase: 'reply',
    ...fault,
  } as const
  return {
    faults: [serviceFaults()],
    plan: { seed: '1', conditions: [], operations: {}, faults: [{ at: 0, fault: placed }] },
  }
}

const drop = { type: 'drop' } as const
const close = { type: 'disconnect', how: 'close', from: 'test', to: 'api' } as const
const largeBody = 'x'.repeat(300_000)

it.each([
  [
    { type: 'kill', node: 'api', lasts: ms(1) },
    largeBody,
    'but test gets only a part of the reply',
  ],
  [{ ...close, afterBytes: 70_000 }, 'x'.repeat(80_000), 'but test gets only a part of the reply'],
  [{ ...close, afterBytes: 130 }, 'x'.repeat(100), 'but test never gets the end of the reply'],
] as const)(
  'a reply that %j cuts short is not shown as whole',
  { tags: 'slow' },
  async (action, body, remark) => {
    const text = await report(
      async (sim) => {
        serve(sim, (_, response) => response.end(body))
        await (await fetch('http://api/').catch(() => null))?.text()
      },
      withFault({ name: 'GET /', action }),
    )
    expect(text).toContain(remark)
  },
)

it('bodies that are never finished are marked, and a long one that arrives is not', {
  tags: 'slow',
}, async () => {
  const text = await report(async (sim) => {
    serve(sim, ({ url }, response) =>
      url === '/whole' ? response.end(largeBody) : response.write('b'),
    )
    await (await fetch('http://api/whole')).text()
    httpRequest('http://api/part', { method: 'PUT' }, () => {}).write('a')
    await sim.sleep(ms(100))
    expect.fail()
  })
  expect(text).toContain("'a' (api gets only a part of it) → 200 OK 'b', but test gets only a part")
  expect(text.match(/only a part/g)).toHaveLength(2)
  expect(text).not.toContain('WINDOW')
})

it('a dropped message that shares a packet with the reply to an upgrade is lost', {
  tags: 'slow',
}, async () => {
  const text = await report(
    async (sim) => {
      const reply = 'HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n\x81\x02hi'
      sim.node('api', () =>
        createServer()
          .on('upgrade', (_, socket) => socket.on('error', () => {}).write(reply, 'latin1'))
          .listen(80),
      )
      let received = ''
      connect(80, 'api')
        .on('error', () => {})
        .on('data', (data) => {
          received += data
        })
        .write('GET / HTTP/1.1\r\nHost: api\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n')
      await sim.sleep(ms(100))
      expect(received.endsWith('hi')).toBe(true)
    },
    withFault({ from: 'api', to: 'test', name: 'message', phase: 'request', action: drop }),
  )
  expect(text).toContain("test never gets 'hi' from api")
  expect(text).not.toContain('held back')
})

it('a retry names its changed headers, with values only for ranges and idempotency keys', {
  tags: 'slow',
}, async () => {
  const text = await report(
    async (sim) => {
      serve(sim, (_, response) => response.end())
      const send = (key: string, more = {}) =>
        fetch('http://api/', {
          headers: { 'Idempotency-Key': key, Authorization: `secret-${key}`, ...more },
        })
      await send('k1').catch(async () => {
        await sim.sleep(ms(10))
        await send('k2', { Range: 'bytes=5-' })
        await send('k3')
        expect.fail()
      })
    },
    withFault({ name: 'GET /', action: drop }),
  )
  expect(text).toMatch(
    /changed headers: idempotency-key from k1 to k2, authorization, .*range from none to bytes=5-/,
  )
  expect(text).not.toMatch(/secret-k|k3/)
})

it('a heartbeat after the end of the run without faults is not called a repetition', {
  tags: 'slow',
}, async () => {
  const text = await report(
    async (sim) => {
      serve(sim, (_, response) => response.end())
      sim.node('worker', () => {
        setInterval(() => fetch('http://api/beat', { method: 'PUT' }), 400)
      })
      await sim.sleep(ms(1_000))
      await fetch('http://api/').catch(() => sim.until(() => false, ms(2_000)))
    },
    withFault({ name: 'GET /', action: drop }),
  )
  expect(text).toContain('PUT /beat')
  expect(text).not.toContain('without faults it does not')
})

it.each([
  [
    'an async node',
    'api',
    'app connects to api → refused on port 3000; api listens on 80, 127.0.0.1:3000',
  ],
  [
    'a program',
    'api',
    'app connects to api → refused on port 3000; api listens on 80, 127.0.0.1:3000',
  ],
  [
    'an async node',
    'localhost',
    'app connects to itself → refused on port 3000; app listens on no port',
  ],
  [
    'a program',
    'localhost',
    'app connects to itself → refused on port 3000; app listens on no port',
  ],
])(
  'the refusals of %s at %s take one row, with the open ports',
  { tags: 'slow' },
  async (kind, host, row) => {
    const app =
      kind === 'a program'
        ? inlineProgram(
            `setInterval(() => net.connect(3000, '${host}').on('error', () => {}), 100)`,
          )
        : () => {
            setInterval(() => connect(3_000, host).on('error', () => {}), 100)
          }
    const text = await report(async (sim) => {
      sim.node('api', () => {
        createServer().listen(80)
        createServer().listen(3_000, '127.0.0.1')
      })
      sim.node('app', app as never)
      await sim.sleep(ms(950))
      expect.fail()
    })
    expect(text.match(/.*refused.*/gi), text).toEqual([expect.stringContaining(row)])
  },
)

it('keep-alive probes have no rows, unlike a message of that name', { tags: 'slow' }, async () => {
  const app = inlineProgram("net.connect(80, 'api').setKeepAlive(true, 1000)")
  const text = await report(async (sim) => {
    serve(sim, () => {})
    sim.node('app', app)
    sim.node('peer', (node) => node.onMessage(() => {}))
    await sim.sleep(ms(3_500))
    sim.send('peer', { type: 'KEEPALIVE' })
    await sim.sleep(ms(100))
    expect.fail()
  })
  expect(text.match(/\w+ (?:gets KEEPALIVE|continues(?! with))/g)).toEqual(['peer gets KEEPALIVE'])
})

it('a wait in a for await loop is quoted with its for', async () => {
  const app = inlineProgram(`async function read() {
    for await (const piece of net.connect(80, 'api')) piece.length
  }
  read()`)
  const text = await report(
    async (sim) => {
      serve(sim, () => {})
      sim.node('app', app)
      for await (const chunk of connect(80, 'api')) expect(chunk).toBeDefined()
    },
    { until: ms(2_000) },
  )
  expect(text).toContain('`for await (const chunk of')
  expect(text).toContain('for await (const piece of')
})

it.each([
  ['one after the other', 100, 2],
  ['at once', 0, 1],
])('two equal requests %s are not attempts of one', { tags: 'slow' }, async (_, gap, nth) => {
  const text = await report(
    async (sim) => {
      serve(sim, (_, response) => response.end())
      const send = (key: string) => fetch('http://api/', { headers: { 'idempotency-key': key } })
      const deposit = (key: string) => send(key).catch(() => send(key).then(() => expect.fail()))
      await Promise.all([deposit('k1'), sim.sleep(ms(gap)).then(() => deposit('k2'))])
    },
    withFault({ name: 'GET /', nth, action: drop }),
  )
  expect(text.match(/calls api/g)).toHaveLength(3)
  expect(text).not.toContain('changed headers')
})

it('a request that a restarted caller repeats names its new key', { tags: 'slow' }, async () => {
  const text = await report(async (sim) => {
    let count = 0
    serve(sim, (_, response) => response.end())
    sim.node('app', () => fetch('http://api/', { headers: { 'idempotency-key': `k${++count}` } }))
    await sim.sleep(ms(100))
    await sim.inject({ type: 'kill', node: 'app', lasts: ms(1) })
    await sim.sleep(ms(100))
    expect.fail()
  })
  expect(text).toContain('idempotency-key from k1 to k2')
})

const charge = (key: string, signal: AbortSignal | null = null) =>
  fetch('http://api/', { headers: { 'idempotency-key': key }, signal })

it.each([
  ['gave up', 1, true],
  ['repeated with success', 2, false],
])(
  'a later call that the caller %s decides whether a request is a retry',
  { tags: 'slow' },
  async (_, saveCount, isRetry) => {
    const text = await report(
      async (sim) => {
        serve(sim, (_, response) => response.end())
        await charge('k1')
        await fetch('http://api/save').catch(async () => {
          if (saveCount > 1) await fetch('http://api/save')
          await charge('k2')
          expect.fail()
        })
      },
      withFault({ name: 'GET /save', action: drop }),
    )
    expect(text).toContain('GET /save')
    expect(text.includes('from k1 to k2'), text).toBe(isRetry)
  },
)

it('an ordinary error between two equal requests does not make the second a retry', {
  tags: 'slow',
}, async () => {
  const text = await report(async (sim) => {
    serve(sim, ({ url }, response) => response.writeHead(url === '/coupon' ? 404 : 200).end())
    await charge('k1')
    await fetch('http://api/coupon')
    await charge('k2')
    expect.fail()
  })
  expect(text).toContain('GET /coupon')
  expect(text).not.toContain('from k1 to k2')
})

it('a retry names its new key although the delayed reply arrives', { tags: 'slow' }, async () => {
  const text = await report(
    async (sim) => {
      serve(sim, (_, response) => response.end())
      const first = charge('k1')
      if (await Promise.race([first, sim.sleep(ms(200))])) return
      await Promise.all([first, charge('k2')])
      expect.fail()
    },
    withFault({ name: 'GET /', action: { type: 'hold', by: ms(400) } }),
  )
  expect(text).toContain('from k1 to k2')
})

it.each([true, false])(
  'an unanswered request has a retry only if it was aborted (%s)',
  { tags: 'slow' },
  async (isAborted) => {
    const text = await report(async (sim) => {
      serve(sim, ({ headers }, response) => headers['idempotency-key'] === 'k2' && response.end())
      const first = charge('k1', isAborted ? AbortSignal.timeout(100) : null).catch(() => {})
      await Promise.race([first, sim.sleep(ms(200))])
      await charge('k2')
      expect.fail()
    })
    expect(text).toContain('calls api')
    expect(text.includes('from k1 to k2'), text).toBe(isAborted)
  },
)

it('the effect of a reply follows an earlier reply that has its own row', {
  tags: 'slow',
}, async () => {
  const app = inlineProgram(`const first = fetch('http://api/first')
    setTimeout(() => {
      console.log('between')
      Promise.all([first, fetch('http://api/second')]).then(() => console.log('complete'))
    }, 10)`)
  const text = await report(
    async (sim) => {
      serve(sim, (_, response) => setTimeout(() => response.end(), 20))
      sim.node('app', app)
      await sim.sleep(ms(100))
      expect.fail()
    },
    { network: { latency: constant(ms(1)) } },
  )
  expect(text).toMatch(/GET \/second.*reply to step.*reply to step[^\n]*complete/s)
})

it('the end of a handshake has a row only if it has an effect', { tags: 'slow' }, async () => {
  const app = inlineProgram(`setTimeout(() => {
    net.connect(80, 'api')
    net.connect(80, 'api', () => console.log('open'))
    setTimeout(() => console.log('between'), 35)
  }, 5)`)
  const text = await report(
    async (sim) => {
      serve(sim, () => {})
      sim.node('app', app)
      await sim.inject({ type: 'kill', node: 'api', lasts: ms(1) })
      await sim.sleep(ms(100))
      expect.fail()
    },
    { network: { latency: constant(ms(10)) } },
  )
  expect(text.match(/is now connected to api|reply to/g), text).toEqual(['is now connected to api'])
})

it("a program's equal timers are counted, and its fetch is located at the call", async () => {
  const app =
    inlineProgram(`for (const id of [1, 2]) setTimeout(() => console.log(id), 60); fetch('http://api/', {
    signal: AbortSignal.timeout(400),
  })`)
  const text = await report(async (sim) => {
    serve(sim, (_, response) => response.end())
    sim.node('app', app)
    await sim.sleep(ms(100))
    expect.fail()
  })
  expect(text.match(/fires(?: \(2 timers\))?/g), text).toEqual(['fires (2 timers)'])
  const [, line] = /fires.*(\(\S+:\d+\))/.exec(text)!
  expect(/app calls api.*/.exec(text)![0]).toContain(line)
})
