import { describe, expect, it } from 'vitest'
import type { ConsistencyModel } from '../../../../../src/simulator/checkers/isolation/consistency-model.ts'
import { checkReadWriteRegister as check } from '../../../../../src/simulator/checkers/isolation/registers/read-write-register.ts'
import { cases } from '../../../../cases.ts'
import { type Cycles, hasVersionOrder, isSerializable, type Ordering } from '../by-definition.ts'
import { inSequence } from '../notation.ts'
import { generateRegisterHistory } from '../register-histories.ts'

const smallHistories = Array.from({ length: cases(250, 80) }, (_, seed) =>
  generateRegisterHistory(seed, {
    transactions: 2 + (seed % 5),
    keys: 1 + (seed % 3),
    operations: 1 + (seed % 4),
    processes: 1 + (seed % 4),
    lies: (seed % 5) / 8,
    isTimely: seed % 2 === 0,
  }),
)

describe('a register history is valid exactly if some version order has no forbidden cycle', () => {
  it.each<[ConsistencyModel, Cycles, Ordering]>([
    ['read-committed', 'none by ww and wr', 'data'],
    ['strong-session-read-committed', 'none by ww and wr', 'sessions'],
    ['strong-read-committed', 'none by ww and wr', 'real time'],
    ['consistent-view', 'none with one rw', 'data'],
    ['snapshot-isolation', 'none without adjacent rw', 'data'],
    ['strong-session-snapshot-isolation', 'none without adjacent rw', 'sessions'],
    ['strong-snapshot-isolation', 'none without adjacent rw', 'real time'],
    ['serializable', 'none', 'data'],
    ['strong-session-serializable', 'none', 'sessions'],
    ['strict-serializable', 'none', 'real time'],
  ])('%s: %s, by %s', { tags: 'slow' }, (level, cycles, ordering) => {
    const verdicts = new Set<string>()
    for (const [seed, history] of smallHistories.entries()) {
      const { verdict } = check(history, { level })
      if (verdict === 'unknown') continue
      verdicts.add(verdict)
      const isValid =
        cycles === 'none'
          ? isSerializable(history, ordering)
          : hasVersionOrder(history, cycles, ordering)
      expect([seed, verdict]).toEqual([seed, isValid ? 'valid' : 'invalid'])
    }
    expect([...verdicts].sort()).toEqual(['invalid', 'valid'])
  })
})

describe('a model that cycles do not characterize exactly', () => {
  const level = 'parallel-snapshot-isolation'

  it('is satisfied if a stronger one is', () => {
    expect(check(inSequence('rx=_ wy1', 'ry=_ wx1'), { level }).verdict).toBe('valid')
  })

  it('is violated if a weaker one is', () => {
    expect(check(inSequence('wx1 wy1', 'rx=1 ry=_'), { level }).verdict).toBe('invalid')
  })

  it('is unknown otherwise', () => {
    expect(check(inSequence('wx1', 'wy1', 'rx=1 ry=_', 'rx=_ ry=1'), { level })).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringContaining(`${level} lies between`),
    })
  })
})

describe('an anomaly that every version order has', () => {
  it('is explained with an order that has nothing worse', () => {
    const { verdict, anomalies } = check(inSequence('wx1', 'wx2', 'rx=1'))
    expect(verdict).toBe('invalid')
    expect(anomalies[0]!.name).toBe('G-single-realtime')
    expect(anomalies[0]!.explanation).toMatch(
      /read x = 1 and T1 wrote 2, which came later: operation 0, which wrote the former, returned before T1/,
    )
  })
})
