import { intactLogs, serializable } from 'lightcone'
import { expect, test } from 'vitest'
import { takeAssumptionWarnings } from '../../../src/simulator/checkers/assumption-warnings.ts'

function listWarnings(property, f, value, output, outcome = 'ok') {
  const history = [{ process: 'c1', input: { f, value }, output, outcome, invoked: 0, returned: 1 }]
  expect(property.monitor([]).ended({ at: 0, history, notes: new Map() })).toBeNull()
  return takeAssumptionWarnings([property])
}

const warning = [expect.stringContaining('may miss a lost write')]

test.for([
  ['its bare offset', 0, warning],
  ['another value', [['send', 'log', [0, 'b']]], warning],
  ['no step', [], warning],
  ['its record', [['send', 'log', [0, 'a']]], []],
  ['nothing', undefined, []],
])('intactLogs and a send that returns %s', ([, output, expected]) => {
  expect(listWarnings(intactLogs(), 'send', [['send', 'log', 'a']], output)).toEqual(expected)
})

test('a failed send and an assignment cause no warning', () => {
  expect(listWarnings(intactLogs(), 'send', [['send', 'log', 'a']], 'full', 'failed')).toEqual([])
  expect(listWarnings(intactLogs(), 'assign', [1, 'orders'], true)).toEqual([])
})

test.for([
  ['rw-register', 'w'],
  ['list-append', 'append'],
])('serializable(%s) warns of an altered or omitted write', ([kind, f]) => {
  const check = (output) => listWarnings(serializable(kind), 'txn', [[f, 'x', 1.5]], output)
  expect(check([[f, 'x', 1]])).toEqual(warning)
  expect(check([])).toEqual(warning)
  expect(check([[f, 'x', 1.5]])).toEqual([])
})

test('reordered steps and a filled placeholder cause no warning', () => {
  const check = (input, output) => listWarnings(serializable('rw-register'), 'txn', input, output)
  const [x, y] = ['x', 'y'].map((key) => ['w', key, 1])
  expect(check([x, y], [y, x])).toEqual([])
  expect(check([['w', 'x', null]], [x])).toEqual([])
  expect(check([x, y], [x, x])).toEqual(warning)
})
