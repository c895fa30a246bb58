import { expect, it } from 'vitest'
import { builtIns } from './built-in-suites.ts'
import { findViolation } from './runs.ts'

it('a vote that a restart loses is found, even behind pre-votes', { tags: 'slow' }, () => {
  const { createSuite } = builtIns.raft!
  const fixed = { faults: 'split-votes', servers: 3 }
  expect(findViolation(createSuite('forgets-its-vote'), 20, fixed)).not.toBeNull()
  expect(findViolation(createSuite(), 3, fixed)).toBeNull()
})
