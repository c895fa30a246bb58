import { consensusSuite } from 'lightcone/conformance'
import { program } from 'lightcone/host'
import { checkConformance } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { catchFailure } from '../../../real-code/inline/run-once.ts'

const few = { corpus: false, seeds: 4, servers: [3] } as const
const only = (faults: string) => ({ ...few, swarm: { faults: [faults], outage: [5] } })

/** A two-phase set that gossips its whole state, with a planted bug or none. */
function createGossipSet(bug?: string) {
  return {
    start(node, { peers, delay }) {
      const state = node.load('state') ?? { added: [], removed: [] }
      const save = () => bug === 'no disk' || node.save('state', state)
      node.onMessage(async ({ added, removed }) => {
        const missing = added.filter((item) => !state.added.includes(item))
        if (bug === 'checks before it waits') await delay()
        state.added.push(...missing)
        if (bug !== 'no tombstones') state.removed = [...new Set([...state.removed, ...removed])]
        save()
      })
      const gossip = () => {
        for (const peer of peers) node.send(peer, state)
      }
      if (bug !== 'no repair') setInterval(gossip, 400)
      const commit = () => {
        save()
        gossip()
      }
      return { state, commit }
    },
    submit({ state, commit }, item) {
      state.added.push(item)
      commit()
    },
    remove({ state, commit }, item) {
      if (bug === 'no tombstones') state.added = state.added.filter((other) => other !== item)
      else state.removed.push(item)
      commit()
    },
    read: ({ state }) => state.added.filter((item) => !state.removed.includes(item)),
  }
}

/** A log that `server` orders. As consensus, it decides its first item. */
function createSequencer(bug?: string) {
  return {
    server(node) {
      const log: string[] = []
      node.onMessage((item) => {
        if (item !== null && !(bug === 'drops items' && item.endsWith('3'))) log.push(item)
        return log
      })
    },
    start(node) {
      const replica = { node, log: [] as string[] }
      const adopt = (log) => log.length > replica.log.length && (replica.log = log)
      setInterval(() => node.call('server', null).then(adopt, () => {}), 300)
      return replica
    },
    submit(replica, item) {
      if (bug === 'applies early') replica.log.push(item)
      return replica.node.call('server', item)
    },
    read: ({ log }) => log,
  }
}

const asConsensus = (adapter) => ({ ...adapter, read: ({ log }) => log[0] })

it('passes a correct set', { tags: 'slow' }, async () => {
  const { seeds, failed } = await checkConformance('sync', createGossipSet(), {
    ...only('none'),
    seeds: 1,
    servers: [2],
  })
  expect([seeds, failed]).toEqual([1, 0])
})

describe('under faults', { tags: 'slow' }, () => {
  it('passes correct implementations', async () => {
    const options = { corpus: false, seeds: 8 } as const
    await checkConformance('sync', createGossipSet(), { ...options, tolerates: { crashes: true } })
    await checkConformance('replicated-log', createSequencer(), options)
    await checkConformance('consensus', asConsensus(createSequencer()), only('minority-down'))
  })

  const set = createGossipSet()
  const never = () => new Promise(() => {})
  it.each([
    ['no acknowledged update is lost', 'sync', createGossipSet('no repair'), only('lossy')],
    [
      'no acknowledged update is lost',
      'sync',
      createGossipSet('no disk'),
      { ...only('crashes'), tolerates: { crashes: true } },
    ],
    ['no update is applied twice', 'sync', createGossipSet('checks before it waits'), only('none')],
    ['a removed item does not return', 'sync', createGossipSet('no tombstones'), only('none')],
    ['a removed item does not return', 'sync', { ...set, remove() {} }, only('none')],
    ['replicas converge', 'sync', { ...set, ordered: true }, only('lossy')],
    ['validity', 'sync', { ...set, read: () => ['noop'] }, only('none')],
    ['clients make progress', 'sync', { ...set, submit: () => false }, only('none')],
    [
      'clients make progress',
      'sync',
      { ...set, remove: () => Promise.reject(new TypeError('fetch failed')) },
      only('none'),
    ],
    [
      'typo is not a function',
      'sync',
      {
        ...set,
        submit: (value, item) => (item === 'item3' ? value.typo() : set.submit(value, item)),
      },
      only('none'),
    ],
    ['clients make progress', 'sync', { ...set, start: never }, only('none')],
    [
      'state machine safety',
      'replicated-log',
      { ...createSequencer(), submit: ({ log }, item) => log.push(item) < 0 },
      only('none'),
    ],
    [
      'no acknowledged update is lost',
      'replicated-log',
      createSequencer('drops items'),
      only('none'),
    ],
    [
      'no acknowledged update is lost',
      'replicated-log',
      { ...createSequencer(), read: () => [] },
      only('none'),
    ],
    ['agreement', 'consensus', asConsensus(createSequencer('applies early')), only('partitions')],
    ['every server decides', 'consensus', { ...createSequencer(), read() {} }, only('none')],
  ])("finds a violation of '%s' in %s (%#)", (property, problem, adapter, options) =>
    checkConformance(problem, adapter, { ...options, fails: new RegExp(property) }),
  )

  it('shrinks a failure to the operations that it needs', async () => {
    const { message } = await catchFailure(
      checkConformance('sync', createGossipSet('no tombstones'), only('none')),
    )
    expect(message).toMatch(/^'a removed item does not return' is violated/)
    expect(message.match(/operation#\d+/g)).toEqual(['operation#1', 'operation#2'])
  })

  const overHttp = (env) => ({
    program: ({ nodes }) =>
      program('./gossip-server.mjs', { env: { NODES: nodes.join(), ...env } }),
    submit: (host, item) =>
      fetch(`http://${host}`, { method: 'POST', body: JSON.stringify([item]) }).then((response) =>
        response.json(),
      ),
    read: (host) => fetch(`http://${host}`).then((response) => response.json()),
  })

  it('tests programs', async () => {
    const options = { ...only('partitions'), seeds: 1, servers: [2] }
    await checkConformance('sync', overHttp({}), options)
    await checkConformance('sync', overHttp({ IS_MUTE: '1' }), { ...options, fails: /is lost/ })
  })
})

it('refuses an adapter that it would misread', async () => {
  const set = createGossipSet()
  expect(() => checkConformance('atomic-commit', set)).toThrow(/Use atomicCommitSuite/)
  expect(() => checkConformance('consensus', set)).toThrow(/only for 'sync'/)
  expect(() => checkConformance('sync', { ...set, start: undefined })).toThrow(
    /either start or program/,
  )
  expect(() => checkConformance('sync', set, only('crashes'))).toThrow(/swarm.faults/)
  await expect(checkConformance('sync', { ...set, read: () => 'abc' }, few)).rejects.toThrow(
    /a list of items/,
  )
})

it('is suggested by the suites for handler nodes', { tags: 'slow' }, () => {
  expect(() => consensusSuite(() => async () => {})).toThrow(/checkConformance/)
  expect(() => consensusSuite(() => program('./gossip-server.mjs'))).toThrow(/checkConformance/)
  expect(() => consensusSuite(program('./gossip-server.mjs'))).toThrow(/checkConformance/)
})

it('refuses replicas that share a store, although they exchange messages', async () => {
  const store: string[] = []
  const adapter = {
    server: () => store.splice(0),
    start(node, { peers }) {
      setInterval(() => peers.map((peer) => node.send(peer, 'heartbeat')), 100)
      return store
    },
    submit: (items, item) => items.push(item),
    read: (items) => items,
  }
  await expect(checkConformance('sync', adapter, only('none'))).rejects.toThrow(/share memory/)
})
