import { expect, it } from 'vitest'
import { ednLinesOf } from '../../../src/checkers/formats/edn-lines.ts'
import { readHistory } from '../../../src/checkers/formats/history-reader.ts'
import { createHistoryChecker } from '../../../src/runner/history/history-models.ts'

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

it.each(['multi-register', 'rw-register'])('%s checks independent keys separately', (model) => {
  const check = createHistoryChecker({ model, failures: 'ignored' })
  const first = ['[1 [[:w :x 1] [:r :x 1]]]', '[1 [[:r :x 1]]]']
  const second = ['[2 [[:r :x nil] [:w :x 1]]]', '[2 [[:r :x 1]]]']
  expect(check(parse(...first, ...second), hooks).verdict).toBe('valid')
  expect(check(parse(...first, ...second, '[2 [[:r :x nil]]]'), hooks)).toMatchObject({
    verdict: 'invalid',
    explanation: expect.stringContaining('Independent key 2: '),
    details: { key: 2 },
  })
})

it('an undecided key makes the verdict unknown', () => {
  const history = readHistory(`{:process 0, :type :invoke, :f :txn, :value [1 [[:w :x 1]]]}
{:process 1, :type :invoke, :f :txn, :value [2 [[:w :x 1]]]}
{:process 1, :type :ok, :f :txn, :value [2 [[:w :x 1]]]}`)
  const check = createHistoryChecker({ model: 'multi-register', failures: 'ignored' })
  expect(check(history, hooks)).toMatchObject({ verdict: 'unknown', details: { key: 1 } })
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
