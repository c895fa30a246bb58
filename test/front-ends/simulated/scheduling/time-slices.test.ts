import { AsyncLocalStorage } from 'node:async_hooks'
import { type Sim, simulated } from 'lightcone/inline'
import { expect, it, onTestFinished } from 'vitest'
import { runInSlices } from '../../../../src/front-ends/simulated/scheduling/time-slices.ts'

/** Blocks for longer than the first slice lasts. */
const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 12)

function onEachTurn(callback: () => unknown) {
  // An inline test would stop an interval.
  const timer = setTimeout(() => {
    timer.refresh()
    callback()
  }, 1)
  onTestFinished(() => clearTimeout(timer))
}

it('real timers fire between runs, and do not change them', { tags: 'slow' }, async () => {
  let runCount = 0
  const seen: number[] = []
  onEachTurn(() => seen.push(runCount))
  const body = async (sim: Sim) => {
    block()
    runCount++
    await sim.sleep(Math.floor(Math.random() * 1_000))
  }
  const runs = await simulated({ seeds: 3, corpus: false }, body)
  expect(seen.some((count) => count > 0 && count < runCount)).toBe(true)
  for (const { plan, hash } of runs) expect((await simulated({ plan }, body))[0].hash).toBe(hash)
})

it('concurrent calls run one after another, each in the context of its caller', async () => {
  const storage = new AsyncLocalStorage()
  onTestFinished(() => storage.disable())
  let order = ''
  const start = () =>
    simulated({ seeds: 2, corpus: false }, () => {
      block()
      order += storage.getStore()
    })
  await Promise.all([storage.run('a', start), storage.run('b', start)])
  expect(order).toMatch(/^a+b+$/)
})

it('no timer fires near a deadline, not even between two calls', async () => {
  let turns = 0
  onEachTurn(() => turns++)
  function* readTurns() {
    const before = turns
    block()
    yield
    return [before, turns]
  }
  const late = { deadline: 0, getStatus: () => 'running' as const }
  const seen = await Promise.all([runInSlices(readTurns(), []), runInSlices(readTurns(), [late])])
  expect(new Set(seen.flat()).size).toBe(1)
})

it('the runs stop once their test is cancelled, and no concurrent test may be the caller', async () => {
  let runCount = 0
  function* runForEver() {
    for (;;) {
      block()
      runCount++
      yield
    }
  }
  const cancelled = { deadline: Infinity, getStatus: () => 'cancelled' }
  const other = { deadline: Infinity, getStatus: () => (runCount < 2 ? 'running' : 'ended') }
  await expect(runInSlices(runForEver(), [cancelled, other])).rejects.toThrow('cancelled')
  expect(runCount).toBeGreaterThanOrEqual(2)
})
