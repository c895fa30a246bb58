import { expect, it } from 'vitest'
import { zookeeperClient, zookeeperCluster } from '../../../src/entries/zookeeper.ts'
import { at, delayMessages, isolate, ms, seconds } from '../../../src/index.ts'
import { runUsers, type Script } from '../scripted-user.ts'

const { nodes, client } = zookeeperCluster({ servers: 1, tick: ms(200) })
const ensemble = { nodes, client: { ...client, sessionTimeout: seconds(1) } }
const watch = (about: string) => ({ type: 'exists', path: '/go', watch: true, about })
const create = { type: 'create', path: '/go', data: '' }

const run = (scripts: Record<string, Script>, ...faults: unknown[]) =>
  runUsers(zookeeperClient, ensemble, scripts, faults).received

it('each watcher of a path is notified once', () => {
  const { ann } = run({
    ann: { 1000: watch('cache'), 1010: watch('barrier'), 1020: watch('cache') },
    bob: { 1100: create },
  })
  expect(ann!.filter(({ type }) => type === 'changed')).toMatchObject([
    { about: 'cache', change: { type: 'created' } },
    { about: 'barrier', change: { type: 'created' } },
  ])
})

it('each watcher learns that its session has expired', () => {
  const { ann } = run(
    { ann: { 1000: watch('cache'), 1010: watch('barrier') } },
    at(ms(1_100), isolate('ann')),
  )
  const change = { type: 'sessionExpired', path: '/go' }
  expect(ann!.slice(2)).toMatchObject([
    { about: 'cache', change },
    { about: 'barrier', change },
  ])
})

it('a write that was sent when the session expires has an unknown outcome', () => {
  // The session counts from the connect request, so it expires soon after a late response.
  const { ann, bob } = run(
    { ann: { 1: create }, bob: { 3000: { type: 'exists', path: '/go' } } },
    at(0, delayMessages({ type: 'connected', to: ['ann'], by: ms(900), lasts: seconds(1) })),
    at(0, delayMessages({ type: 'reply', to: ['ann'], by: ms(900), lasts: seconds(2) })),
  )
  expect(ann).toMatchObject([{ why: 'connectionLoss' }])
  expect(bob![0]!.value).not.toBeNull()
})
