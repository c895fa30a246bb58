import type { ParsedInput } from '../../checkers/formats/drains.ts'
import type { History } from '../../checkers/history.ts'
import { sumBy } from '../../data/collections.ts'
import { formatValue } from '../../data/format.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { HistoryVerdict } from '../history/history-property.ts'

export interface BankOptions {
  /**
   * The initial total, or the initial balance of each account.
   * Without it, reads are compared with the first, and the verdict is invalid or unknown.
   */
  readonly initial?: unknown
  /**
   * Whether an account may be overdrawn.
   * @defaultValue false
   */
  readonly negativeBalances?: boolean
}

type Balances = Readonly<Record<string, unknown>>

/**
 * Jepsen's bank checker (`jepsen.tests.bank`). Transfers preserve the total, so every read must
 * show that total, only known accounts, and no missing or negative balance.
 */
export function checkBank(
  history: History<ParsedInput, unknown>,
  { initial, negativeBalances = false }: BankOptions = {},
): HistoryVerdict {
  const reads = [...history.entries()].filter(
    ([, { input, outcome }]) => input.f === 'read' && outcome === 'ok',
  )
  const readBalances = reads.map(([, { output }]) => toBalances(output))
  const firstRead = readBalances.find((balances) => Number.isFinite(sumBalances(balances)))
  const expected = parseInitial(initial) ?? firstRead
  const createUnknownVerdict = (explanation: string): HistoryVerdict => ({
    verdict: 'unknown',
    explanation,
    details: { reads: reads.length },
  })
  if (reads.length === 0 || expected === undefined)
    return createUnknownVerdict(
      'No read showed the balances, so this history could not have shown an error.',
    )
  const total = typeof expected === 'number' ? expected : sumBalances(expected)
  // A total names no accounts, so the first read does, as without `initial`.
  const namedBalances = typeof expected === 'number' ? firstRead : expected
  const accounts = namedBalances && new Set(Object.keys(namedBalances))
  for (const { input } of history) {
    if (input.f !== 'transfer') continue
    const { from, to } = toBalances(input.value)
    accounts?.add(String(from)).add(String(to))
  }

  const findError = (balances: Balances): string | undefined => {
    const unknownAccount = Object.keys(balances).find((account) => accounts?.has(account) === false)
    if (unknownAccount !== undefined) return `there is no account ${unknownAccount}`
    const missing = Object.keys(balances).find((account) => typeof balances[account] !== 'number')
    if (missing !== undefined) return `account ${missing} has no balance`
    if (sumBalances(balances) !== total)
      return `that is ${sumBalances(balances)} in all, not ${total}`
    const overdrawn = Object.keys(balances).find((account) => (balances[account] as number) < 0)
    return overdrawn === undefined || negativeBalances
      ? undefined
      : `account ${overdrawn} is overdrawn`
  }
  const errors = reads.flatMap(([index, { process }], i) => {
    const why = findError(readBalances[i]!)
    return why === undefined ? [] : [{ operation: index, process, balances: readBalances[i]!, why }]
  })
  const details = { total, reads: reads.length, errors }
  if (errors.length === 0 && initial === undefined)
    return {
      verdict: 'unknown',
      explanation: `Every read shows ${total} in all, which is right only if that is the initial total; state it with --initial.`,
      details,
    }
  if (errors.length === 0)
    return { verdict: 'valid', explanation: `Every read shows ${total} in all.`, details }
  const examples = errors
    .slice(0, 3)
    .map(
      ({ operation, process, balances, why }) =>
        `Operation ${operation} (process ${process}) read ${formatValue(balances)}: ${why}.`,
    )
  return {
    verdict: 'invalid',
    explanation: [
      `${errors.length} of ${reads.length} reads show invalid balances.`,
      ...examples,
    ].join('\n'),
    details,
  }
}

function toBalances(value: unknown): Balances {
  return typeof value === 'object' && value !== null ? (value as Balances) : {}
}

/** Returns NaN if there are no balances or one is not a number. */
function sumBalances(balances: Balances): number {
  const values = Object.values(balances)
  if (values.length === 0) return Number.NaN
  return sumBy(values, (balance) => (typeof balance === 'number' ? balance : Number.NaN))
}

function parseInitial(initial: unknown): Balances | number | undefined {
  if (initial === undefined || typeof initial === 'number') return initial
  const balances = toBalances(initial)
  if (Number.isFinite(sumBalances(balances))) return balances
  throw new UsageError(
    `Expected the initial value of a bank to be its total, such as 100, or the balance of each account, such as {"0": 50, "1": 50}, got ${formatValue(initial)}.`,
  )
}
