import { expect, it } from 'vitest'
import { consensusSuite } from '../../../src/entries/conformance.ts'
import fixedLeader, { server } from '../../../templates/consensus.ts'
import { rewriteOutputs } from './outputs.ts'
import { findViolation } from './runs.ts'

it('a fixed leader without a disk passes only until it crashes', () => {
  expect(findViolation(fixedLeader, 5, { faults: 'none' })).toBeNull()
  expect(findViolation(fixedLeader, 50, { faults: 'crashes' })).toBe('agreement')
  expect(findViolation(fixedLeader, 50, { faults: 'minority-down' })).toBe('clients make progress')
})

it('missing and invented decisions fail', () => {
  const find = (outputs: { type: string; value: string }[]) =>
    findViolation(
      consensusSuite(() => rewriteOutputs(server(), () => outputs)),
      1,
      { faults: 'none' },
    )
  expect(find([])).toBe('responses match the decision')
  expect(find([{ type: 'decided', value: 'mine' }])).toBe('validity')
})
