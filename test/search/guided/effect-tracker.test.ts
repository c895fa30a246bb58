import { expect, it } from 'vitest'
import { EffectTracker } from '../../../src/search/guided/effect-tracker.ts'

/** Returns how often each step's effect has occurred, given the state before the first and after each. */
function countEffects(states: unknown[]): number[] {
  const tracker = new EffectTracker(['alice', 'bob'])
  return states.map((state) => tracker.onStep(state).count).slice(1)
}

const largeTable = Object.fromEntries(Array.from({ length: 1_000 }, (_, index) => [index, index]))

it.each([
  ['a record', (leases) => ({ leases })],
  ['a record with numbered keys', ({ alice, bob }) => ({ leases: { s1: alice, s2: bob } })],
  ['a Map', (leases) => ({ leases: new Map(Object.entries(leases)) })],
  ['a Set', (leases) => ({ leases: new Set(Object.values(leases)) })],
  ['an array', (leases) => ({ leases: Object.values(leases) })],
  ['a deep field', (leases) => ({ core: { data: { table: { leases } } } })],
  ['a field between large ones', (leases) => ({ before: largeTable, leases, after: largeTable })],
  ['the newest entries of a large record', (leases) => ({ ...largeTable, ...leases })],
])('tells a revocation from renewals in %s', (_name, spell) => {
  const steps = [
    [0, 0, 'held'],
    [1, 0, 'held'],
    [1, 2, 'held'],
    [1, 2, 'held'],
    [1, 2, 'revoked'],
    [3, 2, 'revoked'],
  ]
  const states = steps.map(([first, second, status]) =>
    spell({ alice: { renewedAt: first, status: 'held' }, bob: { renewedAt: second, status } }),
  )
  expect(countEffects(states)).toEqual([1, 2, 0, 1, 3])
})

it('tells steps apart by their messages if the state is hidden', () => {
  const tracker = new EffectTracker([])
  tracker.onStep({})
  const effects = [0, 0, 1].map((messageClass) => {
    tracker.onSend(messageClass)
    return tracker.onStep({})
  })
  expect(effects).toEqual([1, 2, 1].map((count) => ({ count, changesState: false })))
})

it('sees changes beside a cycle', () => {
  const states = [1, 2, 3].map((term) => {
    const state = { self: {}, term }
    state.self = state
    return state
  })
  expect(countEffects(states)).toEqual([1, 2])
})

it('sees one key replace another', () => {
  expect(countEffects([{ s1: true }, { s2: true }])).toEqual([1])
})

it('reads only the size of a large set', () => {
  const createSet = (length, first) => new Set(Array.from({ length }, (_, index) => first + index))
  expect(countEffects([createSet(2_000, 0), createSet(2_000, 1), createSet(2_001, 1)])).toEqual([
    0, 2,
  ])
})
