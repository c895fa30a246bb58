import { execFileSync } from 'node:child_process'
import { types } from 'node:util'
import { program } from 'lightcone/host'
import { checkConformance } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import {
  fetchPlainly,
  readPlainRequest,
} from '../../../../src/real-code/inline/sockets/plain-fetch.ts'
import { catchFailure } from '../run-once.ts'

const readJson = (response) => response.json()
const putInBody = (url, body) => [url, { method: 'PUT', body }]
/** One seed is executed three times, the last time without the real `fetch` if that is possible. */
const oneSeed = { seed: 1, swarm: { faults: ['contention'] } }
/** Only in the second seed does `performance.now()` reach `lateMs`. */
const twoSeeds = { seeds: 2, swarm: { faults: ['contention', 'long-partition'] } }
const lateMs = 3_000

/** Returns the hashes of the seeds, and whether the last response was a plain one. */
async function check(
  { style = 'whole', read = readJson, toPut = putInBody, runs = oneSeed },
  extra,
) {
  const isPlain: boolean[] = []
  const request = async (url, options) => {
    const response = await fetch(url, { ...options, ...extra })
    isPlain.push(types.isProxy(response))
    const value = await read(response)
    if (!response.ok) throw new Error(`${response.status} ${response.statusText} ${response.url}`)
    return value
  }
  const result = await checkConformance(
    'key-value',
    {
      program: () => program('./response-server.mjs', { env: { STYLE: style } }),
      put: (host, key, value) => request(...toPut(`http://${host}/${key}`, value)),
      get: (host, key) => request(`http://${host}/${key}`),
    },
    { corpus: false, budget: 0, diagnostics: 'off', ...runs },
  )
  return { hashes: result.map(({ hash }) => hash), endsPlainly: isPlain.at(-1) }
}

async function expectSameRuns(client, endsPlainly: boolean) {
  // The default, but no part of a plain request.
  const real = await check(client, { redirect: 'follow' })
  expect(real.endsPlainly).toBe(false)
  expect(await check(client)).toEqual({ hashes: real.hashes, endsPlainly })
}

describe("the key-value suite's client", { tags: 'slow' }, () => {
  it.each(['whole', 'closing', 'marked', 'chunked', 'broken'])(
    'gets the same runs without the real fetch if responses are %s',
    (style) => expectSameRuns({ style }, true),
  )

  it.each([
    [
      'headers',
      (url, body) => [
        url,
        { method: 'POST', body, headers: { Accept: 'a/b', 'Content-Type': 'c/d', 'X-Id': 'e f' } },
      ],
    ],
    [
      'a URL object and no body',
      (url, value) => [new URL(`${url}?value=${value}`), { method: 'PUT' }],
    ],
    [
      'a signal for writes only',
      (url, body) => [url, { method: 'PUT', body, signal: AbortSignal.timeout(900) }],
    ],
  ])('gets the same runs with %s', (_, toPut) => expectSameRuns({ toPut }, true))

  it.each(['307', '421', 'compressed', 'large'])(
    'uses the real fetch if responses are %s',
    (style) => expectSameRuns({ style }, false),
  )

  it.each([
    ['reads a header', (response) => response.headers.get('date') && response.json()],
    [
      'reads a body twice',
      (response) => response.json().finally(() => response.text().catch(() => {})),
    ],
  ])('uses the real fetch if the adapter %s', (_, read) => expectSameRuns({ read }, false))

  it('gets the same runs under faults', () => expectSameRuns({ runs: twoSeeds }, true))

  it('starts again with the real fetch if only a later run needs it', () => {
    const read = (response) => (performance.now() > lateMs ? response.clone() : response).json()
    return expectSameRuns({ read, runs: twoSeeds }, false)
  })

  it('uses the real fetch if the first run differs', () => {
    const read = async (response) => {
      if (types.isProxy(response)) await new Promise((resolve) => setTimeout(resolve, 1))
      return response.json()
    }
    return expectSameRuns({ read }, false)
  })

  it('reports only failures that the real fetch has too', async () => {
    const runs = twoSeeds
    const readWrongly = (isAffected) => async (response) => {
      const value = await response.json()
      return isAffected(response) && performance.now() > lateMs ? 'wrong' : value
    }
    await expectSameRuns({ read: readWrongly(types.isProxy), runs }, false)
    const error = await catchFailure(check({ read: readWrongly(() => true), runs }))
    expect(error.message).toContain('returns "wrong"')
  })

  it('does not bypass a replacement of fetch', () => {
    const hooks = '--import=./config/register-source-hooks.mjs'
    const output = execFileSync(process.execPath, [
      hooks,
      'test/real-code/inline/sockets/replaced-fetch.mjs',
    ])
    expect(String(output)).toContain('has seen a plain response: true')
  })
})

it('a body reaches the pool after as many microtasks as with the real fetch', async () => {
  const countMicrotasks = (send: (pool) => void) =>
    new Promise((resolve) => {
      const dispatch = async ({ body }) => {
        let hasArrived = false
        // The pool begins to read a stream in the next microtask.
        queueMicrotask(() => body.next().then(() => (hasArrived = true)))
        let count = 0
        for (; !hasArrived && count < 100; count++) await null
        resolve(count)
      }
      send({ dispatch })
    })
  const [url, options] = putInBody('http://n1/', 'value')
  const request = readPlainRequest(url, options)!
  expect(await countMicrotasks((pool) => fetchPlainly(pool, request, Error))).toBe(
    await countMicrotasks((dispatcher) => fetch(url, { ...options, dispatcher })),
  )
})

it.each([
  ['https://n1/'],
  ['http://user:secret@n1/'],
  ['http://n1/#part'],
  ['http://n1/?'],
  ['http://localhost/'],
  ['http://127.0.0.1/'],
  ['no URL'],
  [new Request('http://n1/')],
  ['http://n1/', null],
  ['http://n1/', { method: 'HEAD' }],
  ['http://n1/', { body: 'a' }],
  ['http://n1/', { method: 'PUT', body: '' }],
  ['http://n1/', { method: 'PUT', body: Uint8Array.of(1) }],
  ['http://n1/', { headers: [['accept', 'a/b']] }],
  ['http://n1/', { headers: { range: 'bytes=0-1' } }],
  ['http://n1/', { headers: { 'x-id': 1 } }],
  ['http://n1/', { headers: { 'x-id': ' a' } }],
  ['http://n1/', { headers: { 'x-id': 'a', 'X-Id': 'b' } }],
])('fetch(%j, %j) is no plain request', (input, options = undefined) => {
  expect(readPlainRequest(input, options)).toBeNull()
})
