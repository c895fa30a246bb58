import { describe, expect, it } from 'vitest'
import { loadVariant } from '../../../../../bench/stores/variants.mjs'
import { findCurrentNode } from '../../../../../src/real-code/inline/node/incarnation.ts'
import type { FaultLog } from '../../../../../src/simulator/simulation/faults/fault-log.ts'
import { catchFailure } from '../../../../real-code/inline/run-once.ts'
import {
  check,
  createCorpus,
  createFileStore,
  createQuorumStore,
  createSingleCopyStore,
  fail,
  only,
} from './stores.ts'

/** Calls `onStart` whenever a server of the store starts, with the control of its run. */
function watchStarts(store, onStart) {
  const start = (node, context) => {
    onStart(findCurrentNode()!.instance.environment.control)
    return store.start(node, context)
  }
  return { ...store, start }
}

it.each([
  ['appends-to-torn-tail', 'torn-writes', /linearizability/],
  ['commit-before-snapshot', 'kills-in-catch-up', /beyond the log/],
  ['index-before-data', 'kills-in-writes', /linearizability/],
  ['log-rewritten-in-place', 'kills-in-recovery', /linearizability/],
  ['sessions-on-leader', 'lost-reply', /linearizability/],
  ['snapshot-merged', 'catch-up', /delete\(/],
  ['ids-reused', 'overwrites', /linearizability/],
  ['kept-ballot', 'failed-request', /linearizability/],
  ['stuck-key', 'failed-request', /No write of "x"/],
])('the bug %s fails in the episode %s', { tags: 'slow' }, async (bug, episode, fails) => {
  const { adapter, tolerates } = loadVariant(bug)
  expect((await check(adapter, { ...only(episode), tolerates, fails })).failed).toBe(1)
})

it.each(['right-registers', 'right-locking'])(
  'the store %s passes',
  { tags: 'slow' },
  async (name) => {
    const { adapter, tolerates } = loadVariant(name)
    const { tried } = await check(adapter, {
      seeds: 20,
      tolerates,
      diagnostics: { 'not-checked': 'error' },
    })
    expect(tried).toContain('failed-request')
  },
)

it('a torn write is shrunk, told, saved, replayed and passed by the fix', {
  tags: 'slow',
}, async () => {
  const { adapter, tolerates } = loadVariant('torn-tail')
  const options = { title: 'store', corpus: createCorpus(), tolerates }
  const { message } = await catchFailure(
    check(adapter, { ...options, seed: 'rough run 1 of torn-writes', save: true }),
  )
  expect(message.match(/operation#\d+: test: /g)).toHaveLength(1)
  expect(message).toContain('in the middle of the write')
  const replay = { ...options, seeds: 1 }
  expect((await fail(adapter, replay)).message).toContain('still fails')
  await check(loadVariant('right-wal').adapter, replay)
})

it.each(['partitions', 'none', 'contention', 'catch-up'])(
  'a saved failure of several episodes replays if swarm.faults has only %s',
  { tags: 'slow' },
  async (name) => {
    const store = createQuorumStore({ isDurable: false })
    const options = { title: 'store', corpus: createCorpus(), tolerates: { crashes: true } }
    const { plan } = await fail(store, { ...options, ...only('restarts'), seeds: [2, 2] })
    expect(plan.parameters.episodes).toBeGreaterThan(1)
    expect((await fail(store, { ...options, ...only(name) })).message).toContain('still fails')
  },
)

describe('rough runs', () => {
  it('need an episode in their seed', () => {
    expect(() => check(createSingleCopyStore(), { seed: 'rough run 5' })).toThrow(
      'names no episode',
    )
  })

  it('take turns with the seeds, unless swarm.faults is given', { tags: 'slow' }, async () => {
    const listSeeds = async (options) => {
      const seeds = new Set<string>()
      const store = watchStarts(createSingleCopyStore(), ({ plan }) => seeds.add(plan.seed))
      await check(store, { seeds: 6, ...options })
      return [...seeds].filter((seed) => /^(rough run .*|\d+)$/.test(seed)).join()
    }
    expect(await listSeeds({})).toBe(
      '1,2,3,rough run 1 of overwrites,4,5,rough run 1 of catch-up,6',
    )
    expect(await listSeeds({ swarm: { faults: ['contention'] } })).toBe('1,2,3,4,5,6')
  })
})

describe('a file that is overwritten in place', { tags: 'slow' }, () => {
  const options = { ...only('kills-in-writes'), tolerates: { powerLoss: false } }

  it('fails under kills, and the report says where the kill came', async () => {
    const fails = /n1 is killed just before it writes to k\d+\./
    expect((await check(createFileStore({}), { ...options, fails })).failed).toBeGreaterThan(0)
  })

  it('passes once it is replaced by a rename', async () => {
    const { tried } = await check(createFileStore({ RENAMES: '1' }), options)
    expect(tried).toContain('kind: stops between file changes')
  })
})

describe('tolerates', { tags: 'slow' }, () => {
  const isStop = ({ type }) => type === 'crash' || type === 'kill'
  const forbidden = {
    crashes: isStop,
    majorityCrashes: (fault) => isStop(fault) && fault.node !== 'n1',
    powerLoss: ({ type }) => type === 'crash',
    partitions: ({ type }) => type === 'partition',
    delays: ({ type }) => type === 'delay' || type === 'clog',
  }
  const listInjectedKinds = async (tolerates) => {
    const logs = new Set<FaultLog>()
    const store = watchStarts(createQuorumStore(), ({ faultLog }) => logs.add(faultLog))
    await check(store, {
      seeds: 4,
      swarm: { faults: ['catch-up', 'overwrites'] },
      tolerates: { crashes: true, permanent: ['crash'], ...tolerates },
    })
    const faults = [...logs].flatMap(({ entries }) => entries.map(({ fault }) => fault))
    return Object.keys(forbidden).filter((kind) => faults.some(forbidden[kind]))
  }

  it('each kind of fault is injected if it is tolerated', async () => {
    expect(await listInjectedKinds({})).toEqual(Object.keys(forbidden))
  })

  it.each(Object.keys(forbidden))('%s can be turned off', async (kind) => {
    expect(await listInjectedKinds({ [kind]: false })).not.toContain(kind)
  })
})

describe('a key with a failed write', () => {
  /** n1 refuses a key for ever once another server has refused it. */
  function createLockingStore(refuses: (hasValue: boolean) => boolean = () => false) {
    const base = createSingleCopyStore()
    const start = async (node, context) => {
      const store = await base.start(node, context)
      const locked = new Set()
      node.onMessage((key) => locked.add(key).size)
      const put = (key, value) => {
        if (node.name !== 'n1') node.send('n1', key)
        if (locked.has(key) || refuses(store.get(key) !== undefined)) throw new Error('refused')
        store.put(key, value)
      }
      return { ...store, put }
    }
    return { ...base, start }
  }

  it('must accept a write in the end', async () => {
    const options = { ...only('overwrites'), fails: /No write of "k\d+".*ask n1/s }
    expect((await check(createLockingStore(), options)).failed).toBe(1)
  })

  it('need not at a weaker level', async () => {
    const store = { ...createLockingStore(), consistency: 'read-after-write' }
    expect(await check(store, only('overwrites'))).toHaveLength(1)
  })

  it('need not if the store overwrites only by cas, or after a deletion', async () => {
    const base = createLockingStore((hasValue) => hasValue)
    const start = async (node, context) => ({ ...(await base.start(node, context)), node })
    const replace = ({ node, get }, key, from, to) => {
      const isEqual = from === undefined || get(key) === from
      if (isEqual && get(key) !== undefined) node.save(key, to)
      return isEqual
    }
    const store = { ...base, start, cas: replace, delete: (server, key) => replace(server, key) }
    expect(await check(store, only('overwrites'))).toHaveLength(1)
  })

  it('need not while a server is down', async () => {
    const store = watchStarts(createLockingStore(), (control) => {
      if (findCurrentNode()!.name === 'n3') control.inject({ type: 'crash', node: 'n3' })
    })
    expect(await check(store, only('overwrites'))).toHaveLength(1)
  })
})

it('a write is demanded without a minority only if servers may stay down', {
  tags: 'slow',
}, async () => {
  const store = createQuorumStore({ quorum: 3 })
  const options = { ...only('deposed-leader'), tolerates: { permanent: ['crash'] } }
  expect((await check(store, { ...options, fails: /No write is acknowledged/ })).failed).toBe(1)
  for (const tolerates of [{ permanent: [] }, { ...options.tolerates, majorityCrashes: false }])
    expect(await check(store, { ...options, tolerates })).toHaveLength(1)
  expect(await check(createQuorumStore(), { ...options, servers: [4] })).toHaveLength(1)
})

describe('delete', () => {
  const base = createSingleCopyStore()
  const remove = (store, key) => store.put(key, undefined)
  const hasDeleted = async (members) =>
    (await check({ ...base, ...members }, only('overwrites'))).tried.has('kind: deletions')

  it('is tried only for a linearizable store', { tags: 'slow' }, async () => {
    expect(await hasDeleted({ delete: remove })).toBe(true)
    expect(await hasDeleted({ delete: remove, consistency: 'read-after-write' })).toBe(false)
  })

  it('may refuse a missing key', async () => {
    const refusing = (store, key) => store.get(key) !== undefined && remove(store, key)
    expect(await hasDeleted({ delete: refusing })).toBe(true)
  })

  it.each([
    ['always throws', () => Promise.reject(new Error('405')), /No delete.*405/s],
    ['returns its refusal', () => ({ ok: false }), /if the server refuses/],
    ['has no effect', () => {}, /deleted key does not read as missing/],
  ])('that %s is a usage error', async (_, member, pattern) => {
    const error = await fail({ ...base, delete: member })
    expect([error.name, error.message]).toEqual(['UsageError', expect.stringMatching(pattern)])
  })
})
