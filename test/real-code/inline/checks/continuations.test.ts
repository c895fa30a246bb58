import assert from 'node:assert/strict'
import { setTimeout as delay } from 'node:timers/promises'
import { crash, ms, seconds } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { runOnce } from '../run-once.ts'

const declareEcho = (sim: Sim) => sim.node('echo', (node) => node.onMessage((value) => value))

describe('work that the body does not await', () => {
  it('runs to its end', { tags: 'slow' }, async () => {
    const [run] = await runOnce((sim) => [sim.sleep(ms(5)).then(() => delay(5))])
    expect(run!.endedAt).toBe(ms(10))
  })

  it.each<[string, (sim: Sim) => Promise<unknown>]>([
    ['a call', (sim) => sim.call('echo', 1)],
    ['a sleep', (sim) => sim.sleep(seconds(30))],
    ['a timer', () => delay(5)],
    ['several waits', (sim) => delay(5).then(() => sim.call('echo', 1))],
  ])('fails on a check after %s', { tags: 'slow' }, async (_, wait) => {
    const body = (sim: Sim) => {
      declareEcho(sim)
      return [99].map(async (value) => expect(await wait(sim)).toBe(value))
    }
    await expect(runOnce(body, { budget: 0 })).rejects.toThrow(/to be 99[\s\S]*Found with seed 1/)
  })

  it.for<[string, (sim: Sim) => unknown]>([
    [
      'a promise that an interval resolves',
      () => new Promise((resolve) => setInterval(resolve, 10)).then(() => expect(1).toBe(99)),
    ],
    [
      'a long loop',
      async (sim) => {
        for (let count = 0; count < 300; count++) {
          await sim.sleep(1)
          expect(count < 299 ? 99 : 1).toBe(99)
        }
      },
    ],
  ])('fails on a check in %s', { tags: 'slow' }, async ([, start]) => {
    await expect(runOnce((sim) => [start(sim)], { budget: 0 })).rejects.toThrow(/to be 99/)
  })

  it('does not include a deadline that was not cleared', { tags: 'slow' }, async () => {
    const [run] = await runOnce(() => [setTimeout(() => assert.ok(false, 'too slow'), 100)])
    expect(run.verdict).toBe('passed')
  })

  it('may be an endless loop, also one that injects faults', { tags: 'slow' }, async () => {
    await runOnce(
      (sim) => {
        declareEcho(sim)
        const repeat = async (step: () => unknown) => {
          for (;;) await sim.sleep(ms(10)).then(step)
        }
        repeat(() => {})
        repeat(() => sim.inject(crash('echo', { lasts: ms(1) })))
      },
      { healAt: ms(50) },
    )
  })

  it('does not include the loser of a race', async () => {
    const [run] = await runOnce((sim) =>
      Promise.race([delay(1), sim.sleep(seconds(5)).then(() => assert.fail())]),
    )
    expect(run!.endedAt).toBe(ms(1))
  })

  it('may be assert.rejects, which sees the true outcome', { tags: 'slow' }, async () => {
    const body = (sim: Sim) => [assert.rejects(sim.node('a', () => 0).run(() => delay(5)))]
    await expect(runOnce(body, { budget: 0 })).rejects.toThrow(/Missing expected/)
  })
})
