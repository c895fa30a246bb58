import { expect, it } from 'vitest'
import { listChildren } from '../../../../src/catalogue/systems/zookeeper/tree.ts'
import {
  cluster,
  guardedStore,
  lockWorker,
  Simulation,
  scenario,
  seconds,
} from '../../../../src/engine.ts'
import {
  type ZookeeperServer,
  zookeeper,
  zookeeperCluster,
  zookeeperLock,
} from '../../../../src/entries/zookeeper.ts'
import { runUsers } from '../scripted-user.ts'

it('a release wakes one waiter: each watches the znode before its own, and no other', () => {
  const worker = lockWorker(zookeeperLock)({
    service: { servers: ['z1'] },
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

const ensemble = zookeeperCluster({ servers: 1 })
const lock = (name: string) => ({ type: 'lock', name })

it('a lock is named by a path, and does not wait for a lock with a longer path', () => {
  const { received } = runUsers(zookeeperLock, ensemble, {
    ann: { 1000: lock('/shop/orders/0') },
    bob: { 1100: lock('shop/orders/0'), 1200: lock('/shop/orders') },
  })
  expect(received).toMatchObject({
    ann: [{ name: '/shop/orders/0' }],
    bob: [{ name: '/shop/orders' }],
  })
})

it('a request that is repeated while it waits keeps its place in the queue', () => {
  const { received } = runUsers(zookeeperLock, ensemble, {
    ann: { 1000: lock('a'), 1300: { type: 'unlock', name: 'a' } },
    bob: { 1100: lock('a'), 1200: lock('a') },
  })
  expect(received.bob).toMatchObject([{ type: 'locked', token: 2 }])
})

it.each([
  [{ 1000: lock('/') }, "a lock's name"],
  [{ 1000: lock('a'), 1100: lock('a') }, 'not reentrant'],
])('reports a misuse: %j', (ann, message) => {
  expect(runUsers(zookeeperLock, ensemble, { ann }).violations[0]?.message).toContain(message)
})
