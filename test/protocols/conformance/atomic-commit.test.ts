import { expect, it } from 'vitest'
import { type History, type TransactionalResource, withParameters } from '../../../src/engine.ts'
import {
  type AtomicCommitSuiteOptions,
  atomicCommitSuite,
} from '../../../src/entries/conformance.ts'
import * as twoPhase from '../../../src/entries/two-phase-commit.ts'
import { commitNeedsAllVotes } from '../../../src/protocols/conformance/commit-properties.ts'
import type { TraceMonitor } from '../../../src/simulator/properties/trace-monitor.ts'
import naive, { coordinator, participant } from '../../../templates/atomic-commit.ts'
import { rewriteOutputs } from './outputs.ts'
import { findViolation } from './runs.ts'

const findWith = (create: Parameters<typeof atomicCommitSuite>[0]['participant']) =>
  findViolation(atomicCommitSuite({ coordinator, participant: create }), 5, { faults: 'none' })
const findWithResource = (change: Partial<TransactionalResource>) =>
  findWith(({ resource }) => participant({ resource: { ...resource, ...change } }))
const findWithOutputs = (rewrite: Parameters<typeof rewriteOutputs>[1]) =>
  findWith((options) => rewriteOutputs(participant(options), rewrite))

it('a protocol without timeouts passes only until messages are lost', () => {
  expect(findViolation(naive, 5, { faults: 'none' })).toBeNull()
  expect(findViolation(naive, 5, { faults: 'lossy' })).not.toBeNull()
})

it('participants that ignore their resource fail', () => {
  expect(findWithResource({ canPromise: () => true })).toBe('commit only if all voted yes')
  expect(findWithResource({ canPromise: () => false })).toBe('commit if all can and nothing fails')
  expect(findWithResource({ apply() {} })).toBe('outcomes match the decisions')
})

it('missing and contradictory outputs fail', () => {
  expect(findWithOutputs(() => [])).toBe('outcomes match the decisions')
  expect(findWithOutputs((value) => (value.decision === 'abort' ? [] : [value]))).toBe(
    'prepared participants decide',
  )
  expect(
    findWithOutputs((value, { self }) => [self === 'n1' ? { ...value, decision: 'abort' } : value]),
  ).toBe('agreement')
})

it('a commit before the last vote fails, even if that vote is yes', () => {
  const work = { id: 'c1.1', keys: ['x'], vote: 'yes' }
  const monitor: TraceMonitor = commitNeedsAllVotes().monitor([])
  const prepared = { type: 'prepared', transaction: 't', work }
  for (const [node, value] of [
    ['n1', prepared],
    ['n1', { type: 'decided', transaction: 't', decision: 'commit' }],
    ['n2', prepared],
  ] as const)
    monitor.onOutput!({ node, value, at: 0, incarnation: 0, part: '' })
  const history = [{ input: { n1: work, n2: work } }] as unknown as History
  expect(monitor.ended!({ at: 1, history, notes: new Map() })).toMatch(/before n2 prepared/)
})

it('two-phase commit fails if it is declared non-blocking', { tags: 'slow' }, () => {
  const { coordinator, participant } = twoPhase
  const suite = atomicCommitSuite({ coordinator, participant }, { nonBlocking: true })
  expect(findViolation(suite, 100, { faults: 'minority-down' })).toBe(
    'prepared participants decide',
  )
})

it('no transaction on all data is demanded while a participant may stay down', () => {
  const demandsAudit = (options: AtomicCommitSuiteOptions) =>
    withParameters(atomicCommitSuite({ coordinator, participant }, options), {
      faults: 'liveness',
    }).holds.some(({ name }) => name === 'clients make progress')
  expect(demandsAudit({ nonBlocking: true })).toBe(false)
  expect(demandsAudit({ nonBlocking: true, tolerates: { permanent: ['clockJump'] } })).toBe(true)
  expect(demandsAudit({ tolerates: { permanent: ['crash', 'clockJump'] } })).toBe(true)
})
