import { expect, test } from 'vitest'
import {
  createStoreChangeDetector,
  dirtyBits,
} from '../../../src/protocols/consistent-hashing/store-change-detector.ts'

const view = { number: 1, members: [{ id: 'n1' }], base: [], rebuilding: [], complete: false }
const store = { view, incarnation: 7, acknowledged: null }

test('the first observation marks everything dirty, and an unrelated change marks nothing', () => {
  const detector = createStoreChangeDetector()
  expect(detector.of(store)).toBe(dirtyBits.view | dirtyBits.acknowledgements)
  expect(detector.of({ ...store, cells: { k: 1 } })).toBe(0)
})

test('a different view number, or no view, sets the view bit', () => {
  const detector = createStoreChangeDetector()
  detector.of(store)
  expect(detector.of({ ...store, view: { ...view, number: 2 } })).toBe(dirtyBits.view)
  expect(detector.of({ ...store, view: null })).toBe(dirtyBits.view)
})

test('a completed view, a new incarnation or an acknowledgement sets the acknowledgements bit', () => {
  const detector = createStoreChangeDetector()
  detector.of(store)
  const complete = { ...store, view: { ...view, complete: true } }
  expect(detector.of(complete)).toBe(dirtyBits.acknowledgements)
  const reborn = { ...complete, incarnation: 8 }
  expect(detector.of(reborn)).toBe(dirtyBits.acknowledgements)
  const acknowledging = { ...reborn, acknowledged: { key: 'k', counter: 1, writer: 'c1' } }
  expect(detector.of(acknowledging)).toBe(dirtyBits.acknowledgements)
  expect(detector.of(acknowledging)).toBe(0)
})

test('for the membership service, only view changes count', () => {
  const detector = createStoreChangeDetector()
  const service = { view, queue: [], transferred: [], admitted: {}, sequences: {} }
  detector.of(service)
  expect(detector.of({ ...service, transferred: ['n1'] })).toBe(0)
  expect(detector.of({ ...service, view: { ...view, complete: true } })).toBe(
    dirtyBits.acknowledgements,
  )
})
