import { ms, serviceFaults } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { describe, expect, it, vi } from 'vitest'
import { catchFailure, listWarnings, runOnce } from '../run-once.ts'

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
      simulated(options, async (sim) => {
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
