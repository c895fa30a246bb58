import { inspect } from 'node:util'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { clone, cloneGraph } from '../../src/simulator/data/clone.ts'
import { equal, identical } from '../../src/simulator/data/equal.ts'
import { fingerprint, stateFingerprint } from '../../src/simulator/data/fingerprint.ts'
import { formatValue } from '../../src/simulator/data/format.ts'
import { deepFreeze } from '../../src/simulator/data/freeze.ts'
import { deserialize, serialize } from '../../src/simulator/data/serialize.ts'
import { snapshot } from '../../src/simulator/data/snapshot.ts'
import { validate } from '../../src/simulator/data/validate.ts'
import { cases } from '../cases.ts'
import { data, graph, reachable, reverse } from './data/values.ts'

const where = () => 'a test'
const manyRuns = { numRuns: cases(1_500) }
const anyValue = fc.oneof(data, graph)

/** An independent description of a value: contents, order and cycles. */
const describeFully = (value: unknown) =>
  inspect(value, { depth: null })
    .replace(/DataView \{[^}]*\}\s*\}/g, 'DataView')
    .replace(/\s/g, '')

describe('equal', () => {
  it('ignores the order of keys, entries and members', async () => {
    await fc.assert(
      fc.property(data, (value) => equal(value, reverse(value))),
      manyRuns,
    )
  })

  it('is symmetric, and holds exactly if the fingerprints are the same', async () => {
    await fc.assert(
      fc.property(data, data, (a, b) => {
        expect(equal(a, b)).toBe(equal(b, a))
        expect(fingerprint(a) === fingerprint(b)).toBe(equal(a, b))
        expect(fingerprint(reverse(a))).toBe(fingerprint(a))
      }),
      manyRuns,
    )
  })

  it('follows from equal state fingerprints, which follow from being identical', async () => {
    await fc.assert(
      fc.property(data, data, fc.boolean(), (a, other, isReversed) => {
        const b = isReversed ? reverse(a) : other
        const isSameState = stateFingerprint(a, where) === stateFingerprint(b, where)
        if (identical(a, b))
          expect([isSameState, describeFully(a)]).toEqual([true, describeFully(b)])
        if (isSameState) expect(equal(a, b)).toBe(true)
      }),
      manyRuns,
    )
  })
})

describe('a clone', () => {
  it('is identical to the original, shares no object with it, and has as many objects', async () => {
    await fc.assert(
      fc.property(anyValue, fc.boolean(), (value, isFrozen) => {
        if (isFrozen) deepFreeze(value)
        const copy = clone(value)
        expect(identical(copy, value)).toBe(true)
        expect(describeFully(copy)).toBe(describeFully(value))
        const originals = reachable(value)
        const copies = [...reachable(copy)]
        expect(copies.filter((object) => originals.has(object) || Object.isFrozen(object))).toEqual(
          [],
        )
        expect(copies.length).toBe(originals.size)
      }),
      manyRuns,
    )
  })

  it('that shares with an earlier one is identical to the original, and leaves the earlier intact', {
    tags: 'slow',
  }, async () => {
    await fc.assert(
      fc.property(anyValue, anyValue, anyValue, (common, first, second) => {
        const before = cloneGraph({ common, value: first }).copy
        const after = cloneGraph({ common, value: second }, undefined, before).copy
        expect(describeFully(after)).toBe(describeFully({ common, value: second }))
        expect(describeFully(before)).toBe(describeFully({ common, value: first }))
      }),
      manyRuns,
    )
  })
})

describe('serialized text', () => {
  it('round-trips to an equal value with the same order', async () => {
    await fc.assert(
      fc.property(anyValue, (value) => {
        const back = deserialize(serialize(value))
        expect(equal(back, value)).toBe(true)
        expect(formatValue(back)).toBe(formatValue(value))
      }),
      manyRuns,
    )
  })

  it('equals JSON.stringify for a JSON value, as does formatValue', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        expect([serialize(value), formatValue(value)]).toEqual([
          JSON.stringify(value),
          JSON.stringify(value),
        ])
      }),
    )
  })

  it.each([
    '{"$lightcone":"Rope"}',
    '{"$lightcone":"Map","value":[1]}',
    '{"$lightcone":"cycle","value":1}',
  ])('is refused if it is malformed: %s', (text) =>
    expect(() => deserialize(text)).toThrow(SyntaxError),
  )
})

describe('a snapshot', () => {
  it('is identical to the value, leaves the previous one intact and shares what is unchanged', async () => {
    await fc.assert(
      fc.property(anyValue, anyValue, anyValue, (common, first, second) => {
        const live = { common: [common], value: first }
        const before = snapshot(live)
        expect(snapshot(live, before)).toBe(before)
        live.value = second
        const after = snapshot(live, before)
        expect(identical(after, live)).toBe(true)
        expect(identical(before, { common: [common], value: first })).toBe(true)
        expect(after.common).toBe(before.common)
        const originals = reachable(live)
        expect([...reachable(after)].filter((object) => originals.has(object))).toEqual([])
        expect([...originals].filter(Object.isFrozen)).toEqual([])
      }),
      manyRuns,
    )
  })
})

describe('validate', () => {
  it('accepts all data, which survives structuredClone', async () => {
    await fc.assert(
      fc.property(anyValue, (value) => {
        validate(value, where)
        expect(stateFingerprint(structuredClone(value), where)).toBe(stateFingerprint(value, where))
      }),
      manyRuns,
    )
  })

  it.each([
    [{ queue: [{ done() {} }] }, 'a function at queue[0].done'],
    [{ byId: new Map([['a b', new (class Job {})()]]) }, 'an instance of Job at byId.get("a b")'],
    [{ 'a b': new Set([Symbol()]) }, 'a symbol at ["a b"].values()[0]'],
    [{ counts: new (class Counts extends Map {})() }, 'an instance of Counts at counts'],
    [{ seen: new WeakSet() }, 'an instance of WeakSet at seen'],
    [
      {
        log: {
          get size() {
            return 1
          },
        },
      },
      "a record with the accessor 'size' at log",
    ],
  ])('names what is not data, and its path: $1', (value, text) => {
    expect(() => validate(value, where)).toThrow(`in a test, got ${text};`)
  })
})

describe('a frozen value', () => {
  it('refuses changes to its maps and sets, and to what is in them', () => {
    const value = { byName: new Map([['a', new Set([[1]])]]) }
    deepFreeze(value)
    const set = value.byName.get('a')!
    for (const change of [
      () => value.byName.clear(),
      () => set.add([]),
      () => [...set][0]!.push(2),
    ])
      expect(change).toThrow(TypeError)
  })
})
