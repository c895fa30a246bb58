import { createServer, get, type RequestListener } from 'node:http'
import { brotliCompressSync, deflateSync, gzipSync } from 'node:zlib'
import { expect, it } from 'vitest'
import { ms, races, serviceFaults } from '../../../../src/engine.ts'
import { type Sim, type SimulatedOptions, simulated } from '../../../../src/entries/inline.ts'
import { inlineProgram } from '../../../programs/inline-programs.ts'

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

it('the events of a stream share a row, except the last', { tags: 'slow' }, async () => {
  const text = await report(async (sim) => {
    serve(sim, async (_, response) => {
      response.writeHead(200, { 'content-type': 'text/event-stream' })
      for (const word of 'first then some other words come last'.split(' ')) {
        response.write(`data: {"text":"${word}"}\n\n`)
        await new Promise((resolve) => setTimeout(resolve, 50))
      }
      response.end()
    })
    for (const path of ['one', 'two']) {
      await (await fetch(`http://api/${path}`)).text()
      await sim.sleep(ms(10))
    }
    expect.fail()
  })
  expect(text).toMatch(/(?:first.*5 more like it.*last.*){2}/s)
  expect(text).not.toMatch(/"other"|\\r\\n/)
})

it.each([
  ['gzip', gzipSync],
  ['deflate', deflateSync],
  ['br', brotliCompressSync],
])('a reply in %s is decoded', async (encoding, compress) => {
  const body = compress('{"left":10}')
  const text = await report(async (sim) => {
    serve(sim, (_, response) => response.writeHead(200, { 'content-encoding': encoding }).end(body))
    await (await fetch('http://api/')).json()
    expect.fail()
  })
  expect(text).toContain('200 OK {"left":10}')
})

it('calls that differ only in their ids share a row', { tags: 'slow' }, async () => {
  const text = await report(async (sim) => {
    serve(sim, (_, response) => response.end())
    for (let count = 0; count < 30; count++) await fetch(`http://api/${crypto.randomUUID()}`)
    expect.fail()
  })
  expect(text.match(/calls api/g)!.length).toBeLessThan(6)
})

/** Reads 30 accounts after a request that a fault makes the test repeat, with the given effect. */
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
      for (let account = 100; account < 130; account++)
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
  expect(listAccounts(text)).toEqual([100, ...affected, 129])
})

it('if most calls differ from the run without faults, they are folded apart from the others', {
  tags: 'slow',
}, async () => {
  const text = await reportBalances((account) => account >= 110)
  expect(listAccounts(text)).toEqual([100, 109, 110, 129])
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
  expect(text).toContain('app: notes "stderr: Error: no stock", …')
})

it('calls that return a few different values share a row for each', { tags: 'slow' }, async () => {
  const text = await report(async (sim) => {
    let reads = 0
    serve(sim, (_, response) => response.end(`${10 - Math.floor(reads++ / 10)}`))
    for (let count = 0; count < 30; count++) await (await fetch('http://api/stock')).text()
    expect.fail()
  })
  expect(text).toMatch(/'10' \(10 times.*'9' \(10 times.*'8' \(10 times/s)
})

it('calls that overlap a delayed call are not folded', { tags: 'slow' }, async () => {
  const text = await report(
    async (sim) => {
      sim.node('db', (node) => node.onMessage(() => 'ok'))
      let key = 100
      const overtaken = sim.call('db', { type: 'LOAD' }).then(() => key)
      for (; key < 130; key++) {
        await sim.call('db', { type: 'GET', key })
        await sim.sleep(ms(50))
      }
      if ((await overtaken) >= 105) expect.fail()
    },
    { faults: [races()] },
  )
  expect(text).toMatch(/key: 101.*key: 102.*key: 103.*key: 104.*more like it/s)
})
