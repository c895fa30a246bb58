// A test in which no call succeeds passes if it asserts that very failure, and is otherwise undecided.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import http2 from 'node:http2'
import { ms, races } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { catchFailure, runOnce } from '../run-once.ts'

type Check = (sim: Sim) => Promise<unknown>

const key = 'not-exercised:successful-call'

const get = (path: string | number, port = 80) =>
  fetch(`http://api:${port}/${path}`, { signal: AbortSignal.timeout(5_000) })
const getError = (pending: Promise<unknown>) => pending.catch((error) => error)
const createStore = (sim: Sim) =>
  sim.fake('store', {
    get: async () => Promise.reject(Object.assign(new Error('no such key'), { code: 'MISSING' })),
  })

const run = (check: Check) =>
  simulated(
    {
      seeds: 1,
      corpus: false,
      faults: [races({ lastFor: [ms(1), ms(2)] })],
      diagnostics: { [key]: 'error' },
    },
    (sim) => {
      sim.node('api', () =>
        createServer(({ url }, response) => {
          if (url !== '/silent') response.writeHead(Number(url!.slice(1))).end()
        }).listen(80),
      )
      return check(sim)
    },
  )

it.for<[string, Check]>([
  ['toBe', async () => expect((await get(404)).status).toBe(404)],
  ['a refusal', async () => expect((await get(410)).status).toEqual(410)],
  ['toMatchObject', async () => expect(await get(503)).toMatchObject({ status: 503 })],
  ['toHaveProperty', async () => expect(await get(503)).toHaveProperty('status', 503)],
  ['resolves', () => expect(get(404)).resolves.toEqual(expect.objectContaining({ status: 404 }))],
  ['assert.equal', async () => assert.equal((await get(404)).status, 404)],
  [
    'HTTP/2',
    async (sim) => {
      sim.node('h2', () =>
        http2.createServer((_, response) => response.writeHead(404).end()).listen(80),
      )
      const [headers] = await once(http2.connect('http://h2').request(), 'response')
      expect(headers[':status']).toBe(404)
    },
  ],
  ['a timeout', () => expect(get('silent')).rejects.toMatchObject({ name: 'TimeoutError' })],
  ['an unspecified timeout', () => expect(get('silent')).rejects.toThrow()],
  ['a refused connection', () => expect(get(200, 81)).rejects.toThrow()],
  ['assert.rejects', () => assert.rejects(() => get(200, 81))],
  ['a caught error', async () => expect(await getError(get(200, 81))).toBeInstanceOf(TypeError)],
  ['the timeout of sim.call', (sim) => expect(sim.call('api', 1)).rejects.toThrow('did not reply')],
  ["a fake's rejection", (sim) => expect(createStore(sim).get()).rejects.toThrow('no such key')],
  [
    'its code',
    async (sim) => expect((await getError(createStore(sim).get())).code).toBe('MISSING'),
  ],
])('an asserted failure passes: %s', { tags: 'slow' }, ([, check]) => run(check))

it.for<[string, Check]>([
  ['a negated matcher', async () => expect((await get(404)).status).not.toBe(200)],
  ['assert.notEqual', async () => assert.notEqual((await get(404)).ok, 404)],
  ['a negation of the status', async () => expect((await get(404)).ok).not.toBe(404)],
  ['a bound', async () => expect((await get(503)).status).toBeLessThanOrEqual(503)],
  ['any response', async () => expect(await get(404)).toBeDefined()],
  ['another status', async () => expect([await get(500), 404][1]).toBe(404)],
  ['another field', async () => expect({ sum: (await get(500)).status }).toEqual({ sum: 500 })],
  [
    'another error',
    async (sim) => {
      await getError(createStore(sim).get())
      await expect(Promise.reject(new Error('other'))).rejects.toThrow()
    },
  ],
  [
    'the timeout of sim.until',
    async (sim) => {
      await getError(get('silent'))
      await expect(sim.until(() => false, 1)).rejects.toThrow()
    },
  ],
])('a failure stays undecided after %s', { tags: 'slow' }, ([, check]) =>
  expect(run(check)).rejects.toThrow(key),
)

it('an assertion calls no getter of its expected value', { tags: 'slow' }, () =>
  run(async () => {
    const order = {
      get status() {
        throw new Error('not placed yet')
      },
    }
    await get(200)
    expect(order).toBe(order)
    assert.equal(order, order)
  }),
)

it("the stack trace of a failed assert.equal begins at the test's line", async () => {
  let stack = ''
  const body = () => {
    try {
      assert.equal(1, 2)
    } catch (error) {
      stack = Object(error).stack
    }
  }
  await catchFailure(runOnce(body))
  expect(/\n +at .*/.exec(stack)![0]).toContain('asserted-failures.test.ts')
})
