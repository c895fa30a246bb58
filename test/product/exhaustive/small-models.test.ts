import { guardedStore, type Scenario, sometimes, verify } from 'lightcone'
import { expect, it } from 'vitest'
import chubby from '../../../scenarios/chubby/verify/a-write-and-a-cached-read.ts'
import crdts from '../../../scenarios/crdts/verify/an-element-is-added-and-removed-twice.ts'
import leaseLock from '../../../scenarios/lease-lock/verify/two-workers-and-one-server.ts'
import primary from '../../../scenarios/primary-backup/verify/a-write-and-a-takeover.ts'
import ranges from '../../../scenarios/ranges/verify/a-split-between-a-write-and-a-read.ts'
import viewstamped from '../../../scenarios/viewstamped-replication/verify/a-write-and-a-view-change.ts'
import zookeeper from '../../../scenarios/zookeeper/verify/a-write-and-a-watched-read.ts'
import { selectRules as chubbyRules } from '../../../src/catalogue/systems/chubby/bugs.ts'
import { selectRules as crdtsRules } from '../../../src/catalogue/systems/crdts/bugs.ts'
import { selectRules as rangesRules } from '../../../src/catalogue/systems/ranges/bugs.ts'
import { selectRules as zookeeperRules } from '../../../src/catalogue/systems/zookeeper/bugs.ts'

// No TLA+ model supplies these counts, and a change of state layout may move them. The bounds, half
// of the counts, catch a model that has stopped exploring.
it.each<[string, number, Scenario]>([
  ['chubby', 350, chubby],
  ['zookeeper', 1_700, zookeeper],
  ['lease-lock', 280_000, leaseLock],
  ['ranges', 6_000, ranges],
  ['crdts', 55_000, crdts],
  ['primary-backup', 25_000, primary],
  ['viewstamped-replication', 6_000, viewstamped],
])(
  'the small model of %s is verified in over %i states',
  { timeout: 600_000 },
  (_, statesMin, world) => {
    const { verdict, states } = verify(world)
    expect(verdict).toBe('verified')
    expect(states).toBeGreaterThan(statesMin)
  },
)

it.each<[string, Scenario, ((bug: string) => object) | undefined]>([
  ['changes-without-waiting-for-caches', chubby, chubbyRules],
  ['shows-before-it-tells', zookeeper, zookeeperRules],
  ['reads-whatever-the-epoch', ranges, rangesRules],
  ['keeps-what-both-have', crdts, crdtsRules],
  ['answers-before-the-backups-have-it', primary, undefined],
])('a small model is large enough to show %s', (bug, world, selectRules) => {
  const planted = selectRules ? { rules: selectRules(bug) } : { bug }
  const nodes = Object.entries(world.nodes).map(([id, spec]) => [
    id,
    spec.definition.client
      ? spec
      : { ...spec, options: { ...(spec.options as object), ...planted } },
  ])
  expect(verify({ ...world, nodes: Object.fromEntries(nodes) }).verdict).toBe('violated')
})

it('a lease expires in the small model of lease locks', () => {
  expect(verify({ ...leaseLock, reaches: [sometimes('a lease ends')] }).witnesses).toHaveLength(1)
})

it('without token checks, a lease lock admits a late write after 20 steps', () => {
  const nodes = { ...leaseLock.nodes, store: guardedStore({ checksTokens: false }) }
  expect(verify({ ...leaseLock, nodes }).violations).toMatchObject([{ depth: 20, replays: true }])
})
