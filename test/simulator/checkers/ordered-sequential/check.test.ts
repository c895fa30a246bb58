import { expect, it } from 'vitest'
import type { Outcome } from '../../../../src/simulator/checkers/history.ts'
import { checkOrderedSequential } from '../../../../src/simulator/checkers/ordered-sequential/check.ts'

interface OperationSpec {
  readonly process: string
  readonly input: unknown
  readonly output: unknown
  readonly outcome?: Outcome
  readonly lasts?: number
}

/** Operations one after the other; one that `lasts` returns that much later. */
function checkOperations(...operations: readonly OperationSpec[]) {
  let position = 0
  const history = operations.map(({ process, input, output, outcome = 'ok', lasts = 0 }) => {
    const invoked = position
    position += 2
    return {
      process,
      input,
      output,
      outcome,
      invoked,
      returned: outcome === 'indeterminate' ? null : invoked + 1 + lasts,
    }
  })
  return checkOrderedSequential(history)
}

const write = (process: string, value: number, zxid: number, more = {}) => ({
  process,
  input: { f: 'write', key: '/a', value },
  output: { zxid },
  ...more,
})
const read = (process: string, value: number | null, zxid: number) => ({
  process,
  input: { f: 'read', key: '/a' },
  output: { zxid, value },
})
const indeterminate: Partial<OperationSpec> = { outcome: 'indeterminate', output: undefined }

it.each([
  ['a read may be old', [write('a', 1, 1), write('a', 2, 2), read('b', 1, 1), read('b', 2, 2)]],
  ['a read shows what its client wrote', [write('a', 1, 1), read('a', 1, 1)]],
  [
    'before the first write there is nothing',
    [read('b', null, 0), write('a', 1, 1), read('b', null, 0)],
  ],
  [
    'a write whose answer was lost may show',
    [write('a', 1, 1), write('b', 2, 0, indeterminate), read('c', 2, 5), read('c', 2, 6)],
  ],
  [
    'writes at the same time have any order',
    [write('a', 1, 2, { lasts: 4 }), write('b', 2, 1), read('b', 1, 2)],
  ],
  [
    'epochs come before counters',
    [
      write('a', 1, 9),
      { ...write('a', 2, 0), output: { zxid: [1, 0] } },
      { ...read('b', 2, 0), output: { zxid: [1, 0], value: 2 } },
    ],
  ],
])('%s', (_fact, operations) => {
  expect(checkOperations(...operations)).toEqual({ verdict: 'valid', count: 0, examples: [] })
})

it.each([
  [
    'a client goes back',
    [write('a', 1, 1), write('a', 2, 2), read('b', 2, 2), read('b', 1, 1)],
    'read 3 (process b, zxid 1) has a lower zxid than read 2',
  ],
  [
    'a client does not see what it wrote',
    [write('a', 1, 1), write('a', 2, 2), read('a', 1, 1)],
    'has a lower zxid than write 1',
  ],
  [
    'writes are in another order than in time',
    [write('a', 1, 2), write('b', 2, 1), read('b', 1, 2)],
    'write 1 (process b, zxid 1) has a zxid no higher than write 0',
  ],
  [
    'two writes have one place',
    [write('a', 1, 1), write('b', 2, 1), read('b', 2, 1)],
    'has the same position as write 0',
  ],
  [
    'a read shows another time than it says',
    [write('a', 1, 1), write('a', 2, 2), read('b', 1, 2)],
    'found 1 at /a, which held 2 as of write 1',
  ],
  ['a read shows what was never written', [write('a', 1, 1), read('b', 7, 1)], 'found 7 at /a'],
  [
    'a write is undone',
    [write('a', 1, 1), write('b', 2, 0, indeterminate), read('c', 2, 5), read('d', 1, 6)],
    'found 1 at /a, which held 2',
  ],
  [
    'a sync leaves out what was done',
    [
      write('a', 1, 1),
      write('a', 2, 2),
      { process: 'b', input: { f: 'sync' }, output: { zxid: 1 } },
      read('b', 1, 1),
    ],
    'sync 2 (process b, zxid 1) does not reach write 1',
  ],
  [
    'a condition did not hold',
    [
      write('a', 1, 1),
      { process: 'b', input: { f: 'cas', key: '/a', value: [5, 6] }, output: { zxid: 2 } },
    ],
    'cas 1 (process b, zxid 2) found 5 at /a, which held 1',
  ],
])('it is a violation if %s', (_case, operations, message) => {
  const { verdict, examples } = checkOperations(...operations)
  expect(verdict).toBe('invalid')
  expect(examples[0]).toContain(message)
})

it('several keys are written at once', () => {
  const multi = {
    process: 'a',
    input: {
      f: 'multi',
      value: [
        ['w', '/a', 1],
        ['w', '/b', 1],
      ],
    },
    output: { zxid: 1 },
  }
  const other = { process: 'b', input: { f: 'read', key: '/b' }, output: { zxid: 1, value: null } }
  expect(checkOperations(multi, read('b', 1, 1)).verdict).toBe('valid')
  expect(checkOperations(multi, read('b', 1, 1), other).verdict).toBe('invalid')
})

it('a response must have a zxid', () => {
  expect(() =>
    checkOperations({ process: 'b', input: { f: 'read', key: '/a' }, output: 1 }),
  ).toThrow('{ zxid: 7 }, got 1')
})

it('an indeterminate write follows the writes that returned before it began', () => {
  const writes = [write('a', 1, 1), write('a', 2, 5), write('b', 3, 0, indeterminate)]
  expect(checkOperations(...writes, read('c', 3, 4)).verdict).toBe('invalid')
  expect(checkOperations(...writes, read('c', 3, 6)).verdict).toBe('valid')
})
