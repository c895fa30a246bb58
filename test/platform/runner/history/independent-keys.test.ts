import { expect, it } from 'vitest'
import { createHistoryChecker } from '../../../../src/platform/runner/history/history-models.ts'
import { ednLinesOf } from '../../../../src/simulator/checkers/formats/edn-lines.ts'
import { readHistory } from '../../../../src/simulator/checkers/formats/history-reader.ts'
import { UsageError } from '../../../../src/simulator/kernel/errors.ts'

/** A history in which one process completes these transactions, each as `[key, value]`. */
const parse = (...transactions: string[]) =>
  readHistory(
    transactions
      .flatMap((value) => [
        `{:process 0, :type :invoke, :f :txn, :value ${value.replace(/(:r :x) \w+/, '$1 nil')}}`,
        `{:process 0, :type :ok, :f :txn, :value ${value}}`,
      ])
      .join('\n'),
  )

const hooks = { stop: () => false, onEarlyVerdict: () => undefined }

const valid = ['[1 [[:w :x 1]]]', '[1 [[:r :x 1]]]']
const check = (model: string, history: ReturnType<typeof parse>) =>
  createHistoryChecker({ model, failures: 'ignored' })(history, hooks)

it.each(['multi-register', 'rw-register'])('%s checks independent keys separately', (model) => {
  const first = ['[1 [[:w :x 1] [:r :x 1]]]', '[1 [[:r :x 1]]]']
  const second = ['[2 [[:r :x nil] [:w :x 1]]]', '[2 [[:r :x 1]]]']
  expect(check(model, parse(...first, ...second)).verdict).toBe('valid')
  expect(check(model, parse(...first, ...second, '[2 [[:r :x nil]]]'))).toMatchObject({
    verdict: 'invalid',
    explanation: expect.stringContaining('Independent key 2: '),
    details: { key: 2 },
  })
})

it('an undecided key makes the verdict unknown, unless a later key is invalid', () => {
  // The checker needs unique writes.
  const undecided = ['[2 [[:w :x 1]]]', '[2 [[:w :x 1]]]', '[2 [[:r :x 1]]]']
  expect(check('rw-register', parse(...valid, ...undecided))).toMatchObject({
    verdict: 'unknown',
    details: { key: 2 },
  })
  expect(check('rw-register', parse(...undecided, ...valid, '[1 [[:r :x nil]]]'))).toMatchObject({
    verdict: 'invalid',
    details: { key: 1 },
  })
})

it.each(['multi-register', 'rw-register'])('%s needs only one key that is not vacuous', (model) => {
  const abandon = (history: ReturnType<typeof parse>, keys: number[]) =>
    history.map(({ output, ...operation }) =>
      keys.includes(operation.input.key as number)
        ? { ...operation, outcome: 'indeterminate' as const, returned: null }
        : { ...operation, output },
    )
  const history = parse('[1 [[:w :x 1]]]', '[2 [[:w :x 1]]]', '[2 [[:r :x 1]]]')
  expect(check(model, abandon(history, [1]))).toMatchObject({
    verdict: 'valid',
    explanation: expect.stringContaining('1 of them could not have shown a violation'),
  })
  expect(check(model, abandon(history, [1, 2])).verdict).toBe('unknown')
})

it.each(['multi-register', 'rw-register'])('%s rejects a keyed write before checking', (model) => {
  // Without the write, the first key would be invalid.
  const transactions = parse(...valid, '[1 [[:r :x 2]]]')
  const write = { ...transactions[0]!, input: { f: 'write', key: 'x', value: 2 } }
  expect(() => check(model, [...transactions, write])).toThrow(/\(txn\), got write/)
})

it.each(['multi-register', 'rw-register'])('%s rejects keys on only some values', (model) => {
  expect(() => check(model, parse(...valid, '[[:r :x 1]]'))).toThrow(UsageError)
})

it('detects the keys of transactions that are logged only on completion', () => {
  const [operation] = readHistory(`{:process 0, :type :invoke, :f :txn, :value [7 nil]}
{:process 0, :type :ok, :f :txn, :value [7 [[:w :x 1]]]}`)
  expect(operation).toMatchObject({ input: { key: 7 }, output: [['w', 'x', 1]] })
})

it('transactions with independent keys are exported and read back', () => {
  const history = parse('[1 [[:w :x 1] [:r :x 1]]]')
  const text = [...ednLinesOf(history)].join('\n')
  expect(text).toContain('[1 [[:w "x" 1] [:r "x" 1]]]')
  expect(readHistory(text)).toEqual(history)
})

it.each(['[2 [[:w :x 1]]]', '[1 [[:w :x 2]]]'])('%s does not complete another request', (value) => {
  const text = `{:process 0, :type :invoke, :f :txn, :value [1 [[:w :x 1]]]}
{:process 0, :type :ok, :f :txn, :value ${value}}`
  expect(() => readHistory(text)).toThrow('expected the transaction of line 1')
})

it.each([
  ['rw-register', '[[:r :x 999]]', '[[:w :x 1]]', '[[:r :x 1]]', '999'],
  ['list-append', '[[:r :x [9]]]', '[[:append :x 1]]', '[[:r :x [9 1]]]', '[9]'],
])('%s assumes no initial value', (model, first, write, last, initial) => {
  const decide = (initial: string | undefined, ...transactions: string[]) =>
    createHistoryChecker({ model, failures: 'ignored', initial })(parse(...transactions), hooks)
      .verdict
  expect(decide(undefined, first, write, last)).toBe('unknown')
  expect(decide('nil', first, write, last)).toBe('invalid')
  expect(decide(initial, first, write, last)).toBe('valid')
})

it('a key whose only read shows an unwritten value is not vacuous', () => {
  expect(check('rw-register', parse(...valid, '[2 [[:r :x 999]]]'))).toMatchObject({
    verdict: 'unknown',
    details: { key: 2 },
  })
})
