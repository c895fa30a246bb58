import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { chaos, seconds } from 'lightcone'
import { program } from 'lightcone/host'
import { type Sim, simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { builtPackage } from '../../../front-ends/cli/built-package.ts'
import { writeTempFile } from '../../programs/inline-programs.ts'
import { runOnce } from '../run-once.ts'

const declareServer = (sim: Sim, name = 'server') =>
  sim.node(name, () =>
    http.createServer((request, response) => response.end(request.url)).listen(80),
  )

const fetchText = async (url: string) =>
  (await fetch(url, { signal: AbortSignal.timeout(500) })).text()

const getText = async (request: http.ClientRequest) => text((await once(request, 'response'))[0])

it("fetch reaches Node's own HTTP server, whose Date header is virtual", { tags: 'slow' }, () =>
  runOnce(async (sim) => {
    declareServer(sim)
    const response = await fetch('http://server/a')
    expect(await response.text()).toBe('/a')
    expect(response.headers.get('date')).toBe('Wed, 01 Jan 2025 00:00:00 GMT')
  }),
)

describe('HTTP', { tags: 'slow' }, () => {
  it('to an https URL reaches port 443, or else port 80', () =>
    runOnce(async (sim) => {
      declareServer(sim, 'api.example.invalid')
      sim.node('secure', () => https.createServer((_, response) => response.end('443')).listen(443))
      expect(await fetchText('https://api.example.invalid/a')).toBe('/a')
      expect(await getText(https.get('https://secure'))).toBe('443')
    }))

  it('shares no pooled connection between nodes, incarnations or runs', async () => {
    await simulated(
      { seeds: 5, faults: [chaos()], healAt: seconds(1), corpus: false },
      async (sim) => {
        declareServer(sim)
        const client = sim.node('client', () => 0)
        const request = async () =>
          (await fetchText('http://server/a')) + (await getText(http.get('http://server/b')))
        for (let round = 0; round < 4; round++) {
          expect(await client.run(request).catch(() => '/a/b')).toBe('/a/b')
          await delay(250)
        }
        await delay(10_000)
        expect([await request(), await client.run(request)]).toEqual(['/a/b', '/a/b'])
      },
    )
    expect(Object.keys(http.globalAgent.freeSockets)).toEqual([])
  })

  it('fails the test on an error in a request handler, and names the request', async () => {
    const test = runOnce(async (sim) => {
      sim.node('server', () => http.createServer(() => expect(1).toBe(2)).listen(80))
      await fetchText('http://server/a')
    })
    await expect(test).rejects.toThrow(/expected 1 to be 2[\s\S]*GET \/a/)
  })
})

it('programs declared in the body serve the test and call its fakes', async () => {
  const file = writeTempFile(`
    const https = require('https')
    https.createServer({}, async (request, response) => {
      const first = await (await fetch('https://server/' + process.env.NAME)).text()
      https.get('https://server/b', (second) => second.on('data', (data) => response.end(first + data)))
    }).listen(443)`)
  await runOnce(async (sim) => {
    declareServer(sim)
    for (const name of ['a1', 'a2']) sim.node(name, program(file, { env: () => ({ NAME: name }) }))
    expect([await fetchText('https://a1'), await fetchText('https://a2')]).toEqual([
      '/a1/b',
      '/a2/b',
    ])
  })
})

it("the callback of the body's request runs although the body has returned", async () => {
  let text = ''
  await runOnce((sim) => {
    text = ''
    declareServer(sim)
    http.get('http://server/a', (response) => response.on('data', (data) => (text += data)))
  })
  expect(text).toBe('/a')
})

it("a process's first fetch works after a program has used Headers", { tags: 'slow' }, () => {
  const entries = `${pathToFileURL(builtPackage())}/dist/entries`
  const server = writeTempFile(`
    new Headers()
    require('http').createServer((_, response) => response.end()).listen(80)`)
  const script = `
    import { program } from '${entries}/host.js'
    import { simulated } from '${entries}/inline.js'
    await simulated({ seeds: 2, corpus: false }, async (sim) => {
      sim.node('api', program(${JSON.stringify(server)}))
      await sim.sleep(${seconds(1)})
      await fetch('http://api/')
    })`
  const { status, stderr } = spawnSync(process.execPath, [writeTempFile(script, 'test.mjs')])
  expect(status, String(stderr)).toBe(0)
})
