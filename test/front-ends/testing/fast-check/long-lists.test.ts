import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { describe, expect, onTestFinished, test } from 'vitest'
import { ms, races, seconds, serviceFaults } from '../../../../src/engine.ts'
import { countListItems } from '../../../../src/front-ends/testing/fast-check/long-lists.ts'
import { drawSample, drawWorkload } from '../../../../src/front-ends/testing/fast-check/sampling.ts'
import { mergeBatches } from '../../../../src/search/campaign/batch.ts'
import { formatPass } from '../../../../src/search/campaign/pass-summary.ts'
import { createCorpus } from '../temporary-corpus.ts'

const step = fc.constantFrom('put', 'take')
const list = fc.array(step)
const commands = fc.commands([
  step.map((name) => ({ check: () => true, run() {}, toString: () => name })),
])

const run = (options: SimulatedOptions, body: (sim: Sim) => unknown) =>
  simulated({ corpus: false, budget: 1, ...options }, body)

function drawLongRuns<Value>(arbitrary: fc.Arbitrary<Value>): Value[] {
  const draw = (seed: string) => [drawSample(arbitrary, seed).value]
  return Array.from(
    { length: 20 },
    (_, number) => drawWorkload(arbitrary, `long ${number}`, 'test', draw)[0] as Value,
  )
}

describe('the lists of long runs', () => {
  test.each<[string, () => Iterable<unknown>[]]>([
    ['alone', () => drawLongRuns(list)],
    ['in a tuple', () => drawLongRuns(fc.tuple(fc.nat(), list)).map(([, steps]) => steps)],
    ['in a record', () => drawLongRuns(fc.tuple(fc.record({ list }))).map(([it]) => it.list)],
    ['in a chain', () => drawLongRuns(fc.nat().chain(() => fc.tuple(list))).flat()],
    ['as a set', () => drawLongRuns(fc.array(fc.nat()).map((items) => new Set(items)))],
    ['as commands', () => drawLongRuns(commands)],
    ['as commands in a tuple', () => drawLongRuns(fc.tuple(commands)).flat()],
  ])('are long %s', (_, draw) => {
    const lists = draw()
    expect(lists.flatMap((items) => [...items]).length / lists.length).toBeGreaterThan(9)
  })

  test.each([
    [{}, 10],
    [{ maxLength: 3 }, 3],
    [{ size: 'xsmall' }, 1],
    [{ maxLength: 30, size: 'max' }, 30],
  ] as const)('with %o have up to %i items', (constraints, lengthMax) => {
    const lengths = drawLongRuns(fc.array(step, constraints)).map(({ length }) => length)
    expect(Math.max(...lengths)).toBe(lengthMax)
  })

  test('have distinct ids', () => {
    const digits = fc.string({ unit: fc.constantFrom(...'0123456789'), minLength: 8, maxLength: 8 })
    for (const ids of drawLongRuns(fc.array(digits))) expect(new Set(ids).size).toBe(ids.length)
  })

  test('become an even mix while a filter rejects them', () => {
    const steps = fc.array(step, { minLength: 200, maxLength: 200 })
    const countPuts = (items: string[]) => items.filter((it) => it === 'put').length
    const even = steps.filter((items) => countPuts(items) === 100)
    for (let number = 0; number < 10; number++)
      expect(countPuts(drawSample(even, `long ${number}/test/0`).value)).toBe(100)
  })

  test('are measured despite cycles, and without calling getters', () => {
    let readCount = 0
    const get = () => readCount++
    const items: unknown[] = [Object.defineProperty({}, 'lazy', { get, enumerable: true })]
    items.push(items)
    expect(countListItems({ items })).toBe(2)
    expect(readCount).toBe(0)
  })
})

/** Fails like a ring of seven slots that grows while it wraps around. */
function useRing({ operations }: Sim): void {
  let count = 0
  let head = 0
  for (const name of operations[1] as Iterable<unknown>) {
    if (`${name}` === 'put') count++
    else if (count > 0) [count, head] = [count - 1, head + 1]
    if (count > 7 && head > 0) throw new Error('an item is lost')
  }
}

test('a test without faults fills a ring from eight of ten starts', { tags: 'slow' }, async () => {
  const operations = fc.tuple(fc.constant({}), list)
  const results = []
  for (let first = 1; first < 10_000; first += 1000) {
    const options = { operations, seeds: [first, first + 99], fails: /is lost/ } as const
    results.push(await run(options, useRing).catch(() => null))
  }
  expect(results.filter((result) => result?.failed).length).toBeGreaterThanOrEqual(8)
})

test('the commands of a long run are saved and replayed', { tags: 'slow' }, async () => {
  const corpus = mkdtempSync(join(tmpdir(), 'long-runs-'))
  onTestFinished(() => rmSync(corpus, { recursive: true }))
  const operations = fc.tuple(fc.nat(), commands)
  const options = { operations, corpus, title: 'ring', budget: 100 }
  const { seed } = await run(options, useRing).catch((error) => error)
  expect(seed).toMatch(/^long \d+$/)
  await expect(run(options, useRing)).rejects.toThrow('still fails')
  await expect(run({ operations, seed }, useRing)).rejects.toThrow('is lost')
})

