import { expect, it } from 'vitest'
import {
  type PlacementFunction,
  type PlacementSuiteOptions,
  placementSuite,
} from '../../src/entries/conformance.ts'
import {
  boundedLoadsPlacement,
  hashRing,
  jumpPlacement,
  ketamaPlacement,
  maglevPlacement,
  moduloPlacement,
  type PlacementFactory,
  rendezvousPlacement,
} from '../../src/entries/consistent-hashing.ts'
import { check } from '../../src/testing/fast-check.ts'
import modulo, { place } from '../../templates/placement.ts'
import { findViolation } from './runs.ts'

const adapt =
  (create: PlacementFactory): PlacementFunction =>
  (members) => {
    const placement = create(members.map((id) => ({ id })))
    return (key, replicas) => placement.place(key, replicas)
  }

const moves: PlacementSuiteOptions = { except: ['minimal movement'] }
/** Bounded loads balances only the keys that it is given, so it needs those of the suite. */
const storedKeys = Array.from({ length: 2_000 }, (_, index) => `user:${index}`)

it.each<[string, PlacementFactory, PlacementSuiteOptions]>([
  ['a hash ring', hashRing, {}],
  ['ketama', ketamaPlacement, {}],
  ['rendezvous hashing', rendezvousPlacement, {}],
  ['jump hashing, in which only the last member can leave cheaply,', jumpPlacement, moves],
  ['Maglev, which trades movement for balance,', maglevPlacement, moves],
  ['bounded loads', (members) => boundedLoadsPlacement(members, storedKeys), moves],
  ['modulo hashing', moduloPlacement, moves],
])('%s passes', { tags: 'slow' }, (_name, create, options) => {
  expect(findViolation(placementSuite(adapt(create), options), 4)).toBeNull()
})

it('each property rejects a placement that breaks it', () => {
  const find = (placement: PlacementFunction) => findViolation(placementSuite(placement, moves), 5)
  expect(findViolation(modulo, 5)).toBe('minimal movement')
  expect(find((members) => (key, count) => place(members)(key, count).fill(members[0]!))).toBe(
    'distinct replicas',
  )
  expect(find((members) => (_key, count) => members.slice(0, count))).toBe(
    'independent of join order',
  )
  expect(find((members) => (_key, count) => members.toSorted().slice(0, count))).toBe('balance')
})

it('runs under fast-check, which shrinks a failure', { tags: 'slow' }, () => {
  const options = { seed: 1, runs: 5, corpus: false } as const
  expect(() => check(placementSuite(adapt(rendezvousPlacement)), options)).not.toThrow()
  expect(() => check(modulo, options)).toThrow(/minimal movement/)
})
