import { serviceFaults } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { catchFailure, runOnce } from '../../../real-code/inline/run-once.ts'

const runSeeds = (body: (sim: Sim) => unknown) => simulated({ seeds: 3, corpus: false }, body)

it('expect.assertions counts the assertions of each run', () =>
  runSeeds(async (sim) => {
    expect(1).toBe(1)
    expect.assertions(3)
    await sim.sleep(1)
    const start = Date.now()
    await expect.poll(() => Date.now() - start).toBeGreaterThan(100)
    expect(2).toBe(2)
  }))

it("it does so for the expect of a test's context", (context) =>
  runSeeds(async (sim) => {
    context.expect.assertions(1)
    await sim.sleep(1)
    context.expect(1).toBe(1)
  }))

it('a run with too many assertions fails', async () => {
  const test = runOnce(() => {
    expect.assertions(1)
    for (const value of [1, 2]) expect(value).toBeTruthy()
  })
  await expect(test).rejects.toThrow('expected 1 assertions in this run, but got 2')
})

/** Skips its assertion if a fault fails the call. */
const checkReply = (declare: () => void) =>
  simulated({ seeds: 3, corpus: false, budget: 0, faults: [serviceFaults()] }, async (sim) => {
    declare()
    const reply = await sim
      .fake('db', { get: async () => 1 })
      .get()
      .catch(() => null)
    if (reply !== null) expect(reply).toBe(1)
  })

it.for<[string, () => void, string]>([
  ['assertions', () => expect.assertions(1), 'expected 1 assertions in this run, but got 0'],
  ['hasAssertions', () => expect.hasAssertions(), 'at least one assertion in this run'],
])(
  'expect.%s fails the one run that skips its check',
  { tags: 'slow' },
  async ([, declare, text]) => {
    const { message, hash } = await catchFailure(checkReply(declare))
    expect(message).toContain(text)
    expect(hash).toBeTypeOf('string')
  },
)

it('a count outside the body covers one run, and the assertions around it', async () => {
  expect.assertions(3)
  expect(0).toBe(0)
  const runs = await runSeeds(async (sim) => {
    // This method is discovered to be a call, so the test starts again.
    expect(await sim.fake('db', { get: () => Promise.resolve(1) }).get()).toBe(1)
  })
  expect(runs).toHaveLength(3)
})

it('a count outside the body is refused if the runs differ', { tags: 'slow' }, async () => {
  expect.assertions(2)
  const { message } = await catchFailure(checkReply(() => {}))
  expect(message).toContain('one run made 1 assertions and another 0')
})
