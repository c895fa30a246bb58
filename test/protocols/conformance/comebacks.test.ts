import { expect, it } from 'vitest'
import { builtIns } from './built-in-suites.ts'
import { findViolation } from './runs.ts'

it('a returning leader that commits old entries by counting is found (figure 8)', {
  tags: 'slow',
}, () => {
  const { createSuite } = builtIns['plain raft']!
  const fixed = { faults: 'comebacks', servers: 3 }
  expect(findViolation(createSuite('commits-older-term-by-count'), 20, fixed)).not.toBeNull()
  expect(findViolation(createSuite(), 3, fixed)).toBeNull()
})
