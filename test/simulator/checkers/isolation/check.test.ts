import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { History } from '../../../../src/simulator/checkers/history.ts'
import type { IsolationResult } from '../../../../src/simulator/checkers/isolation/findings.ts'
import { checkListAppend } from '../../../../src/simulator/checkers/isolation/lists/list-append.ts'
import { checkReadWriteRegister } from '../../../../src/simulator/checkers/isolation/registers/read-write-register.ts'
import { cases } from '../../../cases.ts'
import { type Bug, type Isolation, plans, runDatabase } from './database.ts'
import { concurrently, inSequence } from './notation.ts'

const checkers = [
  ['lists', checkListAppend],
  [
    'registers',
    (history: History, options: { level: string }) =>
      checkReadWriteRegister(history, { ...options, linearizableKeys: true }),
  ],
] as const

const names = (result: IsolationResult) => Object.keys(result.counts)

/** Collects the anomaly names from many runs of a database, with fixed plans. */
async function collectAnomalies(
  data: 'lists' | 'registers',
  isolation: Isolation,
  bug: Bug | undefined,
  level: string,
): Promise<Set<string>> {
  const [, check] = checkers.find(([each]) => each === data)!
  const drawn = await fc.sample(plans, { seed: 7, numRuns: cases(400, 240) })
  const found = drawn.flatMap((plan) =>
    names(check(runDatabase(plan, data, isolation, bug), { level })),
  )
  return new Set(found)
}

describe.each(checkers)('a database of %s', (data, check) => {
  it('that runs transactions one at a time is valid at every level', async () => {
    await fc.assert(
      fc.property(plans, (plan) => {
        const result = check(runDatabase(plan, data, 'serial'), { level: 'strict-serializable' })
        expect(result.anomalies).toEqual([])
        expect(result.verdict).not.toBe('invalid')
        expect(result.strongestLeft).toEqual(['strict-serializable'])
      }),
      { numRuns: cases(100) },
    )
  })

  it('of snapshot isolation is valid at strong snapshot isolation and shows only write skew', {
    tags: 'slow',
  }, async () => {
    await fc.assert(
      fc.property(plans, (plan) => {
        const history = runDatabase(plan, data, 'snapshot isolation')
        const result = check(history, { level: 'strict-serializable' })
        for (const name of names(result)) expect(name).toMatch(/^G2-item(-process|-realtime)?$/)
        expect(check(history, { level: 'strong-snapshot-isolation' }).verdict).not.toBe('invalid')
      }),
      { numRuns: cases(100) },
    )
    expect(await collectAnomalies(data, 'snapshot isolation', undefined, 'serializable')).toEqual(
      new Set(['G2-item']),
    )
  })

  it('at read committed is valid at strong read committed and shows only the allowed anomalies', {
    tags: 'slow',
  }, async () => {
    await fc.assert(
      fc.property(plans, (plan) => {
        const history = runDatabase(plan, data, 'read committed')
        const result = check(history, { level: 'strong-read-committed' })
        expect(result.verdict).not.toBe('invalid')
        for (const name of names(result))
          expect(name).toMatch(/^(G-single|G-nonadjacent|G2-item|lost-update|internal)/)
      }),
      { numRuns: cases(100) },
    )
    const found = await collectAnomalies(data, 'read committed', undefined, 'serializable')
    expect(found).toEqual(new Set(['internal', 'lost-update', 'G-single', 'G2-item']))
  })

  it('without conflict checks loses updates', { tags: 'slow' }, async () => {
    expect(
      await collectAnomalies(data, 'snapshot isolation', 'lost update', 'snapshot-isolation'),
    ).toContain('lost-update')
  })

  it('with dirty reads has aborted, intermediate and circular reads', {
    tags: 'slow',
  }, async () => {
    const found = await collectAnomalies(data, 'read committed', 'dirty read', 'read-committed')
    for (const name of ['G1a', 'G1b', 'G1c']) expect(found).toContain(name)
  })
})

