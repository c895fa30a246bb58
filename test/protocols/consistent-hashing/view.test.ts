import { describe, expect, it } from 'vitest'
import {
  isMember,
  isNewer,
  listInvolvedNodes,
} from '../../../src/protocols/consistent-hashing/view.ts'

describe('views', () => {
  it('are ordered by number, and for equal numbers the complete one is newer', () => {
    const order = [
      { number: 1, complete: true },
      { number: 2, complete: false },
      { number: 2, complete: true },
      { number: 3, complete: false },
    ]
    for (const [i, a] of order.entries())
      for (const [j, b] of order.entries()) expect(isNewer(a, b)).toBe(i > j)
  })

  it('involve the nodes of their base until they are complete', () => {
    const view = {
      number: 2,
      members: [{ id: 'n1' }, { id: 'n3' }],
      base: [{ id: 'n1' }, { id: 'n2' }],
      rebuilding: [],
    }
    expect(listInvolvedNodes({ ...view, complete: false })).toEqual(['n1', 'n3', 'n2'])
    expect(listInvolvedNodes({ ...view, complete: true })).toEqual(['n1', 'n3'])
    expect(isMember(view.members, 'n3')).toBe(true)
    expect(isMember(view.members, 'n2')).toBe(false)
  })
})
