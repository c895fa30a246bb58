import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  gCounter,
  gSet,
  type KnownUpdate,
  lwwRegister,
  mvRegister,
  orSet,
  pnCounter,
  type ReplicatedType,
} from '../../../../src/entries/crdts.ts'

const by = (replica: string, now = 0) => ({ replica, now })
const added = (value: number) => ({ f: 'add', value }) as const

const amount = fc.integer({ min: 0, max: 5 }).map(added)
const written = fc.constantFrom('a', 'b', 'c').map((value) => ({ f: 'write', value }) as const)
const element = fc.record({ f: fc.constantFrom('add', 'remove'), value: fc.constantFrom('x', 'y') })
const types: readonly (readonly [
  ReplicatedType<unknown, unknown, unknown>,
  fc.Arbitrary<unknown>,
])[] = [
  [gCounter(), amount],
  [pnCounter(), amount],
  [lwwRegister(), written],
  [mvRegister(), written],
  [gSet(), element.map(({ value }) => ({ f: 'add', value }))],
  [orSet(), element],
]

describe.each(types.map(([type, update]) => [type.name, type, update] as const))(
  '%s',
  (_name, type, update) => {
    /** The states of three replicas after random updates and merges. */
    const states = fc
      .array(fc.tuple(fc.nat(2), fc.nat(2), update), { maxLength: 12 })
      .map((steps) => {
        const all = [type.initial, type.initial, type.initial]
        for (const [place, from, made] of steps) {
          const heard = type.merge(all[place], all[from])
          all[place] = type.merge(heard, type.delta(heard, made, by(`n${place + 1}`, 1)))
        }
        return all as [unknown, unknown, unknown]
      })
    const valueIn = (...merged: unknown[]) => type.value(merged.reduce((a, b) => type.merge(a, b)))

    it('matches its specification, evaluated in one batch or incrementally', {
      tags: 'slow',
    }, async () => {
      await fc.assert(
        fc.property(
          fc.array(fc.tuple(fc.nat(2), fc.nat(2), fc.nat(5), update), { size: 'medium' }),
          (steps) => {
            const replicas = [0, 1, 2].map(() => ({
              data: type.initial,
              known: [] as KnownUpdate[],
              tally: type.follow!(),
            }))
            for (const [id, [place, from, now, made]] of steps.entries()) {
              const [own, other] = [replicas[place]!, replicas[from]!]
              const news = other.known.filter((known) => !own.known.includes(known))
              const saw: Record<string, number> = {}
              for (const { replica } of [...own.known, ...news])
                saw[replica] = (saw[replica] ?? 0) + 1
              const author = by(`n${place + 1}`, now)
              const heard = type.merge(own.data, other.data)
              own.data = type.merge(heard, type.delta(heard, made, author))
              news.unshift({ ...author, id: String(id), update: made, saw })
              own.known.push(...news)
              expect([own.tally(news), type.meaning(own.known)]).toEqual([
                valueIn(own.data),
                valueIn(own.data),
              ])
            }
          },
        ),
        { numRuns: 20 },
      )
    })

    it('merging is commutative, associative and idempotent', async () => {
      await fc.assert(
        fc.property(states, ([a, b, c]) => {
          expect(valueIn(a, b)).toEqual(valueIn(b, a))
          expect(valueIn(type.merge(a, b), c)).toEqual(valueIn(a, type.merge(b, c)))
          expect(valueIn(a, b, a)).toEqual(valueIn(a, b))
        }),
        { numRuns: 200 },
      )
    })
  },
)

it('a counter has an entry for each replica: +3 +4 at n1, +2 +7 +1 at n2 are 7 and 10', () => {
  const { initial, delta, merge, value } = pnCounter()
  const count = (replica: string, values: readonly number[]) =>
    values.reduce((state, more) => merge(state, delta(state, added(more), by(replica))), initial)
  const both = merge(count('n1', [3, 4]), count('n2', [2, 7, 1]))
  expect(both.up).toEqual({ n1: 7, n2: 10 })
  expect(value(both)).toBe(17)
})

it('of two writes with equal timestamps, the lower replica id wins in either merge order', () => {
  const { initial, delta, merge, value } = lwwRegister()
  const a = delta(initial, { f: 'write', value: 'a' }, by('n1', 5))
  const b = delta(initial, { f: 'write', value: 'b' }, by('n2', 5))
  expect([value(merge(a, b)), value(merge(b, a))]).toEqual(['a', 'a'])
  expect(value(merge(a, delta(a, { f: 'write', value: 'later' }, by('n2', 1))))).toBe('later')
})

it('an element that was removed wherever it was added does not come back through a third replica', () => {
  const { initial, delta, merge, value } = orSet()
  const after = (state: typeof initial, f: 'add' | 'remove', replica: string) =>
    merge(state, delta(state, { f, value: 'x' }, by(replica)))
  const a = after(initial, 'add', 'a')
  const b = after(initial, 'add', 'b')
  const c = a
  const without = merge(after(a, 'remove', 'a'), b)
  expect(value(merge(after(b, 'remove', 'b'), merge(without, c)))).toEqual([])
})

it('a last-writer-wins register orders first writes whose clocks are before the epoch', () => {
  const { delta, merge, value } = lwwRegister()
  const write = (replica: string, now: number) =>
    delta(null, { f: 'write', value: replica }, { replica, now })
  expect(value(merge(write('n1', -9), write('n2', -5)))).toBe('n2')
})

it('grow-only types refuse to shrink', () => {
  expect(() => gCounter().delta({}, added(-1), by('n1'))).toThrow('pnCounter')
  expect(() => gSet().delta([], { f: 'remove', value: 'x' } as never, by('n1'))).toThrow('orSet')
})

it('every type refuses a bare value as an update', () => {
  for (const create of [gCounter, pnCounter, lwwRegister, mvRegister, gSet, orSet]) {
    const { initial, delta } = create()
    expect(() => delta(initial as never, 1 as never, { replica: 'n1', now: 0 })).toThrow(
      /an update of .* such as \{ f: /,
    )
  }
})
