import { describe, expect, it } from 'vitest'
import type { IsolationResult } from '../../../../../src/simulator/checkers/isolation/findings.ts'
import {
  checkReadWriteRegister as check,
  type RegisterOptions,
} from '../../../../../src/simulator/checkers/isolation/registers/read-write-register.ts'
import { concurrently, during, inSequence } from '../notation.ts'

const names = ({ counts }: IsolationResult) => Object.keys(counts).sort()
const weakest = ({ ruledOut }: IsolationResult) => [...ruledOut].sort()

describe('each anomaly is found in a minimal history, and not in a near-identical valid one', () => {
  it.each<[string, string[], string[]]>([
    ['G1a', ['failed wx1', 'rx=1'], ['info wx1', 'rx=1']],
    ['G1b', ['wx1 wx2', 'rx=1'], ['wx1 wx2', 'rx=2']],
    ['G1c', ['wx1 ry=1', 'wy1 rx=1'], ['wx1 ry=_', 'wy1 rx=1']],
    ['G-single', ['wx1 wy1', 'rx=1 ry=_'], ['wx1 wy1', 'rx=1 ry=1']],
    [
      'G-nonadjacent',
      ['wx1', 'rx=1 ry=_', 'wy1', 'ry=1 rx=_'],
      ['wx1', 'rx=1 ry=_', 'wy1', 'ry=1 rx=1'],
    ],
    ['G2-item', ['rx=_ wy1', 'ry=_ wx1'], ['rx=_ wy1', 'ry=1 wx1']],
    ['lost-update', ['rx=_ wx1', 'rx=_ wx2'], ['rx=_ wx1', 'rx=1 wx2']],
    ['internal', ['wx1 rx=_'], ['wx1 rx=1']],
    ['internal', ['rx=_ rx=1', 'wx1'], ['rx=1 rx=1', 'wx1']],
    ['future-read', ['rx=1 wx1'], ['rx=_ wx1']],
    ['garbage-read', ['rx=_', 'rx=7'], ['rx=7', 'rx=7']],
    ['garbage-read', ['rx=6', 'rx=7'], ['rx=7', 'rx=7 wx6']],
  ])('%s: %j, but not %j', (name, lines, twin) => {
    expect(names(check(concurrently(...lines), { level: 'serializable' }))).toContain(name)
    expect(names(check(concurrently(...twin), { level: 'serializable' }))).not.toContain(name)
  })

  it.each<[string, string[], string[]]>([
    ['cyclic-versions', ['p0 wx1', 'p0 wx2', 'p0 rx=1'], ['p0 wx1', 'p0 wx2', 'p1 rx=1']],
    [
      'G0',
      ['p0 wx1 wy2', 'p1 wx2 wy1', 'p0 rx=2', 'p1 ry=2'],
      ['p0 wx1 wy2', 'p1 wx2 wy1', 'p0 rx=2', 'p1 ry=1'],
    ],
    [
      'G-single-process',
      ['p0 wx1', 'p0 rx=_ ry=1', 'p1 wy1'],
      ['p0 wx1', 'p1 rx=_ ry=1', 'p1 wy1'],
    ],
  ])('%s, if each key is sequential: %j, but not %j', (name, lines, twin) => {
    const options = { level: 'strong-session-serializable', sequentialKeys: true }
    expect(names(check(inSequence(...lines), options))).toContain(name)
    expect(names(check(inSequence(...twin), options))).not.toContain(name)
  })

  it.each<[string, string[], string[]]>([
    ['cyclic-versions', ['wx1', 'rx=_'], ['rx=_', 'wx1']],
    ['cyclic-versions', ['wx1', 'wx2', 'rx=1'], ['wx1', 'wx2', 'rx=2']],
  ])('%s, if each key is linearizable: %j, but not %j', (name, lines, twin) => {
    const options = { level: 'read-uncommitted', linearizableKeys: true }
    expect(names(check(inSequence(...lines), options))).toContain(name)
    expect(names(check(inSequence(...twin), options))).not.toContain(name)
  })

  it('G0, if each key is linearizable, where both keys end with the value 2', () => {
    const writes = [
      [0, 7, 'wx1 wy2'],
      [1, 6, 'wx2 wy1'],
      [8, 9, 'rx=2'],
    ] as const
    const options = { level: 'read-uncommitted', linearizableKeys: true }
    expect(names(check(during(...writes, [10, 11, 'ry=2']), options))).toEqual(['G0'])
    expect(names(check(during(...writes, [10, 11, 'ry=1']), options))).toEqual([])
  })
})

