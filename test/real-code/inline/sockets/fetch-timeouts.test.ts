import http from 'node:http'
import { Readable } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { isolate, minutes, seconds } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { timeoutProbes } from '../../programs/http/timeout-probes.mjs'
import { catchFailure, runOnce } from '../run-once.ts'
import { expectSameAsNode } from '../same-as-node.ts'

const options = { until: minutes(60) }

const serve = (sim: Sim, listener: http.RequestListener) =>
  sim.node('server', () => http.createServer({ requestTimeout: 0 }, listener).listen(80))

/** Returns the body or the code of the error's cause, and the whole seconds until then. */
async function measure(init?: RequestInit): Promise<[string, number]> {
  const start = Date.now()
  const outcome = await fetch('http://server', init)
    .then((response) => response.text())
    .catch((error) => error.cause.code)
  return [outcome, Math.floor((Date.now() - start) / 1_000)]
}

describe('fetch', { tags: 'slow' }, () => {
  it('applies given timeouts as Node.js does', async () => {
    await expectSameAsNode(timeoutProbes, 'test/real-code/programs/http/print-timeouts.mjs')
  })

  it('waits 10 s for a connection', () =>
    runOnce(
      async (sim) => {
        serve(sim, (_, response) => response.end())
        sim.inject(isolate('server'))
        await delay(10)
        expect(await measure()).toEqual(['UND_ERR_CONNECT_TIMEOUT', 10])
      },
      { ...options, network: { connections: { timeout: minutes(2) } } },
    ))

  it.each([
    [
      'headers',
      (response) => setTimeout(() => response.end(), 301_000),
      'UND_ERR_HEADERS_TIMEOUT',
      300,
    ],
    [
      'a body',
      (response) => setTimeout(() => response.write('a'), 20_000),
      'UND_ERR_BODY_TIMEOUT',
      320,
    ],
    ['a late response', (response) => setTimeout(() => response.end('late'), 299_000), 'late', 299],
  ] as [string, (response: http.ServerResponse) => void, string, number][])(
    'waits up to 300 s for %s',
    (_, respond, ...expected) =>
      runOnce(async (sim) => {
        serve(sim, (_, response) => respond(response))
        expect(await measure()).toEqual(expected)
      }, options),
  )

  it('waits for an upload that advances', () =>
    runOnce(async (sim) => {
      serve(sim, (request, response) => request.resume().on('end', () => response.end('stored')))
      const parts = async function* () {
        for (const part of 'abc') yield await delay(200_000, Buffer.from(part))
      }
      const body = Readable.toWeb(Readable.from(parts()))
      const init = { method: 'PUT', body, duplex: 'half' } as RequestInit
      expect(await measure(init)).toEqual(['stored', 600])
    }, options))

  it('has a timeout for each request, and none after its response', () =>
    runOnce(async (sim) => {
      serve(sim, ({ method }, response) => method === 'POST' && response.end('quick'))
      const first = measure()
      await sim.sleep(seconds(100))
      const outcomes = await Promise.all([first, measure(), measure({ method: 'POST' })])
      const timedOut = ['UND_ERR_HEADERS_TIMEOUT', 300]
      expect(outcomes).toEqual([timedOut, timedOut, ['quick', 0]])
    }, options))

  it('says in a report that it gave up', async () => {
    const test = runOnce(async (sim) => {
      serve(sim, () => {})
      await fetch('http://server')
    }, options)
    expect((await catchFailure(test)).message).toMatch(/fetch gives up .* for the headers/)
  })
})