test('a pass counts its long runs, which need an arbitrary', { tags: 'slow' }, async () => {
  const body = (sim: Sim) => expect(sim.operations).not.toContain('peek')
  const result = await run({ operations: list, seeds: 4 }, body)
  expect([result.length, result.seeds, result.longRuns]).toEqual([4, 4, 4])
  expect((await run({ operations: () => ['put'], seeds: 4 }, body)).longRuns).toBe(0)
})

test('shards share the long runs, and a single seed has none', async () => {
  const lists = new Set<string>()
  const operations = fc.array(fc.uuid(), { minLength: 1 })
  const body = (sim: Sim) => lists.add(`${sim.operations}`)
  for (const shard of ['1/2', '2/2'] as const)
    expect((await run({ operations, seeds: 4, shard }, body)).longRuns).toBe(2)
  expect(lists.size).toBe(8)
  expect((await run({ operations, seed: 1 }, body)).longRuns).toBe(0)
})

describe('a long run that reaches until', () => {
  const options = { operations: list, seeds: 3, until: seconds(1), diagnostics: 'error' } as const
  const waitIfLong = (wait: (sim: Sim) => Promise<unknown>) =>
    run(options, async (sim) => {
      if (sim.operations.length === 10) await wait(sim)
      expect(sim.operations).not.toContain('peek')
    })

  test('does not count as passed, and neither fails nor warns', async () => {
    const body = (sim: Sim) => sim.sleep(seconds(sim.operations.length === 10 ? 2 : 0))
    const diagnostics = { 'not-explored:long-runs': 'error' } as const
    await waitIfLong(body)
    await expect(run({ ...options, diagnostics }, body)).rejects.toThrow(/[1-3] of 3 long runs/)
    expect(formatPass({ ...mergeBatches(), longRuns: 3, undecidedLong: 1 })).toContain(
      '; 2 runs with long',
    )
  })

  test.for([{}, { until: seconds(60), events: 100 }])(
    'ends the test with a note if it has skipped its cleanup, with %j',
    async (limits) => {
      let openCount = 0
      const body = async (sim: Sim) => {
        await sim.sleep(ms(1))
        expect(++openCount).toBe(1)
        if (sim.operations.length === 10)
          for (let turn = 0; turn < 200; turn++) await sim.sleep(ms(10))
        openCount--
      }
      expect((await run({ ...options, ...limits }, body)).longRuns).toBeLessThan(options.seeds)
      openCount = 0
      const diagnostics = { 'not-explored:skipped-cleanup': 'error' } as const
      await expect(run({ ...options, ...limits, diagnostics }, body)).rejects.toThrow(
        /skipped-cleanup/,
      )
    },
  )

  test('shrinks to a later hang, and passes once that is fixed', { tags: 'slow' }, async () => {
    const hangsAt = 60
    const work = (hangs: boolean) => async (sim: Sim) => {
      for (let count = 0; count < sim.operations.length; count++)
        await (hangs && count === hangsAt ? new Promise(() => {}) : sim.sleep(seconds(1)))
    }
    const { corpus, readPlans } = createCorpus()
    const operations = fc.array(fc.constant('put'), { size: 'medium' })
    const saving = { operations, corpus, title: 'worker', seeds: 2, until: seconds(50) }
    await expect(simulated(saving, work(true))).rejects.toThrow(
      /then too.*a search of long workloads/s,
    )
    const [plan] = readPlans()
    expect(plan.operations.test).toHaveLength(hangsAt + 1)
    await expect(simulated(saving, work(true))).rejects.toThrow('still fails')
    await simulated(saving, work(false))
    const ofSeed = { ...saving, plan: { ...plan, seed: '1' }, save: false }
    await expect(run(ofSeed, work(false))).rejects.toThrow('With more time, the body returns')
  })

  test.for<[string, (sim: Sim) => Promise<unknown>]>([
    ['hangs', () => new Promise(() => {})],
    ['hangs beside a periodic timer', () => new Promise(() => setInterval(() => {}, 100))],
    [
      'polls for ever',
      async (sim) => {
        for (;;) await sim.sleep(ms(100))
      },
    ],
  ])('fails if it %s', { tags: 'slow' }, async ([, wait]) => {
    await expect(waitIfLong(wait)).rejects.toThrow('a search of long workloads')
  })
})

describe('a test without calls', () => {
  const options = { seeds: 3, faults: [races()] }
  const body = (sim: Sim) => sim.sleep(ms(1))

  test('passes under races() if it has generated operations', async () => {
    expect(await run({ ...options, operations: list }, body)).toHaveLength(3)
  })

  test('is refused without operations, with a fake, or under serviceFaults()', async () => {
    const refusal = 'found no call to fail'
    const generated = { ...options, operations: list }
    await expect(run(options, body)).rejects.toThrow(refusal)
    await expect(run({ ...generated, faults: [serviceFaults()] }, body)).rejects.toThrow(refusal)
    const declareFake = (sim: Sim) => {
      sim.fake('db', { async get() {} })
    }
    await expect(run(generated, declareFake)).rejects.toThrow(refusal)
  })
})
