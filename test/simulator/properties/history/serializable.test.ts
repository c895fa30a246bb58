import * as fc from 'fast-check'
import { defineNode, type Property, scenario, seconds, verify } from 'lightcone'
import { describe, expect, it } from 'vitest'
import type { Operation } from '../../../../src/simulator/checkers/history.ts'
import { serializable } from '../../../../src/simulator/properties/history/serializable.ts'
import { cases } from '../../../cases.ts'
import { plans, runDatabase } from '../../checkers/isolation/database.ts'
import { listEmitted } from '../../kernel/emitted-diagnostics.ts'

type Micro = readonly [f: string, key: string, value: unknown]

/** A transaction of its own process from `invoked` to `returned`. */
function transaction(invoked: number, returned: number, ...output: Micro[]): Operation {
  const value = output.map(([f, key, read]) => [f, key, f === 'r' ? null : read])
  return {
    process: `p${invoked}`,
    input: { f: 'txn', value },
    output,
    outcome: 'ok',
    invoked,
    returned,
  }
}

function runMonitor(property: ReturnType<typeof serializable>, history: Operation[]) {
  const monitor = property.monitor([])
  const sentence = monitor.ended!({ at: 0, history, notes: new Map() })
  return { sentence, exercised: monitor.exercised() }
}

/** Each reads the key that the other writes, and sees nothing: write skew. */
const writeSkew = [
  transaction(0, 2, ['r', 'x', null], ['append', 'y', 1]),
  transaction(1, 3, ['r', 'y', null], ['append', 'x', 2]),
  transaction(4, 5, ['r', 'x', [2]], ['r', 'y', [1]]),
]

describe('serializable', () => {
  it('depicts the cycle with transaction indices and dependency kinds', () => {
    const { cycles } = serializable('list-append').depict!(writeSkew)!
    expect(cycles).toMatchObject([{ name: 'G2-item', operations: expect.arrayContaining([0, 1]) }])
    expect(cycles[0]!.dependencies.map(({ kind }) => kind)).toEqual(['rw', 'rw'])
    expect(serializable('list-append').depict!([])!.cycles).toEqual([])
  })

  it('is violated by write skew, and reports the cycle', () => {
    const { sentence, exercised } = runMonitor(serializable('list-append'), writeSkew)
    expect(sentence).toMatch(/^serializable forbids G2-item/)
    expect(exercised).toBe(3)
  })

  it('checks the requested level, and is named after it', () => {
    const property = serializable('list-append', { level: 'snapshot-isolation' })
    expect(property.name).toBe('snapshot-isolation')
    expect(runMonitor(property, writeSkew)).toEqual({ sentence: null, exercised: 3 })
  })

  it('supports registers', () => {
    const lost = [
      transaction(0, 2, ['r', 'x', null], ['w', 'x', 1]),
      transaction(1, 3, ['r', 'x', null], ['w', 'x', 2]),
    ]
    expect(runMonitor(serializable('rw-register'), lost).sentence).toMatch(/^serializable forbids/)
  })

  it('holds for a serial history, and is not exercised by disjoint transactions', () => {
    const serial = [transaction(0, 1, ['append', 'x', 1]), transaction(2, 3, ['r', 'x', [1]])]
    expect(runMonitor(serializable('list-append'), serial)).toEqual({
      sentence: null,
      exercised: 2,
    })
    const disjoint = [transaction(0, 1, ['append', 'x', 1]), transaction(2, 3, ['append', 'y', 1])]
    expect(runMonitor(serializable('list-append'), disjoint)).toEqual({
      sentence: null,
      exercised: 0,
    })
  })
})

type Key = 'x' | 'y'

type Talk =
  | { readonly type: 'begin' }
  | { readonly type: 'snapshot'; readonly values: Cells; readonly writes: Counts }
  | { readonly type: 'commit'; readonly at: Counts; readonly key: Key; readonly value: number }
  | { readonly type: 'committed' }
  | { readonly type: 'refused' }

type Cells = { readonly [Name in Key]: number | null }
type Counts = { readonly [Name in Key]: number }

/** Two registers. A commit validates all reads or, as a bug, only the keys that it overwrites. */
const database = defineNode<
  { values: { x: number | null; y: number | null }; writes: { x: number; y: number } },
  Talk,
  { readonly validates: 'all' | 'what is written' }
>('database', {
  initial: () => ({ values: { x: null, y: null }, writes: { x: 0, y: 0 } }),
  on: {
    begin({ values, writes }, _message, ctx) {
      ctx.reply({ type: 'snapshot', values: { ...values }, writes: { ...writes } })
    },
    commit({ values, writes }, { at, key, value }, ctx) {
      const seen: readonly Key[] = ctx.options.validates === 'all' ? ['x', 'y'] : [key]
      if (seen.some((one) => writes[one] !== at[one])) {
        ctx.reply({ type: 'refused' })
        return
      }
      values[key] = value
      writes[key]++
      ctx.reply({ type: 'committed' })
    },
  },
})

