import { setTimeout as delay } from 'node:timers/promises'
import { ms, serviceFaults } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { describe, expect, it, vi } from 'vitest'
import { version } from 'vitest/package.json'
import { catchFailure, listWarnings, runOnce } from '../../../real-code/inline/run-once.ts'

type Poll = (read: () => number, options: { timeout: number; interval: number }) => Promise<unknown>

describe.each<[string, Poll, RegExp]>([
  ['expect.poll', (read, options) => expect.poll(read, options).not.toBe(0), /not to be/],
  ['vi.waitFor', (read, options) => vi.waitFor(() => expect(read()).toBe(1), options), /to be 1/],
  [
    'an async vi.waitFor',
    (read, options) => vi.waitFor(async () => expect(read()).toBe(1), options),
    /to be 1/,
  ],
  ['vi.waitUntil', (read, options) => vi.waitUntil(read, options), /Timed out/],
])('%s', (_, poll, message) => {
  it('retries on virtual time, without a warning', async () => {
    const body = async () => {
      const start = Date.now()
      await poll(() => Number(Date.now() - start > 25_000), { timeout: 50_000, interval: 10_000 })
      expect(Date.now() - start).toBe(30_000)
    }
    expect(await listWarnings(body)).toEqual([])
  })

  it('times out with the same error as outside a run', async () => {
    const timeOut = () =>
      expect(poll(() => 0, { timeout: 20, interval: 10 })).rejects.toThrow(message)
    await timeOut()
    await runOnce(timeOut)
  })

  it('has its failure in a systematic run shrunk and located', { tags: 'slow' }, async () => {
    const options = { seeds: 2, corpus: false, faults: [serviceFaults({ kinds: ['drop'] })] }
    const failure = await catchFailure(
      simulated({ ...options, full: true }, async (sim) => {
        let count = 0
        sim.node('store', (node) => node.onMessage(() => ++count))
        await sim.call('store', { type: 'add' }, ms(100)).catch(() => {})
        await poll(() => count, { timeout: 20, interval: 10 })
      }),
    )
    expect(failure.message).toContain('A systematic run with 1 fault fails.')
    expect(failure.message).toMatch(/every message takes \d+ ms/)
    expect(failure.message).toMatch(/^✗ .*polling\.test\.ts:\d+/m)
  })
})

const fail = () => Promise.reject(new Error('down'))

describe.each<[string, (body: () => unknown) => unknown]>([
  ['a run', runOnce],
  ...(version.startsWith('4.') ? [] : [['vitest itself', (body) => body()] as never]),
])('in %s', (_, run) => {
  const options = { timeout: 100, interval: 10 }

  it("a poll's timeout ends an attempt, and aborts its signal", () =>
    run(async () => {
      const signals: AbortSignal[] = []
      const read = ({ signal }) => signals.push(signal) && delay(600, 'ready', { signal })
      await expect(expect.poll(read, options).toBe('ready')).rejects.toThrow(
        "expect.poll() function didn't resolve in time.",
      )
      expect(signals.map(({ aborted }) => aborted)).toEqual([true])
    }))

  it('a poll whose attempt hangs reports the error of the one before', () =>
    run(async () => {
      let count = 0
      const read = () => (count++ === 0 ? 0 : new Promise(() => {}))
      await expect(expect.poll(read, options).toBe(1)).rejects.toThrow('expected +0 to be 1')
    }))

  it("a poll's timeout ends the wait between attempts", () =>
    run(async () => {
      let count = 0
      const poll = expect.poll(() => count++, { timeout: 20, interval: 5_000 }).toBe(1)
      await expect(poll).rejects.toThrow('expected +0 to be 1')
    }))

  it('the signal of a poll that has passed is never aborted', () =>
    run(async () => {
      const signals: AbortSignal[] = []
      await expect.poll(async ({ signal }) => signals.push(signal), options).toBe(1)
      await delay(120)
      expect(signals[0]!.aborted).toBe(false)
    }))

  it('the option message begins the error', () =>
    run(async () => {
      const named = { timeout: 20, message: 'db' }
      await expect(expect.poll(fail, named).toBe(1)).rejects.toThrow(/^db: down/)
      await expect(expect.poll(() => 0, named).toBe(1)).rejects.toThrow(/^db: expected/)
      await expect(vi.waitFor(fail, named)).rejects.toThrow(/^db: down/)
      await expect(vi.waitUntil(fail, named)).rejects.toThrow(/^db: down/)
    }))
})

it.each([
  ['between attempts', () => 0],
  ['in an attempt', () => delay(600)],
])('a poll fails exactly at its timeout %s', (_, read) =>
  runOnce(async () => {
    const start = Date.now()
    await expect(expect.poll(read, { timeout: 120 }).toBe(1)).rejects.toThrow()
    expect(Date.now() - start).toBe(120)
  }),
)

it('a poll that ends an attempt is located', { tags: 'slow' }, async () => {
  const failure = await catchFailure(
    runOnce(async () => {
      await expect.poll(() => delay(600, 1), { timeout: 100 }).toBe(1)
    }),
  )
  expect(failure.message).toMatch(/^✗ .*polling\.test\.ts:\d+/m)
})

it('a catch does not hide the failure of a poll', { tags: 'slow' }, async () => {
  const body = () =>
    expect
      .poll(() => 0, { timeout: 20 })
      .toBe(1)
      .catch(() => {})
  await expect(runOnce(body, { budget: 0 })).rejects.toThrow('hid its error')
})

it('keepGoing tells equal errors of two polls apart', { tags: 'slow' }, async () => {
  const options = { timeout: 20, interval: 10 }
  const failure = await catchFailure(
    simulated({ seeds: 8, corpus: false, keepGoing: true }, async () => {
      if (Math.random() < 0.5) await expect.poll(() => 0, options).toBe(1)
      else await expect.poll(() => 0, options).toBe(1)
    }),
  )
  expect(failure.message).toMatch(/^2 distinct failures/)
})

it("an unawaited poll of the context's expect fails the test", { tags: 'slow' }, async ({
  expect,
}) => {
  const body = () => [expect.poll(() => 1, { timeout: 100 }).toBe(2)]
  await expect(runOnce(body, { budget: 0 })).rejects.toThrow(/expected 1 to be 2/)
})

it('keepGoing does not merge a poll that fails differently when it is repeated', {
  tags: 'slow',
}, async () => {
  const seenDraws = new Set()
  const failure = await catchFailure(
    simulated({ seeds: 2, corpus: false, keepGoing: true }, async () => {
      const draw = Math.random()
      const isNewSeed = seenDraws.size === 1 && !seenDraws.has(draw)
      seenDraws.add(draw)
      await expect.poll(() => 0, { timeout: 20, interval: 10 }).toBe(isNewSeed ? null : 1)
    }),
  )
  expect(failure.message).toMatch(/^2 distinct failures/)
})
