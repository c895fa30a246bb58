import 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import {
  check,
  createGossipStore,
  createQuorumStore,
  createSingleCopyStore,
  fail,
  only,
} from './stores.ts'

const stores = {
  eventual: createGossipStore(),
  'read-after-write': createQuorumStore({ writesBack: false }),
  linearizable: createQuorumStore(),
}

describe('the levels of consistency', { tags: 'slow' }, () => {
  it.each(Object.keys(stores))(
    'a store that is %s passes without a warning',
    async (consistency) => {
      const options = { seeds: [28, 43], tolerates: { crashes: true }, diagnostics: 'error' }
      expect(await check({ ...stores[consistency], consistency }, options)).toHaveLength(16)
    },
  )

  it.each([
    ['eventual', 'read-after-write', 'read-after-write'],
    ['read-after-write', 'linearizable', 'linearizability'],
  ])('a store that is only %s fails as %s', async (level, consistency, property) => {
    const { message } = await fail({ ...stores[level], consistency }, { seeds: 50 })
    expect(message).toContain(`'${property}' is violated`)
  })
})

describe('the weakest level', () => {
  it.each([
    [
      'a write that is never repaired',
      createGossipStore('no repair'),
      'long-partition',
      'replicas converge',
    ],
    [
      'a lost overwrite',
      createGossipStore('first writer wins'),
      'long-partition',
      'no acknowledged update is lost',
    ],
    [
      'a lost key',
      createQuorumStore({ isDurable: false }),
      'restarts',
      'no acknowledged update is lost',
    ],
  ])('notices %s', { tags: 'slow' }, async (_, store, episode, property) => {
    const options = { ...only(episode), tolerates: { crashes: true }, fails: new RegExp(property) }
    expect((await check({ ...store, consistency: 'eventual' }, options)).failed).toBe(1)
  })

  it('compares a server that refuses every other read', async () => {
    const store = createGossipStore()
    const start = (node, context) => {
      let readCount = 0
      const get = () => (++readCount % 2 === 0 ? null : Promise.reject(new Error('busy')))
      return { ...store.start(node, context), ...(node.name === 'n3' && { get }) }
    }
    const options = { seeds: 3, fails: /replicas converge/ }
    expect((await check({ ...store, start, consistency: 'eventual' }, options)).failed).toBe(3)
  })

  it.each(['n1', 'n2', 'n3'])('notices that the shard %s forgets its keys', async (name) => {
    const store = createSingleCopyStore({ isSharded: true })
    const start = (node, context) => {
      const memory = new Map()
      const forgetful = { name, load: memory.get.bind(memory), save: memory.set.bind(memory) }
      return store.start(node.name === name ? forgetful : node, context)
    }
    const options = {
      ...only('restarts'),
      seeds: 4,
      tolerates: { crashes: true },
      fails: /is lost/,
    }
    expect(
      (await check({ ...store, start, consistency: 'eventual' }, options)).failed,
    ).toBeGreaterThan(0)
  })

  it("notices another key's value", async () => {
    const get = (store, key) => store.get(key === 'x' ? 'k1' : key)
    const adapter = { ...createGossipStore(), get, consistency: 'eventual' }
    expect((await check(adapter, { seeds: 1, fails: /'validity'/ })).failed).toBe(1)
  })
})

it('a cas that compares and writes in two steps is not linearizable', async () => {
  const cas = async (store, key, from, to) => {
    const isEqual = store.get(key) === from
    await new Promise((resolve) => setTimeout(resolve, 5))
    if (isEqual) store.put(key, to)
    return isEqual
  }
  const options = { seeds: 1, fails: /cas\(n1, "x".*returns true/ }
  expect((await check({ ...createSingleCopyStore(), cas }, options)).failed).toBe(1)
})
