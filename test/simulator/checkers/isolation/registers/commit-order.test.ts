import seedrandom from 'seedrandom'
import { describe, expect, it } from 'vitest'
import type { History } from '../../../../../src/simulator/checkers/history.ts'
import { checkReadWriteRegister as check } from '../../../../../src/simulator/checkers/isolation/registers/read-write-register.ts'
import { cases } from '../../../../cases.ts'
import { hasCommitOrder } from '../by-definition.ts'
import { inSequence } from '../notation.ts'
import { generateRegisterHistory } from '../register-histories.ts'

const levels = ['read-atomic', 'causal', 'prefix'] as const

/**
 * Transactions that each see a random subset of the earlier ones. Unlike random reads, this often
 * satisfies one level and violates the next.
 */
function createPartialViews(seed: number): History {
  const random = seedrandom(`views ${seed}`)
  const writes: Map<string, number>[] = []
  const lines = Array.from({ length: 4 + (seed % 3) }, (_, index) => {
    const view = new Map(writes.filter(() => random() < 0.6).flatMap((written) => [...written]))
    const keys = ['x', 'y', 'z'].slice(0, 2 + (seed % 2))
    const written = keys.filter(() => random() < (index < 3 ? 0.55 : 0.2))
    const read = keys.filter(() => random() < (index < 2 ? 0.2 : 0.8))
    writes.push(new Map(written.map((key) => [key, index + 1])))
    return [
      `p${Math.floor(random() * 9)}`,
      ...(random() < 0.05 ? ['info'] : []),
      ...read.map((key) => `r${key}=${view.get(key) ?? '_'}`),
      ...written.map((key) => `w${key}${index + 1}`),
    ].join(' ')
  })
  return inSequence(...lines)
}

it('the verdicts equal those of trying every commit order', { tags: 'slow' }, () => {
  const size = { transactions: 5, keys: 2, operations: 3, processes: 3, lies: 0.3 }
  const histories = Array.from({ length: cases(1_500, 120) }, (_, seed) =>
    seed % 4 === 0 ? generateRegisterHistory(seed, size) : createPartialViews(seed),
  )
  const patterns = new Set<string>()
  for (const [seed, history] of histories.entries()) {
    const results = levels.map((level) => check(history, { level }))
    const expected = levels.map((level) => (hasCommitOrder(history, level) ? 'valid' : 'invalid'))
    const isVacuous = /could not have shown/.test(results[0]!.reason)
    expect([seed, ...results.map(({ verdict }) => (isVacuous ? 'valid' : verdict))]).toEqual([
      seed,
      ...expected,
    ])
    patterns.add(expected.join())
  }
  // Each level is the first to fail in some history, and some history satisfies all.
  expect(patterns.size).toBe(4)
})

describe('the weakest level that is violated names the anomaly', () => {
  it.each([
    ['a lost update', ['rx=_ wx1', 'rx=_ wx2'], 3, null],
    ['a long fork', ['wx1', 'wy1', 'rx=1 ry=_', 'rx=_ ry=1'], 2, 'prefix-violation'],
    [
      'a fork over later versions',
      ['wx1 wy1', 'rx=1 wx2', 'ry=1 wy2', 'rx=2 ry=1', 'ry=2 rx=1'],
      2,
      'prefix-violation',
    ],
    ['an effect without its cause', ['wx1', 'rx=1 wy1', 'ry=1 rx=_'], 1, 'causality-violation'],
    [
      'a value overwritten in the causal past',
      ['p0 wx1', 'p0 wx2', 'rx=2 wy1', 'rx=1 ry=1'],
      1,
      'causality-violation',
    ],
    ['half of a transaction', ['wx1 wy1', 'rx=1 ry=_'], 0, 'fractured-read'],
    ['halves of two transactions', ['wx1 wy1', 'wx2 wy2', 'rx=1 ry=2'], 0, 'fractured-read'],
    ['a session that misses its own write', ['p0 wx1', 'p0 rx=_'], 0, 'fractured-read'],
    ['a session that reads its own future', ['p0 rx=1', 'p0 wx1'], 0, 'fractured-read'],
  ])('%s', (_name, lines, satisfied, anomaly) => {
    const results = levels.map((level) => check(inSequence(...lines), { level }))
    expect(results.map(({ verdict }) => verdict)).toEqual(
      levels.map((_, index) => (index < satisfied ? 'valid' : 'invalid')),
    )
    const forbidden = results.at(-1)!.anomalies.filter((one) => one.forbidden)
    expect(forbidden.map(({ name }) => name)).toEqual(anomaly === null ? [] : [anomaly])
    for (const { operations } of forbidden) expect(operations.length).toBeGreaterThanOrEqual(2)
  })
})

it('an explanation shows how the missed write became visible', () => {
  const history = inSequence('p0 wx1', 'p0 wz1', 'p0 wy1', 'p1 ry=1 rx=_')
  expect(
    check(history, { level: 'causal' }).anomalies.find(({ forbidden }) => forbidden)!.explanation,
  ).toContain(
    'T2 read the initial value of x although it had seen T1 (process p0 ran operation 0 before 2; operation 3 read from 2)',
  )
})

it('a violation within a session does not rule out models that ignore sessions', () => {
  const { ruledOut, alsoRuledOut } = check(inSequence('p0 wx1', 'p0 rx=_'), { level: 'causal' })
  expect(ruledOut).toEqual(['read-atomic'])
  expect(alsoRuledOut).toContain('strict-serializable')
  expect(alsoRuledOut).not.toContain('serializable')
})

it('an assumption about single keys constrains the commit order', () => {
  const history = inSequence('wx1', 'wx2 wy2', 'rx=1 ry=2')
  expect(check(history, { level: 'read-atomic' }).verdict).toBe('valid')
  expect(check(history, { level: 'read-atomic', linearizableKeys: true }).verdict).toBe('invalid')
})

it('too small a budget gives unknown, never valid', () => {
  const history = inSequence('wx1', 'rx=1 wy1', 'ry=1 rx=_')
  expect(check(history, { level: 'causal', effort: 0 })).toMatchObject({
    verdict: 'unknown',
    complete: false,
  })
})
