import { expect, it } from 'vitest'
import { builtIns } from './built-in-suites.ts'
import { findViolation } from './runs.ts'

it.each([
  ['three-phase commit', 'aborts-without-acknowledgements', 'agreement'],
  ['paxos', 'forgets-its-promise', 'agreement'],
  ['raft with leases', 'lease-ignores-drift', 'linearizability'],
  ['plain raft', 'echoes-rounds-of-older-terms', 'linearizability'],
])('a sequence of faults exposes %s with %s', { tags: 'slow' }, (protocol, bug, property) => {
  const suite = builtIns[protocol]!.createSuite(bug)
  expect(findViolation(suite, 1_000, { faults: 'sequences', servers: 3 })).toBe(property)
})