describe('a stale read', () => {
  it('of a list is read skew only under session or real-time order', { tags: 'slow' }, async () => {
    expect(await collectAnomalies('lists', 'serial', 'stale read', 'serializable')).toEqual(
      new Set(),
    )
    const found = await collectAnomalies('lists', 'serial', 'stale read', 'strict-serializable')
    for (const name of found) expect(name).toMatch(/-(process|realtime)$/)
    expect(found).toContain('G-single-process')
    expect(found).toContain('G-single-realtime')
  })

  it('of a register contradicts per-key linearizability', { tags: 'slow' }, async () => {
    expect(
      await collectAnomalies('registers', 'serial', 'stale read', 'strict-serializable'),
    ).toContain('cyclic-versions')
  })
})

describe('the verdict', () => {
  it('is unknown for a history without dependencies', () => {
    for (const history of [[], concurrently('rx', 'ry'), concurrently('ax1', 'failed rx')]) {
      const result = checkListAppend(history, { level: 'serializable' })
      expect(result).toMatchObject({ verdict: 'unknown', anomalies: [] })
      expect(result.reason).toMatch(/could not have shown an anomaly/)
    }
  })

  it('is valid if only a stronger level forbids the anomaly, which is still reported', () => {
    const result = checkListAppend(concurrently('rx ay1', 'ry ax1'), {
      level: 'snapshot-isolation',
    })
    expect(result).toMatchObject({
      verdict: 'valid',
      ruledOut: ['repeatable-read'],
      counts: { 'G2-item': 1 },
    })
    expect(result.anomalies[0]?.forbidden).toBe(false)
    expect(result.alsoRuledOut).toContain('serializable')
    expect(result.strongestLeft).toEqual(['update-serializable', 'snapshot-isolation'])
  })

  it('covers session and real-time anomalies only if the level forbids them', () => {
    const stale = inSequence('p0 ax1', 'p0 rx', 'p1 rx1')
    expect(checkListAppend(stale, { level: 'serializable' })).toMatchObject({
      verdict: 'valid',
      counts: {},
    })
    const bySession = checkListAppend(stale, { level: 'strong-session-snapshot-isolation' })
    expect(bySession).toMatchObject({ verdict: 'invalid', counts: { 'G-single-process': 1 } })
    expect(checkListAppend(stale).level).toBe('strict-serializable')
    expect(checkListAppend(stale).ruledOut).toEqual(['strong-session-snapshot-isolation'])
  })

  it('counts every anomaly but explains only the requested number', () => {
    const history = concurrently(
      ...Array.from({ length: 5 }, (_, i) => [`failed ax${i}`, `rx${i}`]).flat(),
    )
    const result = checkListAppend(history, { level: 'serializable', examples: 2 })
    expect(result.counts.G1a).toBe(5)
    expect(result.anomalies.filter(({ name }) => name === 'G1a')).toHaveLength(2)
  })

  it('rules out the same models with a small budget, though with longer cycles', async () => {
    await fc.assert(
      fc.property(
        plans,
        fc.constantFrom<Isolation>('snapshot isolation', 'read committed'),
        (plan, isolation) => {
          const history = runDatabase(plan, 'lists', isolation, 'stale read')
          const much = checkListAppend(history)
          const none = checkListAppend(history, { effort: 0 })
          expect(none.verdict).toBe(much.verdict)
          // Without a budget, G-single is not distinguished from G-nonadjacent; the other models
          // must agree.
          const without = (models: readonly string[]) =>
            models.filter(
              (model) =>
                !/^(consistent-view|forward-consistent-view|update-serializable)$/.test(model),
            )
          expect(without([...none.ruledOut, ...none.alsoRuledOut]).sort()).toEqual(
            without([...much.ruledOut, ...much.alsoRuledOut]).sort(),
          )
        },
      ),
      { numRuns: cases(80) },
    )
  })
})

it('counts anomalies without examples when `examples` is 0', () => {
  const history = inSequence('failed ax1', 'rx1')
  expect(checkListAppend(history, { level: 'serializable', examples: 0 })).toMatchObject({
    verdict: 'invalid',
    counts: { G1a: 1 },
    anomalies: [],
  })
})
