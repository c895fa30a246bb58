import { describe, expect, it } from 'vitest'
import { hashRing } from '../../../src/lightcone.ts'
import { getPartitioning } from '../../../src/protocols/consistent-hashing/partitioning.ts'

const ring = { placement: 'ring', virtualNodes: 16, bug: null, replicas: 3 } as const
const list = (...ids: string[]) => ids.map((id) => ({ id }))
const keys = Array.from({ length: 200 }, (_, index) => `key ${index}`)

describe('a partitioning', () => {
  it('is shared by equal memberships, regardless of join order', () => {
    const partitioning = getPartitioning(ring, list('n1', 'n2', 'n3', 'n4'))
    expect(getPartitioning(ring, list('n1', 'n2', 'n3', 'n4'))).toBe(partitioning)
    expect(getPartitioning(ring, list('n3', 'n4', 'n2', 'n1'))).toBe(partitioning)
    expect(partitioning.members).toBe('n1*1 n2*1 n3*1 n4*1')
  })

  it('depends on member order under a planted bug', () => {
    const planted = { ...ring, bug: 'ring-depends-on-join-order' } as const
    const one = getPartitioning(planted, list('n1', 'n2', 'n3', 'n4'))
    const other = getPartitioning(planted, list('n4', 'n3', 'n2', 'n1'))
    expect(other.members).toBe(one.members)
    expect(
      keys.some((key) => one.preferenceList(key).join() !== other.preferenceList(key).join()),
    ).toBe(true)
  })

  it('differs for different settings, even with the same member list', () => {
    const members = list('n1', 'n2', 'n3', 'n4')
    const others = [
      { replicas: 2 },
      { virtualNodes: 3 },
      { placement: 'jump' },
      { bug: 'hash-modulo-n' },
    ] as const
    for (const other of others) {
      const settings = { ...ring, ...other }
      expect(getPartitioning(settings, members)).not.toBe(getPartitioning(ring, members))
      expect(getPartitioning(settings, members).settings).toEqual(settings)
      expect(getPartitioning(ring, members).settings).toEqual(ring)
    }
  })

  it('returns the same preference lists after its cache overflows', () => {
    const members = list('n1', 'n2', 'n3', 'n4')
    const placement = hashRing(members, { virtualNodes: 16 })
    for (let key = 0; key < 2_500; key++)
      getPartitioning(ring, members).preferenceList(`another ${key}`)
    for (const key of keys)
      expect(getPartitioning(ring, members).preferenceList(key)).toEqual(placement.place(key, 3))
  })

  it('places keys the same after the partitioning cache overflows', () => {
    const before = keys.map((key) =>
      getPartitioning(ring, list('n1', 'n2', 'n3')).preferenceList(key),
    )
    for (let joiner = 4; joiner < 600; joiner++)
      getPartitioning({ ...ring, virtualNodes: 1 }, list('n1', 'n2', 'n3', `n${joiner}`))
    expect(
      keys.map((key) => getPartitioning(ring, list('n1', 'n2', 'n3')).preferenceList(key)),
    ).toEqual(before)
  })
})

describe('a change of the partitioning', () => {
  it('assigns keys to the nodes that hold them afterwards but not before', () => {
    const before = getPartitioning(ring, list('n1', 'n2', 'n3', 'n4'))
    const after = getPartitioning(ring, list('n1', 'n2', 'n3', 'n5'))
    const change = after.getChangeFrom(before)
    expect(after.getChangeFrom(before)).toBe(change)
    for (const key of keys)
      for (const { id } of list('n1', 'n2', 'n3', 'n4', 'n5')) {
        const gives =
          after.preferenceList(key).includes(id) && !before.preferenceList(key).includes(id)
        expect(change.assignsNewKey(id, key)).toBe(gives)
        if (gives) expect(change.mayAssignNewKeys(id)).toBe(true)
      }
    expect(change.mayAssignNewKeys('n5')).toBe(true)
    expect(change.mayAssignNewKeys('n4')).toBe(false)
  })

  it('assigns nothing between equal memberships, which only rings can detect', () => {
    const same = getPartitioning(ring, list('n1', 'n2', 'n3'))
    for (const id of ['n1', 'n2', 'n3'])
      expect(same.getChangeFrom(same).mayAssignNewKeys(id)).toBe(false)
    const jumps = getPartitioning({ ...ring, placement: 'jump' }, list('n1', 'n2', 'n3'))
    expect(jumps.getChangeFrom(jumps).mayAssignNewKeys('n1')).toBe(true)
  })
})
