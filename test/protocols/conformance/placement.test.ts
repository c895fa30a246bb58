import { createHash } from 'node:crypto'
import { expect, it } from 'vitest'
import { planOf, simulate } from '../../../src/engine.ts'
import {
  type PlacementFunction,
  type PlacementSuiteOptions,
  placementSuite,
} from '../../../src/entries/conformance.ts'
import {
  boundedLoadsPlacement,
  hashRing,
  jumpPlacement,
  ketamaPlacement,
  maglevPlacement,
  moduloPlacement,
  type PlacementFactory,
  rendezvousPlacement,
} from '../../../src/entries/consistent-hashing.ts'
import { check } from '../../../src/front-ends/testing/fast-check.ts'
import { listSeeds, runCampaign } from '../../../src/search/campaign/campaign.ts'
import modulo, { place } from '../../../templates/placement.ts'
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
  const suite = placementSuite(adapt(create), options)
  expect(findViolation(suite, 4)).toBeNull()
  expect(findViolation(suite, 1, { rough: true })).toBeNull()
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

const hash = (text: string) => createHash('md5').update(text).digest().readUInt32BE(0)

/** Keeps one member for each position, so the later of two that collide wins. */
const collidingRing: PlacementFunction = (members) => {
  const owners = new Map<number, string>()
  for (const member of members)
    for (let index = 0; index < 160; index++) owners.set(hash(`${member}#${index}`), member)
  const points = Uint32Array.from(owners.keys()).sort()
  return (key, replicas) => {
    const position = hash(key)
    let next = Math.max(
      0,
      points.findIndex((point) => point >= position),
    )
    const nodes = new Set<string>()
    while (nodes.size < Math.min(replicas, members.length))
      nodes.add(owners.get(points[next++ % points.length]!)!)
    return [...nodes]
  }
}

const onlyOrder: PlacementSuiteOptions = {
  except: ['distinct replicas', 'minimal movement', 'balance'],
}

const runSuite = (placement: PlacementFunction, options = onlyOrder) =>
  runCampaign(placementSuite(placement, options), { seeds: listSeeds(1, 20), firstGuidedRun: 1 })
    .batch

it('finds a collision on a ring with one large membership', { tags: 'slow' }, () => {
  expect(runSuite(collidingRing)).toMatchObject({ seeds: 20, roughRuns: 1, failed: 1 })
  expect(runSuite((members) => collidingRing(members.toSorted()))).toMatchObject({
    roughRuns: 1,
    failed: 0,
  })
})

it('bounds the work on the large membership, and omits it with its property', () => {
  let lookups = 0
  const counting: PlacementFunction = (members) => (key, replicas) => {
    if (members.length > 10) lookups++
    return place(members)(key, replicas)
  }
  runSuite(counting, { except: ['independent of join order', 'minimal movement', 'balance'] })
  expect(lookups).toBe(0)
  expect(runSuite(counting)).toMatchObject({ roughRuns: 1, failed: 0 })
  expect(lookups).toBe(900)
})

it('looks up more keys in the large membership if it may ask for few replicas', () => {
  const differsInLateKey: PlacementFunction = (members) => (key) =>
    members.length > 10 && key === 'user:1999' ? [members[0]!] : ['node-1']
  const suite = placementSuite(differsInLateKey, { ...onlyOrder, replicas: 1 })
  expect(findViolation(suite, 1, { rough: true })).toBe('independent of join order')
})

it('lets a placement refuse the large membership', () => {
  const limited: PlacementFunction = (members) => {
    if (members.length > 64) throw new RangeError('Too many members.')
    return place(members)
  }
  expect(runSuite(limited)).toMatchObject({
    failed: 0,
    diagnostics: [{ code: 'not-searched', subject: 'large-membership' }],
  })
})

it('asks a table of fixed size for no more replicas than it has members', () => {
  let replicasMax = 0
  runSuite((members) => {
    const lookUp = place(members.toSorted().slice(0, 32))
    return (key, replicas) => {
      replicasMax = Math.max(replicasMax, replicas)
      return lookUp(key, replicas)
    }
  })
  expect(replicasMax).toBe(32)
})

it('asks for no more replicas than the option allows', { tags: 'slow' }, () => {
  const counts = new Set<number>()
  const primaryOnly: PlacementFunction = (members) => {
    const lookUp = place(members)
    return (key, replicas) => {
      counts.add(replicas)
      return lookUp(key, 1)
    }
  }
  expect(runSuite(primaryOnly, { ...moves, replicas: 1 })).toMatchObject({
    roughRuns: 1,
    failed: 0,
  })
  expect([...counts]).toEqual([1])
  expect(simulate(placementSuite(primaryOnly, moves), { seed: 1 }).violations[0]).toMatchObject({
    property: 'distinct replicas',
    message: expect.stringContaining('replicas: 1'),
  })
})

it.each([
  ['Math.random', () => Math.random()],
  ['Date.now', () => Date.now()],
])('says that a placement which calls %s must be a function of its members', (name, call) => {
  const suite = placementSuite((members) => {
    call()
    return place(members)
  })
  const [{ message, property }] = simulate(suite, { seed: 1 }).violations
  // Saved failures name this property.
  expect(property).toBe('distinct replicas')
  expect(message).toContain('must be a function of its members')
  expect(message).toContain(name)
  expect(message).not.toContain('ctx.')
})

it('a message on movement says who joined or left', () => {
  const describeMovement = (placement: PlacementFunction) => {
    const suite = placementSuite(placement, { except: ['independent of join order', 'balance'] })
    const plan = { ...planOf(suite, 1), operations: { membership: ['a', 'b', 'c'] } }
    return simulate(suite, { plan }).violations[0].message
  }
  expect(describeMovement(place)).toMatch(/^c joins\. /)
  expect(describeMovement(adapt(jumpPlacement))).toMatch(/^a leaves\. /)
})