describe('the histories that Elle publishes have the verdicts Elle gives them', () => {
  const sequential = (...lines: string[]) => inSequence(...lines)

  it.each<[string, string[], RegisterOptions, string[], string[]]>([
    [
      'versions met in a circle',
      ['wx1', 'rx=2', 'rx=1'],
      { linearizableKeys: true, level: 'read-uncommitted' },
      ['cyclic-versions'],
      ['read-uncommitted'],
    ],
    [
      'a write cycle that two sessions show',
      ['p0 wx1 wy2', 'p1 wx2 wy1', 'p0 rx=2', 'p1 ry=2'],
      { sequentialKeys: true, level: 'read-uncommitted' },
      ['G0'],
      ['read-uncommitted'],
    ],
    [
      'aborted read',
      ['rx=1', 'failed wx1'],
      { level: 'read-committed' },
      ['G1a'],
      ['read-committed'],
    ],
    [
      'intermediate read',
      ['wx1 wx2', 'rx=1'],
      { level: 'repeatable-read' },
      ['G1b'],
      ['read-committed'],
    ],
    [
      'circular information flow',
      ['wx1 ry=1', 'wy1 rx=1'],
      { level: 'read-committed' },
      ['G1c'],
      ['read-committed'],
    ],
    [
      'internal inconsistency',
      ['rx=1 rx=2', 'wx1', 'wx2'],
      { level: 'read-atomic' },
      ['internal'],
      ['read-atomic'],
    ],
    [
      'the initial state precedes every other',
      ['rx=_ ry=1', 'wy1 wx2'],
      { level: 'serializable' },
      ['G-single'],
      ['consistent-view', 'repeatable-read'],
    ],
    [
      'a session that goes back to an older version',
      ['p0 wx1', 'p0 wx2', 'p0 rx=1'],
      { sequentialKeys: true },
      ['cyclic-versions'],
      ['read-uncommitted'],
    ],
  ])('%s', (_name, lines, options, anomalies, ruledOut) => {
    const result = check(sequential(...lines), options)
    expect(result.verdict).toBe('invalid')
    expect(names(result)).toEqual(anomalies)
    expect(weakest(result)).toEqual(ruledOut)
  })

  it('an unobserved write cycle is unknown', () => {
    expect(check(concurrently('wx1 wy2', 'wx2 wy1'), { level: 'read-uncommitted' }).verdict).toBe(
      'unknown',
    )
  })

  it('G1c is no violation of read uncommitted', () => {
    expect(check(concurrently('wx1 ry=1', 'wy1 rx=1'), { level: 'read-uncommitted' }).verdict).toBe(
      'valid',
    )
  })

  it('write skew from an initial state of 1 violates repeatable read, not read committed', () => {
    const history = during([0, 1, 'rx=1 ry=1'], [2, 5, 'rx=1 wy2'], [3, 4, 'ry=1 wx2'])
    expect(
      check(history, { level: 'read-committed', linearizableKeys: true, initial: 1 }).verdict,
    ).toBe('valid')
    const result = check(history, { level: 'repeatable-read', linearizableKeys: true })
    expect(names(result)).toEqual(['G2-item'])
    expect(weakest(result)).toEqual(['repeatable-read'])
  })

  it('writes that follow reads order versions, if that is assumed', () => {
    // The last transaction keeps y = 1 from being taken for the initial value.
    const history = concurrently('ry=1 wx1 wy2', 'rx=1 ry=1', 'wy1')
    // Elle calls this valid, as no single read shows the order; but either order is impossible.
    expect(names(check(history, { level: 'serializable' }))).toEqual(['G-single'])
    const result = check(history, { level: 'serializable', writesFollowReads: true })
    expect(names(result)).toEqual(['G-single'])
    expect(weakest(result)).toEqual(['consistent-view', 'repeatable-read'])
  })

  it('lost updates are detected without a version order', () => {
    const result = check(concurrently('p0 rx=0 wx1', 'p1 rx=0 wx2', 'wx0'), {
      level: 'cursor-stability',
    })
    expect(names(result)).toEqual(['lost-update'])
    expect(weakest(result)).toEqual(['cursor-stability', 'update-atomic'])
  })

  it('a read of a value never written, after a write returned, contradicts strict serializability', () => {
    // Elle calls this valid, and notes that as its own bug: the value can only be the initial one.
    expect(check(inSequence('wx1', 'rx=2'))).toMatchObject({
      verdict: 'invalid',
      counts: { 'G-single-realtime': 1 },
    })
  })
})

