// A failure that a run has seen fails the test, and is shrunk and saved like any other.

import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { createServer } from 'node:http'
import { ms, seconds, serviceFaults } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { runJob } from '../../../real-code/inline/checks/other-code.ts'
import { catchFailure } from '../../../real-code/inline/run-once.ts'
import { emptyFolder, inlineProgram } from '../../../real-code/programs/inline-programs.ts'

const post = (url: string) =>
  fetch(url, { method: 'POST', signal: AbortSignal.timeout(2_000) }).catch(() => null)

type Body = (sim: Sim) => Promise<unknown>

/** Sends a request again if its reply is lost. */
async function postUntilDone(sim: Sim): Promise<void> {
  for (let attempt = 0; attempt < 3 && !(await post('http://stock/take'))?.ok; attempt++)
    await sim.sleep(seconds(2))
  await sim.endFaults()
}

const createStock = (prelude: string, check: string, options = {}) =>
  inlineProgram(
    `const assert = require('assert'); let stock = 1; ${prelude}
    http.createServer((_, response) => { stock--; ${check}; response.end() }).listen(80)`,
    options,
  )

const takeFrom = (stock: ReturnType<typeof createStock>) => (sim: Sim) => {
  sim.node('stock', stock)
  return postUntilDone(sim)
}

const failingAssert = "assert.ok(stock >= 0, 'the stock is negative')"
const failingThrow = "if (stock < 0) throw new Error('the stock is negative')"
const listen = (event: string) => `process.on('${event}', log);`
const supervised = { restartAfter: seconds(1) }
const faults = [serviceFaults({ kinds: ['drop'] })]

/** Each body fails only if a reply is lost. The second is its control, which passes. */
const cases: Record<string, (isFaulty: boolean) => Body> = {
  "a stub's check that its framework catches": (isFaulty) => (sim) => {
    let stock = isFaulty ? 1 : 3
    const take = () => assert.ok(--stock >= 0, 'the stock is negative')
    sim.node('stock', () =>
      createServer((_, response) => runJob(take).then(() => response.end())).listen(80),
    )
    return postUntilDone(sim)
  },
  'a list of problems': (isFaulty) => (sim) => {
    let stock = isFaulty ? 1 : 3
    sim.node('stock', () => createServer((_, response) => response.end(`${--stock}`)).listen(80))
    sim.always(() => (stock < 0 ? ['the stock is negative'] : []))
    return postUntilDone(sim)
  },
  'an error of leftover work': (isFaulty) => async (sim) => {
    let stock = isFaulty ? 1 : 3
    sim.node('stock', () => createServer((_, response) => response.end(`${--stock}`)).listen(80))
    await postUntilDone(sim)
    sim.sleep(ms(5)).then(() => stock < 0 && Promise.reject(new TypeError('the stock is negative')))
  },
  "a supervised program's assert": (isFaulty) =>
    takeFrom(createStock('', isFaulty ? failingAssert : failingThrow, supervised)),
  "a program's assert under a listener": (isFaulty) =>
    takeFrom(createStock(listen('uncaughtException'), isFaulty ? failingAssert : failingThrow)),
  "a program's async assert under a listener": (isFaulty) =>
    takeFrom(
      createStock(
        listen('unhandledRejection'),
        `Promise.resolve().then(() => { ${isFaulty ? failingAssert : failingThrow} })`,
      ),
    ),
}

describe.for(Object.entries(cases))('%s', { tags: 'slow' }, ([, createBody]) => {
  it('fails the test, and is saved', async () => {
    const corpus = emptyFolder()
    const options = { seeds: 2, faults, corpus, budget: 20 }
    const failure = await catchFailure(simulated(options, createBody(true)))
    expect(failure.message).toContain('the stock is negative')
    expect(failure).toHaveProperty('plan.faults.length', 1)
    expect(readdirSync(corpus, { recursive: true }).join()).toContain('.json')
  })

  it('has a control that passes', () =>
    simulated({ seeds: 2, faults, corpus: false }, createBody(false)))
})
