import { describe, expect, it } from 'vitest'
import { checkListAppend } from '../../../src/simulator/checkers/isolation/lists/list-append.ts'
import { checkReadWriteRegister } from '../../../src/simulator/checkers/isolation/registers/read-write-register.ts'

describe('the isolation checker', () => {
  it('handles 100,000 transactions', () => {
    const lists = new Map<string, number[]>()
    const history = Array.from({ length: 100_000 }, (_, i) => {
      const [key, other] = [
        `k${Math.trunc(i / 600)}-${i % 5}`,
        `k${Math.trunc(i / 600)}-${(i * 7) % 5}`,
      ]
      const list = lists.get(key) ?? []
      lists.set(key, [...list, i])
      const output = [
        ['append', key, i],
        ['r', other, lists.get(other) ?? []],
      ]
      const input = { f: 'txn', value: output.map(([f, k, v]) => [f, k, f === 'r' ? null : v]) }
      return {
        process: `p${i % 10}`,
        input,
        output,
        outcome: 'ok' as const,
        invoked: 2 * i,
        returned: 2 * i + 1,
      }
    })
    expect(checkListAppend(history)).toMatchObject({ verdict: 'valid', anomalies: [] })
    const stale = {
      ...history[99_999]!,
      output: [
        ['append', 'late', 1],
        ['r', 'k0-0', []],
      ],
    }
    expect(checkListAppend([...history.slice(0, -1), stale])).toMatchObject({
      verdict: 'invalid',
      counts: { 'G-single-realtime': 1 },
    })
  })

  it('handles a cycle of 100,000 transactions, and elides its middle', () => {
    const count = 100_000
    const history = Array.from({ length: count }, (_, i) => {
      const output = [
        ['append', i, 1],
        ['r', (i + 1) % count, [1]],
      ]
      const input = { f: 'txn', value: output }
      return {
        process: `p${i}`,
        input,
        output,
        outcome: 'ok' as const,
        invoked: i,
        returned: count + i,
      }
    })
    const result = checkListAppend(history, { level: 'read-committed' })
    expect(result).toMatchObject({ verdict: 'invalid', counts: { G1c: 1 } })
    expect(result.anomalies[0]!.operations).toHaveLength(count)
    expect(result.anomalies[0]!.explanation.split('\n').length).toBeLessThan(40)
  })

  it('handles 100,000 transactions of 1,000 clients on one register', () => {
    const history = Array.from({ length: 100_000 }, (_, i) => {
      const output = i % 2 === 0 ? [['r', 'x', i === 0 ? null : i - 1]] : [['w', 'x', i]]
      const input = { f: 'txn', value: output }
      return {
        process: `p${i % 1000}`,
        input,
        output,
        outcome: 'ok' as const,
        invoked: 2 * i,
        returned: 2 * i + 1999,
      }
    })
    expect(checkReadWriteRegister(history, { linearizableKeys: true })).toMatchObject({
      verdict: 'valid',
      counts: {},
    })
  })
})