describe('dependencies of registers', () => {
  it('include an indeterminate transaction once its write was read', () => {
    expect(
      names(check(concurrently('info wx1 wy1', 'rx=1 ry=_'), { level: 'serializable' })),
    ).toEqual(['G-single'])
    expect(check(concurrently('info wx1', 'rx=_'), { level: 'serializable' }).verdict).toBe('valid')
  })

  it('are inferred from all keys except those with cyclic versions', () => {
    const history = inSequence(
      'p0 wx1',
      'p0 wx2',
      'p0 rx=1',
      'p1 wy1 wz2',
      'p2 wy2 wz1',
      'p1 ry=2',
      'p2 rz=2',
    )
    const result = check(history, { level: 'read-uncommitted', sequentialKeys: true })
    expect(names(result)).toEqual(['G0', 'cyclic-versions'])
  })

  it('are explained with the evidence for the version order', () => {
    const explain = (lines: string[], options: RegisterOptions) =>
      check(inSequence(...lines), options).anomalies.map(({ explanation }) => explanation)
    expect(
      explain(['p0 wx1', 'p0 wx2', 'p0 rx=1'], { sequentialKeys: true, level: 'serializable' }),
    ).toEqual([
      [
        'cyclic-versions: the versions of x are ordered in a cycle.',
        'T1 is operation 0 (process p0): x := 1.',
        'T2 is operation 1 (process p0): x := 2.',
        'T3 is operation 2 (process p0): read x = 1.',
        '1 came before 2, because process p0 accessed the former in T1 before the latter in T2.',
        'But 2 came before 1, because process p0 accessed the former in T2 before the latter in T3.',
      ].join('\n'),
    ])
    const [skew] = explain(['wy1', 'ry=1 wx1 wy2', 'rx=1 ry=1'], {
      writesFollowReads: true,
      level: 'serializable',
    })
    expect(skew).toMatch(/because T2 read x = 1, which T1 wrote\./)
    expect(skew).toMatch(
      /because T2 read y = 1 and T1 wrote 2, which came later: T1 read the former before it wrote the latter\.$/,
    )
    const [initial] = explain(['wx1 wy1', 'rx=1 ry=_'], { level: 'serializable' })
    expect(initial).toMatch(
      /T2 read y = null and T1 wrote 1, which came later: the earlier one is the initial value\.$/,
    )
    const [stale] = explain(['wx1', 'wx2', 'rx=1'], {
      level: 'read-uncommitted',
      linearizableKeys: true,
    })
    expect(stale).toMatch(
      /But 2 came before 1, because T2, which accessed the former, returned before T3, which accessed the latter, was invoked\.$/,
    )
  })

  it('cannot be inferred if a value was written twice, or null was written', () => {
    expect(check(concurrently('wx1', 'wx1', 'rx=1'))).toMatchObject({
      verdict: 'unknown',
      anomalies: [],
    })
    const write = (value: unknown) => {
      const output = [['w', 'x', value]]
      return { process: 'p', input: { f: 'txn', value: output }, output, outcome: 'ok' as const }
    }
    const result = check([{ ...write(null), invoked: 0, returned: 1 }])
    expect(result.verdict).toBe('unknown')
    expect(result.reason).toMatch(/^Operation 0 wrote null to key x: /)
  })
})
