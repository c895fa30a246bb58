import { expect, it } from 'vitest'
import { type ZookeeperServer, zookeeper, zookeeperLock } from '../../../src/entries/zookeeper.ts'
import {
  cluster,
  guardedStore,
  lockWorker,
  Simulation,
  scenario,
  seconds,
} from '../../../src/index.ts'
import { listChildren } from '../../../src/systems/zookeeper/tree.ts'

it('a release wakes one waiter: each watches the znode before its own, and no other', () => {
  const worker = lockWorker(zookeeperLock)({
    service: { ensemble: ['z1'] },
    store: 'store',
    writes: 1_000,
  })
  const nodes = { z1: zookeeper(), ...cluster(5, worker, 'worker'), store: guardedStore() }
  const run = new Simulation(scenario({ title: 'Four wait', nodes, until: seconds(2) }), {
    seed: 1,
  })
  run.runUntil(seconds(2))
  const { tree, clients } = run.states.z1 as ZookeeperServer
  const queue = listChildren(tree, '/store')
    .sort((a, b) => Number(a.slice(-10)) - Number(b.slice(-10)))
    .map((name) => `/store/${name}`)
  const watched = Object.values(clients).flatMap(({ watches }) => Object.values(watches).flat())
  expect(queue).toHaveLength(5)
  expect(watched.sort()).toEqual(queue.slice(0, -1).sort())
})
