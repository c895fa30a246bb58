import { describe, expect, it } from 'vitest'
import { planOf, simulate, verify, withParameters } from '../../../src/engine.ts'
import { consensusSuite, replicatedLogSuite } from '../../../src/entries/conformance.ts'
import { paxos } from '../../../src/entries/paxos.ts'
import { raft } from '../../../src/entries/raft.ts'
import { testSuite } from '../../../src/front-ends/testing/vitest.ts'
import { builtIns } from './built-in-suites.ts'
import { findViolation } from './runs.ts'

describe('a built-in protocol passes the suite of its problem', () => {
  it.each(Object.entries(builtIns))('%s', { tags: 'slow' }, (_name, { createSuite }) => {
    const suite = createSuite()
    expect(findViolation(suite, suite.seeds! / 25)).toBeNull()
  })
})

testSuite(builtIns.paxos!.createSuite(), { seeds: 18, corpus: false })

describe('with an administrator', { tags: 'slow' }, () => {
  const suite = replicatedLogSuite(raft, { admin: ['transferLeadership'], endsEarly: true })
  testSuite(suite, { seeds: 4, corpus: false })
})

it('injects no fault that the protocol does not tolerate', () => {
  const suite = consensusSuite(() => paxos({ values: [] }), {
    tolerates: { partitions: false, delays: false, majorityCrashes: false },
    servers: [3],
  })
  const faults = [1, 2, 3, 4, 5, 6, 7, 8].flatMap((seed) => {
    const { plan, triggered = [] } = simulate(withParameters(suite, { faults: 'all' }), { seed })
    return [...plan.faults, ...triggered].map(({ fault }) => fault)
  })
  const types = new Set(faults.map(({ type }) => type))
  expect(types).toEqual(new Set(['degrade', 'crash', 'pause', 'clockDrift']))
  expect(faults.filter((fault) => fault.type === 'crash' && fault.node !== 'n1')).toEqual([])
  expect(() => planOf(withParameters(suite, { faults: 'late' }), 1)).toThrow(/faults/)
})

it('refuses a node in place of a node definition', () => {
  expect(() => replicatedLogSuite(paxos() as never)).toThrow(/node definition/)
  expect(() => replicatedLogSuite((() => paxos) as never)).toThrow(/to return a node/)
})

it('verify checks the small variant of a suite', { tags: 'slow' }, () => {
  expect(verify(builtIns['three-phase commit']!.createSuite()).verdict).toBe('verified')
  const paxos = builtIns.paxos!.createSuite()
  expect(verify(paxos, { bounds: { crashes: 0 } }).verdict).toBe('verified')
})

it('a counterexample from the small variant replays in the suite', { tags: 'slow' }, () => {
  const suite = builtIns.paxos!.createSuite('majority-off-by-one')
  const [counterexample] = verify(suite).violations
  const { violations } = simulate(suite, { plan: counterexample!.plan })
  expect(violations.map(({ property }) => property)).toEqual(['agreement'])
})

it('verify refuses the suite for logs, which has no bounds', { tags: 'slow' }, () => {
  expect(() => verify(builtIns.raft!.createSuite())).toThrow(/to declare bounds/)
})
