import { expect, it } from 'vitest'
import { simulate, verify } from '../../src/index.ts'
import { builtIns } from './built-in-suites.ts'

it('verify checks the small variant of a suite', { tags: 'long' }, () => {
  expect(verify(builtIns['three-phase commit']!.createSuite()).verdict).toBe('verified')
  const paxos = builtIns.paxos!.createSuite()
  expect(verify(paxos, { bounds: { crashes: 0 } }).verdict).toBe('verified')
})

it('a counterexample from the small variant replays in the suite', { tags: 'long' }, () => {
  const suite = builtIns.paxos!.createSuite('majority-off-by-one')
  const [counterexample] = verify(suite).violations
  const { violations } = simulate(suite, { plan: counterexample!.plan })
  expect(violations.map(({ property }) => property)).toEqual(['agreement'])
})

it('verify refuses the suite for logs, which has no bounds', () => {
  expect(() => verify(builtIns.raft!.createSuite())).toThrow(/to declare bounds/)
})
