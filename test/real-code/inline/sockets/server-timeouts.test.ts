import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import { setTimeout as delay } from 'node:timers/promises'
import { minutes } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { serverTimeoutProbes } from '../../programs/http/server-timeout-probes.mjs'
import { catchFailure, runOnce } from '../run-once.ts'
import { expectSameAsNode } from '../same-as-node.ts'

const options = { until: minutes(60) }

const listener: http.RequestListener = (request, response) =>
  request.resume().on('end', () => response.end())

/** Returns the status of an upload that stalls for so many ms, and the whole seconds until then. */
async function upload(stall: number, client: Pick<typeof http, 'request'> = http) {
  const start = Date.now()
  const request = client.request({ host: 'server', method: 'PUT', agent: false })
  request.write('a')
  setTimeout(() => request.end(), stall)
  const [response] = await once(request, 'response')
  return [response.resume().statusCode, Math.floor((Date.now() - start) / 1_000)]
}

describe("a server's timeouts for requests", { tags: 'slow' }, () => {
  it('apply as in Node.js', async () => {
    await expectSameAsNode(
      serverTimeoutProbes,
      'test/real-code/programs/http/server-timeouts.node.mjs',
    )
  })

  it.each([
    ['http', http, 80],
    ['https', https, 443],
  ])('end an upload by %s at the first check after 300 s', (_, module, port) =>
    runOnce(async (sim) => {
      sim.node('server', () => (module as typeof http).createServer(listener).listen(port))
      await delay(10_000)
      expect(await Promise.all([upload(319_000, module), upload(321_000, module)])).toEqual([
        [200, 319],
        [408, 320],
      ])
    }, options),
  )

  it('do not change a run until they expire', async () => {
    const hashRun = async (limit: number) => {
      const [run] = await runOnce(async (sim) => {
        const timeouts = { headersTimeout: limit, requestTimeout: limit }
        sim.node('server', () => http.createServer(timeouts, listener).listen(80))
        expect(await upload(1_000)).toEqual([200, 1])
        await delay(100_000)
      }, options)
      return [run!.hash, run!.events]
    }
    expect(await hashRun(2_000)).toEqual(await hashRun(0))
  })

  it('are named in a report', async () => {
    const test = runOnce(async (sim) => {
      sim.node('server', () => http.createServer(listener).listen(80))
      expect(await upload(400_000)).toContain(200)
    }, options)
    expect((await catchFailure(test)).message).toMatch(/server gives up .* for the body/)
  })
})
