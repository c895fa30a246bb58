import { type Sim, simulated } from 'lightcone/inline'
import { expect, it, vi } from 'vitest'
import { summarizeTest } from '../../../failures/explain/inline-summary.ts'
import { listCallNames } from '../fakes/stores.ts'
import { PrivateCounter } from '../fakes/value-kinds.ts'
import { runInlineScript } from '../inline-script.ts'
import { listWarnings, runOnce } from '../run-once.ts'

it.for([
  ['vi.fn', () => vi.fn()],
  ['an automatic mock', () => vi.mockObject({ send(_: unknown) {} }).send],
] as const)(
  'a run sees its own calls of %s, and those from outside all runs',
  { tags: 'slow' },
  async ([, create]) => {
    const spy = create()
    const sent: unknown[] = ['set-up']
    spy('set-up')
    const body = async (sim: Sim) => {
      const id = Math.random()
      sent.push(id)
      spy(id)
      await sim.sleep(1)
      expect(spy).toHaveBeenCalledTimes(2)
      expect(spy).toHaveReturnedTimes(2)
      expect(vi.mocked(spy).mock.calls).toEqual([['set-up'], [id]])
    }
    for (const seeds of [3, 2]) await simulated({ seeds, corpus: false }, body)
    expect(vi.mocked(spy).mock.calls.flat()).toEqual(sent)
  },
)

it("an earlier run's call does not hide a missing one", async () => {
  const spy = vi.fn()
  let firstDraw: number | undefined
  const body = () => {
    const draw = Math.random()
    firstDraw ??= draw
    if (draw === firstDraw) spy()
    expect(spy.mock.calls).not.toEqual([])
  }
  await expect(simulated({ seeds: 2, corpus: false, budget: 0 }, body)).rejects.toThrow(
    /Found with seed 2/,
  )
})

it('no run sees the calls that real timers make between runs', async ({ onTestFinished }) => {
  const spy = vi.fn()
  const timer = setTimeout(() => spy(timer.refresh()), 1)
  onTestFinished(() => clearTimeout(timer))
  const seen: number[] = []
  await simulated({ seeds: 3, corpus: false }, () => {
    // Outlasts the first slice of runs.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 12)
    seen.push(spy.mock.calls.length)
    spy()
  })
  expect(new Set(seen).size).toBe(1)
  expect(spy.mock.calls.length).toBeGreaterThan(seen[0] + seen.length)
})

it('the mocks of a fake are calls if they return promises, and can be asserted on', async () => {
  const names = await listCallNames(async (sim) => {
    const findOne = vi.fn().mockResolvedValue(1)
    const db = sim.fake('db', { collection: vi.fn(() => ({ findOne })), put: vi.fn() })
    db.put.mockRejectedValueOnce(new RangeError('full'))
    await expect(db.put('a')).rejects.toBeInstanceOf(RangeError)
    await db.put('b')
    expect(await db.collection().findOne({ id: 1 })).toBe(1)
    expect(findOne).toHaveBeenCalledExactlyOnceWith({ id: 1 })
    expect(db.put).toHaveBeenCalledTimes(2)
  })
  expect(names).toEqual(expect.arrayContaining(['put', 'collection.findOne']))
})

it('a mock of a fake that returns nothing is warned of', async () => {
  const warnings = await listWarnings(async (sim) => {
    const mailer = sim.fake('mailer', { send: vi.fn(), close: vi.fn().mockReturnValue(undefined) })
    await mailer.send()
    mailer.close()
    expect(mailer.send).toHaveBeenCalled()
  })
  expect(warnings).toEqual(['not-exercised:mailer.send', 'synchronous-fake:mailer'])
})

it("a fake holds what a mock's implementation stores, but not its list of calls", async () => {
  const changeAfterSave = (isStored: boolean) =>
    listWarnings(async (sim) => {
      const rows: object[] = []
      const db = sim.fake('db', { save: vi.fn(async (row: object) => isStored && rows.push(row)) })
      const counter = new PrivateCounter()
      await db.save(counter)
      counter.increment()
    })
  expect(await changeAfterSave(false)).toEqual([])
  await expect(changeAfterSave(true)).rejects.toThrow('no call delivered that change')
})

it("a report shows what a mock's implementation has changed", async () => {
  const summary = await summarizeTest(async (sim) => {
    const rows: string[] = []
    await sim.fake('db', { add: vi.fn(async (row: string) => rows.push(row)) }).add('a')
    expect.fail()
  })
  expect(summary).toContain('add("a") → 1; db: rows + "a" (')
})

it.for<[string, (mock: ReturnType<typeof vi.fn>) => unknown]>([
  ['mockResolvedValueOnce', (mock) => mock.mockResolvedValueOnce(429)],
  ['mockRejectedValueOnce', (mock) => mock.mockRejectedValueOnce(new Error('busy'))],
  ['mockImplementationOnce', (mock) => mock.mockImplementationOnce(async () => 429)],
])('%s outside the body is refused, although the check follows a call', ([, queue]) => {
  const send = vi.fn().mockResolvedValue(204)
  queue(send)
  const test = runOnce(async (sim) => {
    sim.node('echo', (node) => node.onMessage((message) => message))
    const status = await send().catch(() => 503)
    await sim.call('echo', 1)
    expect(status).toBe(204)
  })
  return expect(test).rejects.toThrow(/one-time answer of a mock .* at spies.test.ts:/)
})

it('a one-time answer of node:test is refused', { tags: 'slow' }, () => {
  const { stderr } = runInlineScript(
    'const status = send(); await sim.sleep(1); assert.equal(status, 204)',
    {
      before: `import { mock } from 'node:test'
      import 'lightcone/inline'
      globalThis.send = mock.fn(() => 204)
      send.mock.mockImplementationOnce(() => 429)`,
    },
  )
  expect(stderr).toContain('one-time answer of a mock')
})

it('a one-time answer works outside runs, and if the body sets it', async () => {
  const send = vi.fn().mockResolvedValue(204).mockResolvedValueOnce(503)
  expect(await send()).toBe(503)
  await runOnce(async (sim) => {
    send.mockReset().mockResolvedValue(204).mockResolvedValueOnce(429)
    await sim.sleep(1)
    expect([await send(), await send()]).toEqual([429, 204])
  })
})
