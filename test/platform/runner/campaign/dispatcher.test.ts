import { setTimeout } from 'node:timers/promises'
import { defineNode, scenario } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { concatFindings, Dispatcher } from '../../../../src/platform/runner/campaign/dispatcher.ts'
import { emptyBatch } from '../../../../src/search/campaign/batch.ts'

const nodes = { a: defineNode('idle', { initial: () => ({}) })() }
const subject = scenario({ title: 'Idle', nodes, until: 1 })

it('keeps one diagnostic of each code and subject, however the runs were divided', () => {
  const diagnostics = [
    { code: 'checker-assumption', subject: 'p/sessions', message: 'a' },
    { code: 'checker-assumption', subject: 'p/writes', message: 'a' },
    { code: 'suspicious-code', subject: 'p/writes', message: 'a' },
    { code: 'checker-assumption', subject: 'p/writes', message: 'b' },
  ]
  const ranges = diagnostics.map((diagnostic) => ({
    batch: { ...emptyBatch(subject), diagnostics: [diagnostic] },
    discoveries: [],
    runError: null,
    done: [],
  }))
  for (const order of [ranges, ranges.toReversed()])
    expect(concatFindings(subject, order).batch.diagnostics).toEqual(diagnostics.slice(0, 3))
})

describe.each([1, 2, 8])('a range that ends at a failure, with %i workers', (jobs) => {
  /** Runs seeds 1 to 100 on workers that ignore an abort, and are the faster the later the seed. */
  async function run(
    events: Readonly<Record<number, 'fails' | 'hangs' | 'throws'>>,
    onAbort = () => {},
  ) {
    const dispatcher = new Dispatcher({
      jobs,
      targetTaskMs: 7,
      maxGenerationsAhead: 2,
      async run({ seeds: { first, last } }, signal) {
        signal.addEventListener('abort', onAbort)
        await setTimeout(first <= 17 ? 8 : first <= 32 ? 4 : 0)
        const find = (event: string) =>
          Object.keys(events)
            .map(Number)
            .find((seed) => events[seed] === event && first <= seed && seed <= last)
        if (find('throws')) throw new Error(`Seed ${find('throws')} throws.`)
        const hung = find('hangs')
        const seeds = (hung ?? last + 1) - first
        return {
          batch: { ...emptyBatch(subject), seeds, failed: find('fails') ? 1 : 0 },
          discoveries: [],
          runError: hung ? { type: 'stuck', seed: hung } : null,
          took: last - first + 1,
        }
      },
    })
    let reported = 0
    const { batch, runError } = await dispatcher.run(
      subject,
      { seeds: { first: 1, last: 100 } },
      new AbortController().signal,
      ({ seeds }) => {
        reported += seeds
      },
      true,
    )
    expect(reported).toBe(batch.seeds)
    return [batch.seeds, batch.failed, runError?.seed]
  }

  it('has all seeds if none fails', async () => {
    expect(await run({})).toEqual([100, 0, undefined])
  })

  it.each(['fails', 'hangs', 'throws'] as const)('drops a later block that %s', async (event) => {
    expect(await run({ 30: 'fails', 33: event })).toEqual([32, 1, undefined])
  })

  it('lets the tasks of later blocks finish', async () => {
    let abortCount = 0
    for (const seed of [3, 16]) await run({ [seed]: 'fails' }, () => abortCount++)
    expect(abortCount).toBe(0)
  })

  it('keeps an error of the same block', async () => {
    expect(await run({ 17: 'fails', 30: 'hangs' })).toEqual([29, 1, 30])
    await expect(run({ 17: 'fails', 30: 'throws', 33: 'throws' })).rejects.toThrow('Seed 30')
  })

  it('ends at the lowest seed that hangs or throws, even if a later task throws sooner', async () => {
    expect(await run({ 17: 'hangs', 32: 'throws' })).toEqual([16, 0, 17])
    await expect(run({ 17: 'throws', 32: 'throws' })).rejects.toThrow('Seed 17')
  })
})
