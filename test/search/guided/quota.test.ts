import { expect, it } from 'vitest'
import { Quota } from '../../../src/search/guided/quota.ts'

it('keeps most of its amount for later in the run', () => {
  const quota = new Quota(3, 10, 1_000)
  const useAll = (now: number) => {
    let count = 0
    for (; quota.isAvailable(now); count++) quota.use()
    return count
  }
  expect([useAll(0), useAll(0), useAll(500), useAll(1_000)]).toEqual([3, 0, 5, 5])
})
