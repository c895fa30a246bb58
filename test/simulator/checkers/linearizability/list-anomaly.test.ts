import { expect, it } from 'vitest'
import { findHistoryEvidence } from '../../../../src/failures/explain/history-evidence.ts'
import { checkLinearizability } from '../../../../src/simulator/checkers/linearizability/check.ts'
import { impossible } from '../../../../src/simulator/checkers/linearizability/model.ts'
import { keyValue } from '../../../../src/simulator/checkers/models/key-value.ts'
import { set } from '../../../../src/simulator/checkers/models/set.ts'
import { linearizable } from '../../../../src/simulator/properties/history/linearizable.ts'

const items = Array.from({ length: 40 }, (_, index) => `<${index}>`)
const lacking = items.toSpliced(20, 1)
const updateAll = (f: string) => items.map((value) => ({ input: { f, value }, output: null }))
const read = (output: unknown) => ({ input: { f: 'read' }, output })
const unanswered = (value: string) => ({
  input: { f: 'append', value },
  outcome: 'indeterminate',
  returned: null,
})
const appends = updateAll('append')

const inSequence = (operations: object[]) =>
  operations.map((operation, index) => ({
    process: `c${index}`,
    outcome: 'ok',
    invoked: 2 * index,
    returned: 2 * index + 1,
    ...operation,
  }))

it.each([
  ['lacks "<20>", whose append was acknowledged', keyValue(), [...appends, read(lacking)]],
  ['lacks "<20>", whose append', keyValue({ initial: '' }), [...appends, read(lacking.join(''))]],
  [
    'lacks "<20>", whose add',
    set(),
    [...updateAll('add').slice(15, 25), read(lacking.slice(15, 24))],
  ],
  [
    'lacks "x", which an earlier read returned',
    keyValue(),
    [...appends, unanswered('x'), read([...items, 'x']), read(items)],
  ],
  ['has "<7>" 2 times, after 1 append', keyValue(), [...appends, read([...items, '<7>'])]],
  [
    'has "<21>" before "<20>", which was appended earlier',
    keyValue(),
    [...appends, read(items.toSpliced(20, 2, '<21>', '<20>'))],
  ],
  [
    'has "y" before "x", unlike another read',
    keyValue(),
    [unanswered('x'), unanswered('y'), read(['x', 'y']), read(['y', 'x'])],
  ],
])('a few short lines say that a read %s', { tags: 'slow' }, (text, model, operations) => {
  const history = inSequence(operations)
  const { explanation } = checkLinearizability(history, model).violation
  expect(explanation).toContain(`The read ${text}`)
  expect(explanation.length).toBeLessThan(700)
  const evidence = findHistoryEvidence(linearizable(model), history, '')
  expect(evidence.conflict).toContain(text)
  expect(evidence.operations.size).toBeLessThanOrEqual(4)
})

it('no item is named if a write may have removed it', () => {
  const write = { ...unanswered(''), input: { f: 'write', value: ['w'] } }
  const history = inSequence([write, appends[0], read([])])
  expect(checkLinearizability(history, keyValue()).violation.explanation).not.toContain('lacks')
})

const append = (value: unknown) => ({ input: { f: 'append', value }, output: null })
const createList = (add, view = (list) => list) => ({
  name: 'list',
  initial: () => [],
  step(list, { f, value }, output) {
    if (f === 'append') return add(list, value)
    return output === undefined || `${output}` === `${view(list)}` ? list : impossible
  },
})
const concat = (list, value) => list.concat(value)

it.each([
  ['a list of its own', createList(concat), [append(1), read([])], 'lacks 1'],
  ['batches', createList(concat), [append([1, 2]), append([3]), read([1, 2])], undefined],
  [
    'a view',
    createList(concat, (list) => list.map((item) => -item)),
    [append(1), append(2), read([-2, -1])],
    undefined,
  ],
  [
    'a value that is appended twice',
    keyValue(),
    [...[1, 2, 1].map(append), read([1, 2])],
    undefined,
  ],
  [
    'an initial item',
    keyValue({ initial: [1] }),
    [...[1, 2, 3].map(append), read([1, 1, 3, 2])],
    'has 3 before 2',
  ],
])('only what the model confirms is named, with %s', (_, model, operations, expected) => {
  const { anomaly } = checkLinearizability(inSequence(operations), model).violation
  expect(anomaly?.text.split(',')[0]).toBe(expected)
})

it('the model of sets is recognized by its step, and not by its name', () => {
  const original = set()
  const step = (state, input, output) =>
    original.step(input.f === 'add' ? [] : state, input, output)
  const history = inSequence([...updateAll('add').slice(0, 2), read([])])
  const findAnomaly = (model) => checkLinearizability(history, model).violation.anomaly
  expect(findAnomaly({ ...original, name: 'members' }).text).toMatch(/^lacks/)
  expect(findAnomaly({ ...original, step })).toBeUndefined()
})
