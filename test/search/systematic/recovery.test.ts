import { createServer } from 'node:http'
import { ms, seconds, serviceFaults } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { catchFailure } from '../../real-code/inline/run-once.ts'

function run(options: Parameters<typeof serviceFaults>[0], body: (sim: Sim) => Promise<void>) {
  const faults = [serviceFaults(options)]
  return simulated(
    { faults, seeds: 1, until: seconds(900), corpus: false, budget: 0, full: true },
    body,
  )
}

/** Sends six requests to one path. Only the fifth changes anything, and only it is retried. */
const addOnce = (isIdempotent: boolean) => async (sim: Sim) => {
  let count = 0
  sim.node('table', () =>
    createServer((request, response) => {
      if (request.headers.step === '5') count = isIdempotent ? 1 : count + 1
      response.end()
    }).listen(80),
  )
  const send = (step: string) =>
    fetch('http://table', {
      method: 'POST',
      headers: { step },
      signal: AbortSignal.timeout(3000),
    }).then(
      ({ ok }) => ok,
      () => false,
    )
  for (const step of '123456')
    if (!(await send(step)) && step === '5') {
      await sim.sleep(seconds(80))
      await send(step)
    }
  await sim.endFaults()
  expect(count).toBeLessThan(2)
}

test.for(['error-reply', 'close', 'silence', 'half-open', 'delay', 'kill'] as const)(
  'a later write that is repeated after %s counts twice',
  { tags: 'slow' },
  async (kind) => {
    const { seed, plan } = await catchFailure(run({ kinds: [kind] }, addOnce(false)))
    expect(seed).toBe('systematic 1')
    expect(plan.faults.at(-1)!.fault).toMatchObject({ name: 'POST /', nth: 5 })
    await run({ kinds: [kind] }, addOnce(true))
  },
)

/** A client that retries, but whose recovery works only once unless it is fixed. */
const recover = (types: readonly string[], isFixed: boolean) => async (sim: Sim) => {
  sim.node('store', (node) => node.onMessage(() => true))
  let recoveries = 0
  for (const type of types) {
    await sim.sleep(seconds(2))
    const send = () => sim.call('store', { type }, ms(100)).catch(() => false)
    if (await send()) continue
    do await sim.sleep(seconds(1))
    while (!(await send()))
    if (!isFixed) recoveries++
  }
  await sim.endFaults()
  expect(recoveries).toBeLessThan(2)
}

test.for([
  { options: { kinds: ['drop'] }, types: ['put', 'put', 'put'] },
  { options: { kinds: ['kill'] }, types: ['open', 'close'] },
  { options: { kinds: ['pause'] }, types: ['put', 'put'] },
  { options: { kinds: ['partition'] }, types: Array(5).fill('put') },
  { options: { kinds: ['kill'], lastFor: [seconds(1), seconds(5)] }, types: Array(6).fill('put') },
] as const)(
  'a second outage follows the recovery, with $options',
  { tags: 'slow' },
  async ({ options, types }) => {
    const { message } = await catchFailure(run(options, recover(types, false)))
    expect(message).toContain('A systematic run with 2 faults fails.')
    await run(options, recover(types, true))
  },
)

test('a later message is lost, and then the first new one after the backlog', {
  tags: 'slow',
}, async () => {
  const feed = async (sim: Sim) => {
    const received = new Set<number>()
    sim.node('reader', (node) => node.onMessage<{ item: number }>(({ item }) => received.add(item)))
    const lost: number[] = []
    for (let item = 1; item <= 4; item++) {
      sim.send('reader', { type: 'item', item })
      await sim.sleep(seconds(1))
      if (received.has(item)) continue
      lost.push(item)
      for (let old = 1; old <= item; old++) sim.send('reader', { type: 'item', item: old })
      await sim.sleep(seconds(1))
    }
    await sim.endFaults()
    expect(lost).not.toEqual([2, 3])
  }
  expect((await catchFailure(run({ kinds: ['drop'] }, feed))).seed).toBe('systematic 1')
})

/** Makes six charges. Only a failure of the given one is undone, and a failed undo is reported. */
const undoCharge = (position: number, mayReport: boolean) => async (sim: Sim) => {
  const bank = sim.fake('bank', { async charge() {}, async refund() {}, async report() {} })
  const report = () => {
    expect(mayReport).toBe(true)
    return bank.report().catch(() => {})
  }
  for (let count = 1; count <= 6; count++)
    await bank.charge().catch(() => count === position && bank.refund().catch(report))
}

test.for([1, 4, 6])(
  'an undo in the instant of a fault at call %i gets a second fault',
  { tags: 'slow' },
  async (position) => {
    const { message } = await catchFailure(run({ kinds: ['drop'] }, undoCharge(position, false)))
    expect(message).toContain('A systematic run with 2 faults fails.')
  },
)

test('a call that only two faults reveal is counted', async () => {
  const { callCoverage } = await run({ kinds: ['drop'] }, undoCharge(1, true))
  expect(callCoverage!.omittedCalls).toEqual(['test → bank: report'])
})

/** After a failed call, a reader catches up from a log, and subscribes either before or after. */
const catchUp = (subscribesFirst: boolean) => async (sim: Sim) => {
  const events: string[] = []
  const log = sim.fake('log', { async connect() {}, readAll: async () => [...events] })
  const hasFailed = await log.connect().then(
    () => false,
    () => true,
  )
  if (!hasFailed) return
  const received = new Set<string>()
  let isSubscribed = subscribesFirst
  const publication = sim.sleep(ms(300)).then(() => {
    events.push('event')
    if (isSubscribed) received.add('event')
  })
  const missed = await log.readAll().catch(() => null)
  isSubscribed = true
  await publication
  if (missed !== null) expect([...missed, ...received]).toContain('event')
}

test('the reply to a call that only a fault reveals is delayed', { tags: 'slow' }, async () => {
  const options = { kinds: ['drop', 'delay'] } as const
  const { message } = await catchFailure(run(options, catchUp(false)))
  expect(message).toContain('A systematic run with 2 faults fails.')
  await run(options, catchUp(true))
})
