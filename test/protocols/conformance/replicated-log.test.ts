import { expect, it } from 'vitest'
import { type AnyMessage, defineNode } from '../../../src/engine.ts'
import { replicatedLogSuite } from '../../../src/entries/conformance.ts'
import { raft } from '../../../src/entries/raft.ts'
import fixedLeader, { server } from '../../../templates/replicated-log.ts'
import { rewriteOutputs } from './outputs.ts'
import { findViolation } from './runs.ts'

const withoutFaults = { faults: 'none', servers: 3 }
const findWithOutputs = (rewrite: Parameters<typeof rewriteOutputs>[1]) =>
  findViolation(
    replicatedLogSuite((options) => rewriteOutputs(server(options), rewrite)),
    1,
    withoutFaults,
  )

it('a log that depends on one server passes only until that server is down', () => {
  expect(findViolation(fixedLeader, 1, withoutFaults)).toBeNull()
  expect(findViolation(fixedLeader, 10, { faults: 'minority-down' })).toBe('clients make progress')
})

it('a server that does nothing fails', () => {
  const idle = defineNode<object, AnyMessage>('idle', { initial: () => ({}) })
  expect(findViolation(replicatedLogSuite(idle), 1, withoutFaults)).toBe('clients make progress')
})

it('a server that turns every operation down fails', () => {
  const refuser = defineNode<object, AnyMessage & { session?: string }>('refuser', {
    initial: () => ({}),
    on: {
      register: (_state, _message, ctx) => ctx.reply({ type: 'registered', session: 's' }),
      command: (_state, _message, ctx) => ctx.reply({ type: 'sessionExpired' }),
      query: (_state, _message, ctx) => ctx.reply({ type: 'sessionExpired' }),
    },
  })
  expect(findViolation(replicatedLogSuite(refuser), 1, withoutFaults)).toBe('clients make progress')
})

it('missing, empty and invented outputs fail', () => {
  const invented = { type: 'command', command: { f: 'append', value: 'other' } }
  expect(findWithOutputs(() => [])).toBe('responses match the applied log')
  for (const entry of [null, invented])
    expect(findWithOutputs((value) => [{ ...value, entry }])).toBe(
      'responses match the applied log',
    )
})

it('outputs that disagree or leave a gap fail', () => {
  expect(
    findWithOutputs((value, { self }) => [self === 'n2' ? { ...value, entry: null } : value]),
  ).toBe('state machine safety')
  expect(findWithOutputs((value) => (value.index === 5 ? [] : [value]))).toBe(
    'state machine safety',
  )
})

it('a command that is applied twice is not linearizable', () => {
  const suite = replicatedLogSuite((options) => raft({ ...options, bug: 'no-sessions' }))
  expect(findViolation(suite, 3, { faults: 'lossy', servers: 3 })).toBe('linearizability')
})
