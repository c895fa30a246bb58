import { describe, expect, it } from 'vitest'
import { readHistory } from '../../../../src/simulator/checkers/formats/history-reader.ts'
import { type BankOptions, checkBank } from '../../../../src/simulator/properties/jepsen/bank.ts'

/** Checks reads of these balances, after a transfer between accounts 0 and 1. */
function checkReads(reads: readonly string[], options?: BankOptions) {
  const transfer = '{:from 0, :to 1, :amount 3}'
  const lines = [
    `{:process 0, :type :invoke, :f :transfer, :value ${transfer}}`,
    `{:process 0, :type :ok, :f :transfer, :value ${transfer}}`,
    ...reads.flatMap((balances) => [
      '{:process 1, :type :invoke, :f :read, :value nil}',
      `{:process 1, :type :ok, :f :read, :value ${balances}}`,
    ]),
  ]
  return checkBank(readHistory(lines.join('\n')), options)
}

describe('a bank', () => {
  it.each<[string, readonly string[], BankOptions?]>([
    ['all reads show one total', ['{0 50, 1 50}', '{0 47, 1 53}'], { initial: 100 }],
    ['that total was there at first', ['{0 47, 1 53}'], { initial: 100 }],
    [
      'accounts may be overdrawn',
      ['{0 50, 1 50}', '{0 -3, 1 103}'],
      { initial: 100, negativeBalances: true },
    ],
  ])('is valid if %s', (_what, reads, options) => {
    expect(checkReads(reads, options).verdict).toBe('valid')
  })

  it.each<[string, readonly string[], BankOptions?]>([
    ['that is 97 in all, not 100', ['{0 50, 1 50}', '{0 47, 1 50}']],
    ['that is 97 in all, not 100', ['{0 47, 1 50}'], { initial: { 0: 50, 1: 50 } }],
    ['account 0 is overdrawn', ['{0 -3, 1 103}']],
    ['account 1 has no balance', ['{0 50, 1 50}', '{0 100, 1 nil}']],
    ['there is no account 2', ['{0 50, 1 50}', '{0 50, 1 40, 2 10}']],
    ['there is no account 2', ['{0 50, 1 50}', '{0 50, 1 40, 2 10}'], { initial: 100 }],
  ])('is invalid if %s', (message, reads, options) => {
    const { verdict, explanation } = checkReads(reads, options)
    expect(verdict).toBe('invalid')
    expect(explanation).toContain(message)
  })

  it.each([[[]], [['{0 50, 1 50}']], [['{0 50, 1 50}', '{0 47, 1 53}']]])(
    'is unknown given only the reads %j',
    (reads) => {
      expect(checkReads(reads).verdict).toBe('unknown')
    },
  )
})
