import assert from 'node:assert'
import { always, crash, defineNode, ms, uniform } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { summarizeTest } from '../../../failures/explain/inline-summary.ts'
import { runOnce } from '../run-once.ts'

const network = { latency: uniform(ms(1), ms(1)) }

type Watch = (sim: Sim, getBalance: () => number | undefined) => unknown

const watchBalance: Watch = (sim, getBalance) => sim.always(() => (getBalance() ?? 0) <= 1)

/** The second deposit is one too many. A ping arrives at the same instant. */
const depositTwice =
  (watch: Watch, method: 'send' | 'call' = 'send') =>
  async (sim: Sim) => {
    const bank = sim.node('bank', (node) => {
      const account = { balance: 0 }
      node.onMessage(() => account.balance++)
      return account
    })
    sim.node('bystander', (node) => node.onMessage(() => {}))
    watch(sim, () => bank.value?.balance)
    await sim.sleep(ms(10))
    await Promise.all([
      sim[method]('bank', { type: 'deposit' }),
      sim[method]('bank', { type: 'deposit' }),
      sim.send('bystander', { type: 'ping' }),
      sim.sleep(ms(10)),
    ])
  }

async function report(body: (sim: Sim) => unknown) {
  const message = await summarizeTest(body, { network })
  return { message, lastRow: message.match(/^\W*\d+\. +\d+ ms .*/gm)!.at(-1) }
}

describe('the report of a failed sim.always', () => {
  it.each(['send', 'call'] as const)(
    'ends at the %s that broke it',
    { tags: 'slow' },
    async (method) => {
      const { message, lastRow } = await report(depositTwice(watchBalance, method))
      expect(message).toMatch(/The check of sim.always at conditions.test.ts:\d+ fails after 11 ms/)
      expect(lastRow).toMatch(/balance: 1 → 2.*then sim.always fails/)
      expect(message).not.toMatch(/throws|bystander gets|in bystander/)
    },
  )

  it('ends at the reply that broke it, after the steps of other nodes', async () => {
    const { lastRow } = await report(async (sim) => {
      let isAnswered = false
      sim.node('bank', (node) => node.onMessage(() => 'ok'))
      sim.node('bystander', (node) => node.onMessage(() => {}))
      sim.always(() => !isAnswered)
      await Promise.all([sim.call('bank', { type: 'get' }), sim.send('bystander', 'ping')])
      isAnswered = true
    })
    expect(lastRow).toMatch(/test gets bank's reply.*then sim.always fails/)
  })

  it('ends at the crash that broke it', async () => {
    const { lastRow } = await report(async (sim) => {
      const bank = sim.node('bank', () => 'up')
      await sim.sleep(ms(10))
      sim.always(() => bank.value === 'up')
      await sim.inject(crash('bank'))
    })
    expect(lastRow).toMatch(/bank crashes.*then sim.always fails/)
  })

  it('ends at a step without a visible effect', { tags: 'slow' }, async () => {
    const { message, lastRow } = await report(async (sim) => {
      const start = Date.now()
      sim.node('clock', () => setTimeout(() => {}, 700))
      sim.always(() => Date.now() === start)
      await sim.sleep(ms(900))
    })
    expect(lastRow).toMatch(/clock: setTimeout.*then sim.always fails/)
    expect(message).not.toContain('test waits')
  })
})

it('the report of an error in sim.until ends at the step before it', async () => {
  const { lastRow } = await report(
    depositTwice((sim, getBalance) => sim.until(() => assert.notEqual(getBalance(), 2))),
  )
  expect(lastRow).toMatch(/balance: 1 → 2.*then sim.until fails/)
})

it('a failed sim.always is an error of the test, at the node whose step broke it', async () => {
  const [run] = await runOnce(depositTwice(watchBalance), { network, fails: /returned false/ })
  expect(run!.violations).toMatchObject([
    {
      property: 'no-crash',
      node: 'bank',
      message:
        'a handler of test (test) threw InvariantError: the check of sim.always returned false',
    },
  ])
})

it('a property that fails in the same step as sim.always is the only violation', async () => {
  const timer = defineNode('timer', {
    initial: () => ({ hasFired: false }),
    boot: (_, ctx) => ctx.after(ms(1), 'fire'),
    timeout: {
      fire(state) {
        state.hasFired = true
      },
    },
  })
  const spec = timer()
  const holds = [always('never fires', timer, (all) => !all[0]!.hasFired)]
  const body = async (sim: Sim) => {
    const handle = sim.node('timer', spec)
    sim.always(() => !handle.value?.hasFired)
    await sim.sleep(ms(10))
  }
  const [run] = await runOnce(body, { holds, fails: /never fires/ })
  expect(run!.violations).toHaveLength(1)
})
