import { inspect } from 'node:util'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  type StructuredClone,
  wrapStructuredClone,
} from '../../../src/simulator/data/structured-clone.ts'
import { createTrackedProxy } from '../../../src/simulator/data/tracked-proxy.ts'

const wrapped = wrapStructuredClone(structuredClone as StructuredClone) as typeof structuredClone

function expectNativeResult(value: unknown): void {
  const options = { depth: null, showHidden: true }
  expect(inspect(wrapped(value), options)).toBe(inspect(structuredClone(value), options))
}

it('copies any value as the native function does', async () => {
  const values = fc.anything({
    maxKeys: 3,
    withBigInt: true,
    withBoxedValues: true,
    withDate: true,
    withMap: true,
    withNullPrototype: true,
    withSparseArray: true,
  })
  await fc.assert(fc.property(values, expectNativeResult), { numRuns: 500 })
})

it.each([
  ['a field named __proto__', JSON.parse('{ "__proto__": { "term": 1 } }')],
  ['a symbol as a key', { [Symbol('key')]: 1 }],
  ['an array with holes and a field', Object.assign(new Array(3), { 1: -0, term: 1 })],
  ['a Map in a record', { votes: new Map([['n1', 1]]) }],
])('copies %s as the native function does', (_name, value) => expectNativeResult(value))

it('calls the native function only for a large tree, and shares nothing with the original', () => {
  const copy = wrapStructuredClone(() => 'native') as typeof structuredClone
  const entry = { term: 1, voters: ['n1', 'n2'] }
  expect(copy(entry)).toEqual(entry)
  expect(copy(entry).voters).not.toBe(entry.voters)
  expect(copy({ ...new Array(100).fill(0) })).toBe('native')
})

it('keeps shared references, also through a tracked proxy', () => {
  const entry = { term: 1 }
  for (const alias of [entry, createTrackedProxy(entry, {})]) {
    const [first, second] = wrapped([entry, alias])
    expect(first).toBe(second)
  }
})

it('calls a getter once', () => {
  let calls = 0
  expect(
    wrapped({
      get count() {
        return ++calls
      },
      votes: new Set(),
    }).count,
  ).toBe(1)
})

it('reads the fields of another proxy through its trap', () => {
  const proxy = new Proxy({ term: 1 }, { get: (_target, key) => (key === 'term' ? 2 : undefined) })
  expect(wrapped(proxy)).toEqual({ term: 2 })
})

it.each([() => {}, Symbol('value')])('rejects %s', (value) => {
  expect(() => wrapped({ value })).toThrow(expect.objectContaining({ name: 'DataCloneError' }))
})

it('transfers buffers', () => {
  const buffer = new ArrayBuffer(8)
  wrapped({}, { transfer: [buffer] })
  expect(buffer.byteLength).toBe(0)
})