/** Reads one register and writes the other. */
const reader = defineNode<
  { operation: number; read: number | null },
  Talk,
  { readonly reads: Key; readonly writes: Key; readonly value: number }
>('reader', {
  client: true,
  initial: () => ({ operation: -1, read: null }),
  boot(state, ctx) {
    const { reads, writes, value } = ctx.options
    state.operation = ctx.invoke({
      f: 'txn',
      value: [
        ['r', reads, null],
        ['w', writes, value],
      ],
    })
    ctx.send('database', { type: 'begin' })
  },
  on: {
    snapshot(state, { values, writes: at }, ctx) {
      const { reads, writes: key, value } = ctx.options
      state.read = values[reads]
      ctx.reply({ type: 'commit', at, key, value })
    },
    committed({ operation, read }, _message, ctx) {
      const { reads, writes, value } = ctx.options
      ctx.complete(operation, [
        ['r', reads, read],
        ['w', writes, value],
      ])
    },
    refused: ({ operation }, _message, ctx) => ctx.fail(operation),
  },
})

const alice = reader({ reads: 'x', writes: 'y', value: 1 })
const bob = reader({ reads: 'y', writes: 'x', value: 2 })

const modelCheck = (property: Property, validates: 'all' | 'what is written', other = bob) =>
  verify(
    scenario({
      title: 'Two transactions',
      nodes: { database: database({ validates }), alice, bob: other },
      until: seconds(1),
      holds: [property],
      verify: {},
    }),
  )

describe('serializable under model checking', () => {
  it('is violated by write skew, with a shortest counterexample', () => {
    const { verdict, violations } = modelCheck(serializable('rw-register'), 'what is written')
    expect(verdict).toBe('violated')
    expect(violations).toMatchObject([{ property: 'serializable', depth: 8, replays: true }])
    expect(violations[0]!.message).toMatch(/^serializable forbids G2-item/)
  })

  it('holds if all reads are validated, or if the level allows write skew', () => {
    expect(modelCheck(serializable('rw-register'), 'all').verdict).toBe('verified')
    const snapshots = serializable('rw-register', { level: 'snapshot-isolation' })
    expect(modelCheck(snapshots, 'what is written').verdict).toBe('verified')
  })

  it('rejects transactions that write the same value, which cannot be checked', () => {
    expect(() => modelCheck(serializable('rw-register'), 'all', alice)).toThrow(
      /Expected a history that can be checked for 'serializable' under model checking, got one that cannot: .* Make clients write unique values\./,
    )
  })

  it('depends only on real-time precedence, which the model checker preserves', {
    tags: 'slow',
  }, async () => {
    const levels = ['serializable', 'strong-session-serializable', 'strict-serializable'] as const
    const sentences = new Set<string>()
    await fc.assert(
      fc.property(
        plans,
        fc.constantFrom('lists' as const, 'registers' as const),
        fc.array(fc.nat(1_000), { minLength: 200, maxLength: 200 }),
        (plan, data, swaps) => {
          const history = runDatabase(plan, data, 'snapshot isolation', 'stale read')
          const another = reorderEvents(history, swaps)
          for (const level of levels) {
            const { rule } = serializable(data === 'lists' ? 'list-append' : 'rw-register', {
              level,
            })
            if (rule?.type !== 'history') throw new Error('a history decides')
            const first = (one: readonly Operation[]) => String(rule.judge(one)).split('\n')[0]!
            expect(first(another)).toBe(first(history))
            sentences.add(first(history).slice(0, 12))
          }
        },
      ),
      { numRuns: cases(150) },
    )
    expect(sentences).toContain('null')
    expect(sentences.size).toBeGreaterThan(2)
  })
})

/** Reorders the events without changing the real-time precedence between operations. */
function reorderEvents(history: readonly Operation[], swaps: readonly number[]): Operation[] {
  const operations = history.map((operation) => ({ ...operation }))
  const events = operations
    .flatMap((operation) => [
      { operation, field: 'invoked' as const, at: operation.invoked },
      ...(operation.returned === null
        ? []
        : [{ operation, field: 'returned' as const, at: operation.returned }]),
    ])
    .sort((a, b) => a.at - b.at)
  for (const swap of swaps) {
    const at = swap % Math.max(1, events.length - 1)
    const [first, second] = [events[at], events[at + 1]]
    if (second === undefined || first!.field !== second.field) continue
    events[at] = second
    events[at + 1] = first!
  }
  for (const [position, { operation, field }] of events.entries()) operation[field] = position
  return operations.sort((a, b) => a.invoked - b.invoked)
}

it('refuses to assume an initial value', () => {
  const history = [transaction(0, 1, ['w', 'x', 1]), transaction(2, 3, ['r', 'x', 99])]
  const check = (options) =>
    listEmitted(() => runMonitor(serializable('rw-register', options), history))
  expect(() => check({})).toThrow('values that no transaction wrote (x = 99)')
  expect(check({ initial: 99 })).toEqual([])
})
