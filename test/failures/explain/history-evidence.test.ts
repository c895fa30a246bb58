import { linearizable, registerModel } from 'lightcone'
import { expect, it } from 'vitest'
import { findHistoryEvidence } from '../../../src/failures/explain/history-evidence.ts'
import {
  countersAddUp,
  echoesMatch,
  idsAreUnique,
  logsAreIntact,
  setsAreComplete,
} from '../../../src/real-code/programs/maelstrom/properties.ts'
import { createHistoryProperty } from '../../../src/simulator/properties/history/history-property.ts'
import { intactLogs } from '../../../src/simulator/properties/history/intact-logs.ts'
import { orderedSequential } from '../../../src/simulator/properties/history/ordered-sequential.ts'
import { serializable } from '../../../src/simulator/properties/history/serializable.ts'

/** One client's operations, one after the other. */
function toHistory(operations: readonly object[]) {
  return operations.map((operation, index) => ({
    ...operation,
    process: 'client',
    outcome: 'ok',
    invoked: 2 * index,
    returned: 2 * index + 1,
  }))
}

/** Returns the evidence for some writes in sequence, followed by a read. */
function findEvidence(written: number[], read: number) {
  const history = toHistory([
    ...written.map((value) => ({ input: { f: 'write', value } })),
    { input: { f: 'read' }, output: read },
  ])
  return findHistoryEvidence(linearizable(registerModel()), history, '')
}

it('a headline names the state that the drawn operations leave', () => {
  const { conflict, operations } = findEvidence([1, 2], 1)
  expect([...operations.keys()]).toEqual([0, 1, 2])
  expect(conflict).toContain('but the state was 2')
})

it('a headline names no state whose write is not drawn', () => {
  const { conflict, operations } = findEvidence([1, 2], 9)
  expect([...operations.keys()]).toEqual([2])
  expect(conflict).not.toContain('state')
})

const call = (f: string, value?: unknown, output?: unknown, more = {}) => ({
  input: { f, value, ...more },
  output,
})
const send = (value: number) =>
  call('send', [['send', 'x', value]], [['send', 'x', [value, value]]])
const poll = (...values: number[]) =>
  call('poll', [['poll']], [['poll', { x: values.map((value) => [value, value]) }]])
const append = (key: string) => call('txn', [['append', key, 1]], [['append', key, 1]])
const readList = (list: number[]) => call('txn', [['r', 'x', null]], [['r', 'x', list]])
const write = (zxid: number) => call('write', zxid, { zxid }, { key: '/a' })
const read = (value: number, zxid: number) => call('read', null, { value, zxid }, { key: '/a' })
const finalRead = (output: unknown) => call('read', null, output, { atLast: 'n1' })

it.each([
  [
    'a stale read',
    linearizable(registerModel()),
    [call('read', null, null), call('write', 1), call('read', null, null)],
    [1, 2],
  ],
  [
    'a cycle',
    serializable('list-append', { level: 'strict-serializable' }),
    [append('y'), append('x'), readList([]), readList([1])],
    [1, 2],
  ],
  ['a repeated record', intactLogs(), [send(0), poll(0), send(1), poll(0)], [1, 3]],
  ['a lost record', logsAreIntact, [send(0), send(1), poll(1)], [0]],
  ['a record that nobody sent', intactLogs(), [send(0), poll(0), poll(1)], [2]],
  ['a client that goes back', orderedSequential(), [write(1), write(2), read(1, 1)], [1, 2]],
  ['a wrong value at a zxid', orderedSequential(), [write(1), write(2), read(1, 2)], [1, 2]],
  ['a wrong echo', echoesMatch, [call('echo', 1, 1), call('echo', 2, 3)], [1]],
  ['a repeated id', idsAreUnique, [7, 8, 7].map((id) => call('generate', null, id)), [0, 2]],
  ['a lost element', setsAreComplete, [call('add', 1), call('add', 2), finalRead([1])], [1, 2]],
  ['a wrong sum', countersAddUp, [call('add', 1), finalRead(2)], [1]],
])('the checker names the operations of %s', (_name, property, operations, cited) => {
  expect(findHistoryEvidence(property, toHistory(operations), '').cited.toSorted()).toEqual(cited)
})

it('an operation is not cited because a message has its value', () => {
  const property = createHistoryProperty('odd', () => ({ verdict: 'invalid', messages: ['42'] }))
  const { operations, cited } = findHistoryEvidence(property, toHistory([call('add', 42)]), '42')
  expect([operations.size, cited]).toEqual([1, []])
})
