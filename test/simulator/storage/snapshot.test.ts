import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { clone } from '../../../src/simulator/data/clone.ts'
import { identical } from '../../../src/simulator/data/equal.ts'
import { formatValue } from '../../../src/simulator/data/format.ts'
import {
  restoreSnapshot,
  type Snapshot,
  snapshotFields,
} from '../../../src/simulator/storage/snapshot.ts'
import { needsWrite } from '../../../src/simulator/storage/snapshot-comparison.ts'
import { cases } from '../../cases.ts'
import { data, graph, reachable } from '../data/values.ts'

const snapshot = (value: unknown, earlier: Snapshot | null = null) =>
  snapshotFields({ value }, ['value'], [], earlier)
const anyValue = fc.oneof(data, graph)
const many = { numRuns: cases(1_000) }

describe('a snapshot', () => {
  it('gives back the value with its shared references, whatever the earlier one was', async () => {
    await fc.assert(
      fc.property(anyValue, anyValue, anyValue, (common, first, second) => {
        const live = { common, part: first }
        const before = snapshot(live)
        live.part = second
        const { value } = restoreSnapshot(snapshot(live, before))
        expect(identical(value, live)).toBe(true)
        expect(reachable(value).size).toBe(reachable(live).size)
        expect(identical(restoreSnapshot(before).value, { common, part: first })).toBe(true)
      }),
      many,
    )
  })

  it('needs a write exactly if the contents or their order have changed', async () => {
    await fc.assert(
      fc.property(anyValue, anyValue, (one, other) => {
        const before = snapshot(one)
        expect(needsWrite(snapshot(clone(one), before), before)).toBe(false)
        if (formatValue(one) !== formatValue(other))
          expect(needsWrite(snapshot(other, before), before)).toBe(true)
      }),
      many,
    )
    const before = snapshot({ a: 0 })
    expect(needsWrite(snapshot({ a: -0, b: undefined }, before), before)).toBe(false)
  })

  it('sees changes made in place, and is left intact by them', () => {
    class Counter {
      count = 0
    }
    const create = () => ({
      set: new Set([1]),
      map: new Map([['a', [1]]]),
      bytes: Buffer.of(1),
      at: new Date(0),
      counter: new Counter(),
    })
    const changes: ((state: ReturnType<typeof create>) => unknown)[] = [
      ({ set }) => set.add(2),
      ({ map }) => map.get('a')!.push(2),
      ({ bytes }) => bytes.fill(2),
      ({ at }) => at.setTime(1),
      ({ counter }) => counter.count++,
    ]
    for (const change of changes) {
      const state = create()
      const before = snapshot(state)
      expect(snapshot(state, before)).toBe(before)
      change(state)
      const after = snapshot(state, before)
      expect(needsWrite(after, before)).toBe(true)
      expect([restoreSnapshot(before).value, restoreSnapshot(after).value]).toStrictEqual([
        create(),
        state,
      ])
    }
  })

  it('shares what has stayed the same with the earlier one', () => {
    const log = [{ command: 'a' }, { command: 'b' }]
    const before = snapshot(log)
    log[1]!.command = 'c'
    const [earlier, later] = [before, snapshot(log, before)].map(
      ({ values }) => (values[0] as Snapshot).values,
    )
    expect(later![0]).toBe(earlier![0])
    expect(later![1]).not.toBe(earlier![1])
  })
})

describe('a snapshot of some fields', () => {
  it('is that of an object with these fields alone, in their order, as far as the record has them', () => {
    const record = { volatile: 1, log: ['a'], term: 2, votedFor: undefined }
    const kept = snapshotFields(record, ['term', 'votedFor', 'missing', 'log'], [])
    expect(JSON.stringify(restoreSnapshot(kept))).toBe('{"term":2,"log":["a"]}')
  })

  it('is the earlier one while none of them is written', () => {
    const record = { volatile: 1, log: ['a'], term: 2 }
    const before = snapshotFields(record, ['term', 'log'], [])
    record.volatile = 2
    expect(snapshotFields(record, ['term', 'log'], [], before)).toBe(before)
    record.log.push('b')
    expect(snapshotFields(record, ['term', 'log'], [], before)).not.toBe(before)
  })

  it('keeps a field that has become undefined', () => {
    const record: { vote: string | null | undefined } = { vote: null }
    const before = snapshotFields(record, ['vote'], [])
    record.vote = undefined
    expect(restoreSnapshot(snapshotFields(record, ['vote'], [], before))).toStrictEqual({
      vote: undefined,
    })
  })
})

describe('entries', () => {
  type Entry = { readonly term: number; readonly command: { readonly put: string } }
  const entry = (term: number, put = 'x'): Entry => ({ term, command: { put } })
  const of = (log: unknown, entries: readonly string[], earlier: Snapshot | null = null) =>
    snapshotFields({ log }, ['log'], entries, earlier)

  it('are frozen with all that is in them, and their list is not', () => {
    const log = [entry(1)]
    of(log, ['log'])
    expect(Object.isFrozen(log[0]!.command)).toBe(true)
    log.push(entry(2))
    expect(Object.isFrozen(log[1])).toBe(false)
  })

  it('are the same objects when they come back', () => {
    const first = entry(1)
    const { log } = restoreSnapshot(of([first], ['log'])) as { log: Entry[] }
    expect(log[0]).toBe(first)
    log.push(entry(2))
  })

  it('of a record are identified by key', () => {
    const chosen: Record<number, Entry> = { 3: entry(1), 1: entry(1) }
    const before = of(chosen, ['log'])
    expect(of(chosen, ['log'], before)).toBe(before)
    delete chosen[1]
    expect(restoreSnapshot(of(chosen, ['log'], before))).toEqual({ log: { 3: entry(1) } })
  })

  it('detect writes as accurately as a deep comparison', async () => {
    const change = fc.oneof(
      fc.record({ type: fc.constant('push' as const), term: fc.nat(2) }),
      fc.record({ type: fc.constant('cut' as const), at: fc.nat(4), count: fc.nat(2) }),
      fc.record({ type: fc.constant('replace' as const), at: fc.nat(4), term: fc.nat(2) }),
      fc.record({ type: fc.constant('copy' as const), at: fc.nat(4) }),
      fc.record({ type: fc.constant('nothing' as const) }),
    )
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 20 }), (changes) => {
        const log: Entry[] = []
        let known: Snapshot | null = null
        let compared: Snapshot | null = null
        for (const step of changes) {
          if (step.type === 'push') log.push(entry(step.term))
          else if (step.type === 'cut') log.splice(step.at, step.count)
          else if (step.type === 'replace' && step.at < log.length) log[step.at] = entry(step.term)
          else if (step.type === 'copy' && step.at < log.length)
            log[step.at] = structuredClone(log[step.at]!)
          const before: (Snapshot | null)[] = [known, compared]
          known = of(log, ['log'], known)
          compared = of(log, [], compared)
          if (before[0] && before[1])
            expect(needsWrite(known, before[0])).toBe(needsWrite(compared, before[1]))
          expect(restoreSnapshot(known)).toEqual({ log })
        }
      }),
    )
  })
})

it('an unreadable object that a restart replaces by its public fields needs no write', () => {
  const take = (record) => snapshotFields(record, ['value'], [])
  const durable = take({ value: Object.assign(new WeakMap(), { count: 1 }) })
  const restarted = restoreSnapshot(durable)
  expect(needsWrite(take(restarted), durable)).toBe(false)
  restarted.value.count++
  expect(needsWrite(take(restarted), durable)).toBe(true)
})
