import { describe, expect, it } from 'vitest'
import { createHistoryChecker } from '../../../../src/platform/runner/history/history-models.ts'
import { readHistory } from '../../../../src/simulator/checkers/formats/history-reader.ts'
import { jsonLinesOf } from '../../../../src/simulator/checkers/formats/json-lines.ts'
import { checkLinearizability } from '../../../../src/simulator/checkers/linearizability/check.ts'
import { impossible } from '../../../../src/simulator/checkers/linearizability/model.ts'
import { casRegister } from '../../../../src/simulator/checkers/models/cas-register.ts'
import { counter } from '../../../../src/simulator/checkers/models/counter.ts'
import { keyValue } from '../../../../src/simulator/checkers/models/key-value.ts'
import { multiRegister } from '../../../../src/simulator/checkers/models/multi-register.ts'
import { queue } from '../../../../src/simulator/checkers/models/queue.ts'
import { register } from '../../../../src/simulator/checkers/models/register.ts'
import { set } from '../../../../src/simulator/checkers/models/set.ts'
import { linearizable } from '../../../../src/simulator/properties/history/linearizable.ts'

/** A history of one client, from pairs of input and output. */
const sequential = (...operations) =>
  operations.map(([input, output], index) => ({
    process: 'client',
    input,
    outcome: 'ok',
    ...(output !== undefined && { output }),
    invoked: 2 * index,
    returned: 2 * index + 1,
  }))

const read = { f: 'read' }
const write = { f: 'write', value: 1 }
const add = { f: 'add', value: 1 }

describe.each(
  [
    [register(), write, read],
    [casRegister(), write, read],
    [keyValue(), { f: 'append', value: 1 }, read],
    [keyValue(), { f: 'write', value: [1] }, read],
    [counter(), add, read],
    [queue(), { f: 'enqueue', value: 1 }, { f: 'dequeue' }],
    [set(), add, read],
    [set(), add, { f: 'contains', value: 1 }],
    [
      multiRegister(),
      { f: 'txn', value: [['w', 'x', 1]] },
      { f: 'txn', value: [['r', 'x', null]] },
    ],
  ].map(([model, update, query]) => ({ model, update, query })),
)('$model.name: $query.f after $update.f', ({ model, update, query }) => {
  const checkExported = (history) =>
    createHistoryChecker({ model: model.name, failures: 'ignored' })(
      readHistory([...jsonLinesOf(history)].join('\n')),
      { stop: () => false, onEarlyVerdict() {} },
    ).verdict

  it.each([undefined, null])('may return %s before the update, but not after it', (nothing) => {
    const early = sequential([query, nothing], [update])
    const late = sequential([update], [query, nothing])
    expect(checkLinearizability(early, model).verdict).toBe('linearizable')
    expect(checkLinearizability(late, model).verdict).toBe('not-linearizable')
    expect([checkExported(early), checkExported(late)]).toEqual(['valid', 'invalid'])
  })

  it('checks nothing if it is indeterminate', () => {
    const [first, second] = sequential([update], [query])
    const history = [first, { ...second, outcome: 'indeterminate', returned: null }]
    const monitor = linearizable(model).monitor([])
    expect([monitor.ended({ history }), monitor.exercised()]).toEqual([null, 0])
    expect(checkExported(history)).toBe('unknown')
  })
})

it.each([register(), casRegister(), keyValue()])('$name: a write of undefined deletes', (model) => {
  const history = sequential([{ f: 'write', value: [1] }], [{ f: 'write' }], [read])
  expect(checkLinearizability(history, model).verdict).toBe('linearizable')
})

it('a custom model still receives undefined', () => {
  const model = {
    name: 'custom',
    initial: () => 0,
    step: (state, _input, output) => (output === undefined ? state : impossible),
  }
  expect(checkLinearizability(sequential([read]), model).verdict).toBe('linearizable')
})
