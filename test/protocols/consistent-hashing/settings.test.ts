import { describe, expect, it } from 'vitest'
import { consistentHashingBugs, storeNode, UsageError } from '../../../src/lightcone.ts'
import {
  resolveStoreOptions,
  type StoreOptions,
} from '../../../src/protocols/consistent-hashing/settings.ts'

const membership = 'membership'

describe('resolveStoreOptions', () => {
  it('defaults to three replicas on a hash ring, with majority quorums', () => {
    expect(resolveStoreOptions({ membership })).toMatchObject({
      replicas: 3,
      readQuorum: 2,
      writeQuorum: 2,
      placement: 'ring',
      bug: null,
    })
    expect(resolveStoreOptions({ membership, replicas: 5 })).toMatchObject({
      readQuorum: 3,
      writeQuorum: 3,
    })
    expect(resolveStoreOptions({ membership, replicas: 1 })).toMatchObject({
      readQuorum: 1,
      writeQuorum: 1,
    })
  })

  it('refuses quorums that do not overlap, and names the bug that shows why', () => {
    expect(() => storeNode({ membership, readQuorum: 1, writeQuorum: 2 })).toThrow(
      /sum to more than the 3 replicas.*got 1 \+ 2.*quorums-do-not-overlap/,
    )
    expect(resolveStoreOptions({ membership, readQuorum: 1, writeQuorum: 3 }).readQuorum).toBe(1)
  })

  it.each<[string, StoreOptions]>([
    ['no membership service', {} as StoreOptions],
    ['a misspelled option', { membership, readQuorums: 1 } as StoreOptions],
    ['half a replica', { membership, replicas: 2.5 }],
    ['no replica', { membership, replicas: 0 }],
    ['a quorum above N', { membership, writeQuorum: 4 }],
    ['no virtual node', { membership, virtualNodes: 0 }],
    ['an unknown placement', { membership, placement: 'spiral' as never }],
    ['an unknown bug', { membership, bug: 'gremlin' }],
    ['a bug named after an Object.prototype property', { membership, bug: 'toString' }],
  ])('refuses %s', (_what, options) => {
    expect(() => storeNode(options)).toThrow(UsageError)
  })

  it('knows every planted bug by name', () => {
    for (const bug of Object.keys(consistentHashingBugs))
      expect(resolveStoreOptions({ membership, bug }).bug).toBe(bug)
    expect(resolveStoreOptions({ membership, bug: 'quorums-do-not-overlap' })).toMatchObject({
      readQuorum: 1,
      writeQuorum: 1,
    })
  })
})
