import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { fingerprint, stateFingerprint } from '../../../src/simulator/data/fingerprint.ts'

const where = () => 'a test'

describe('fingerprints', () => {
  it('of JSON values and bytes are the texts that stored checkpoints were made with', () => {
    const value = {
      b: [-0, undefined, Number.NaN, 'x'],
      a: Uint8Array.of(1, 2),
      c: undefined,
      d: { e: null },
    }
    expect(stateFingerprint(value, where)).toBe(
      '{"a":bytes[1,2],"b":[-0,undefined,NaN,"x"],"d":{"e":null}}',
    )
  })

  it('of states keep the order of sets and maps, which a handler can observe', () => {
    expect(stateFingerprint(new Set([1, 2]), where)).not.toBe(
      stateFingerprint(new Set([2, 1]), where),
    )
    expect(fingerprint(new Set([1, 2]))).toBe(fingerprint(new Set([2, 1])))
  })

  it('of states reject class instances, which other fingerprints compare by class and fields', () => {
    class Point {
      x = 1
    }
    expect(() => stateFingerprint({ at: [new Point()] }, where)).toThrow(
      'an instance of Point at at[0]',
    )
    expect(fingerprint(new Point())).not.toBe(fingerprint({ x: 1 }))
  })

  it('refuse what cannot be compared, with its path', () => {
    expect(() => fingerprint({ deep: [() => 1] }, where)).toThrow(
      'in a test, got a function at deep[0]',
    )
    expect(() => fingerprint({ cache: new WeakMap() }, where)).toThrow(
      'an instance of WeakMap at cache',
    )
  })

  it.each([() => () => 1, () => Symbol('a'), () => new WeakMap()])(
    'compare such values by identity if no location is given',
    (make) => {
      const part = make()
      expect(fingerprint({ part })).toBe(fingerprint({ part }))
      expect(fingerprint({ part })).not.toBe(fingerprint({ part: make() }))
    },
  )
})

describe('the fingerprint of a JSON value', () => {
  it('is its JSON with sorted keys, whatever the strings and however many the keys', async () => {
    const text = fc.oneof(fc.string({ maxLength: 20 }), fc.string({ unit: 'binary', maxLength: 4 }))
    const record = fc.dictionary(text, text, { maxKeys: 24, size: 'max' })
    await fc.assert(
      fc.property(record, (fields) => {
        const entries = Object.keys(fields)
          .sort()
          .map((name) => `${JSON.stringify(name)}:${JSON.stringify(fields[name])}`)
        expect(fingerprint(fields)).toBe(`{${entries.join()}}`)
      }),
      { seed: 1, numRuns: 300 },
    )
  })
})
