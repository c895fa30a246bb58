// Answers that only the earliest runs get must not hide a failure, or cause a saved one.

import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Sim, simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { simulateVariants } from '../../../../src/front-ends/simulated/simulated.ts'
import { createCorpus } from '../../../front-ends/testing/temporary-corpus.ts'
import { catchFailure, runOnce } from '../run-once.ts'

type Send = () => Promise<number>
type Body = (sim: Sim, send: Send) => unknown

const createQueue =
  (...answers: number[]): Send =>
  async () =>
    answers.shift() ?? 204

async function countAttempts(send: Send): Promise<number> {
  let attempts = 1
  for (; (await send()) === 429; attempts++) await sleep(1_000)
  return attempts
}

async function expectRefusal(send: Send, body: Body, cause: RegExp): Promise<void> {
  const { corpus, readPlans } = createCorpus()
  const error = await catchFailure(
    simulated({ seeds: 2, corpus, save: true, budget: 0 }, (sim) => body(sim, send)),
  )
  expect([error.name, error.message]).toEqual(['UsageError', expect.stringMatching(cause)])
  expect(readPlans()).toEqual([])
}

const checkAtOnce: Body = async (_, send) => expect(await send()).toBe(204)

it.for<[string, Body, RegExp]>([
  ['a failed check', checkAtOnce, /only the first fails: expected 429 to be 204/],
  [
    'a caught check',
    async (_, send) => {
      const status = await send()
      await Promise.try(() => assert.equal(status, 204)).catch(() => {})
    },
    /only the first fails/,
  ],
  [
    'a failed check before the test starts again',
    async (sim, send) => {
      const db = sim.fake('db', { put: () => Promise.resolve() })
      await checkAtOnce(sim, send)
      await sim.sleep(1)
      await db.put()
    },
    /only the first fails/,
  ],
  [
    'a caught check of a run that is abandoned',
    async (sim, send) => {
      const db = sim.fake('db', { put: () => Promise.resolve() })
      await sim.sleep(1)
      await Promise.try(checkAtOnce, sim, send).catch(() => {})
      await db.put()
    },
    /only the first fails/,
  ],
  [
    'correct code',
    async (_, send) => expect(await countAttempts(send)).toBe(2),
    /only the second fails: expected 1 to be 2/,
  ],
  [
    'correct code with a later check',
    async (sim, send) => {
      const attempts = await countAttempts(send)
      await sim.sleep(1)
      expect(attempts).toBe(2)
    },
    /different timers/,
  ],
])('a queue of answers is refused, and nothing is saved: %s', ([, body, cause]) =>
  expectRefusal(createQueue(429), body, cause),
)

it('an ordinary failure after a wait is reported', () => {
  const test = runOnce(async (sim) => {
    await sim.sleep(1)
    expect(1).toBe(2)
  })
  return expect(test).rejects.toHaveProperty('name', 'AssertionError')
})

it('an ordinary failure after the test has started again is reported', () => {
  const test = runOnce(async (sim) => {
    const db = sim.fake('db', { get: () => Promise.resolve(1) })
    await sim.sleep(1)
    expect(await db.get()).toBe(2)
  })
  return expect(test).rejects.toHaveProperty('name', 'AssertionError')
})

it('a failed check is not lost in a first full run whose result is discarded', async () => {
  const send = createQueue(429)
  const body = async (sim: Sim) => {
    await sim.sleep(1)
    await checkAtOnce(sim, send)
  }
  const test = simulateVariants({ seeds: 2, corpus: false }, body, undefined, {
    preflightSeed: 'a',
  })
  await expect(test).rejects.toThrow('only the first fails')
})

it("a failure that only the discovery's seed has does not fail another seed", async () => {
  let firstDraw: number | undefined
  const body = () => {
    const draw = Math.random()
    firstDraw ??= draw
    expect(draw).not.toBe(firstDraw)
  }
  await runOnce(body, { seed: 2 })
})
