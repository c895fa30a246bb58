import { expect, it } from 'vitest'
import raftWorld from '../../../../scenarios/raft/leader-crashes.ts'
import { recordRun } from '../../../../src/failures/recording/recording.ts'
import {
  describeOperation,
  listOperations,
} from '../../../../src/front-ends/viewer/model/operations.ts'
import { Timeline } from '../../../../src/front-ends/viewer/model/timeline.ts'
import type { Operation } from '../../../../src/simulator/checkers/history.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'

it('operations are placed at their clients, from invocation to return', () => {
  const timeline = new Timeline(recordRun(raftWorld, planOf(raftWorld, 1)))
  const { history, nodes } = timeline.recording
  const shown = listOperations(timeline)
  expect(shown.map(({ operation }) => operation)).toEqual(history)
  for (const { operation, node, from, to, returned } of shown) {
    expect(operation.process.split('#')[0]).toBe(nodes[node]!.id)
    expect(from).toBe(operation.invokedAt)
    if (returned >= 0) expect(to).toBe(operation.returnedAt)
  }
})

const words = (input: unknown, output?: unknown, outcome: Operation['outcome'] = 'ok') =>
  describeOperation({ process: 'c', input, output, outcome, invoked: 0, returned: 1 })

it.each([
  [{ f: 'get', key: 'k1', at: 'n2' }, null, 'get "k1" at n2 → null'],
  [{ f: 'read', value: null }, null, 'read null → null'],
  [{ f: 'dequeue' }, null, 'dequeue → null'],
  [{ type: 'get', key: 'k1' }, undefined, 'get "k1" → no value'],
  [{ f: 'write', value: 0 }, null, 'write 0 → ok'],
  [{ f: 'delete', key: 'k1' }, undefined, 'delete "k1" → ok'],
])('a read of nothing differs from an acknowledgement: %j returns %s', (input, output, text) => {
  expect(words(input, output)).toBe(text)
})

it('operations are described briefly', () => {
  expect(words({ f: 'append', key: 'k1', value: 'c.2' })).toBe('append "k1" "c.2" → ok')
  expect(words({ f: 'read', key: 'k1' }, 7)).toBe('read "k1" → 7')
  expect(words({ f: 'read' }, undefined, 'indeterminate')).toBe('read → no result')
  expect(words('ask', [1, 2])).toBe('"ask" → [1, 2]')
  const transaction = (read: unknown) => [
    ['append', 'x', 1],
    ['r', 'y', read],
  ]
  expect(words({ f: 'txn', value: transaction(null) }, transaction([2]))).toBe(
    'append x 1, r y → append x 1, r y [2]',
  )
  expect(words('ask', [['poll', { orders: [] }]])).toBe('"ask" → poll {orders: []}')
})
