import { formatValue } from '../../data/format.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { ReadOperation } from '../formats/drains.ts'
import type { History } from '../history.ts'
import type { Judgement } from '../judgement.ts'

export interface BankOptions {
  /** What all accounts hold together, or the balance of each at first; by default what the first read shows. */
  readonly initial?: unknown
  /** Whether an account may be overdrawn; default `false`. */
  readonly negativeBalances?: boolean
}

type Balances = Readonly<Record<string, unknown>>

/**
 * Transfers between accounts leave their total alone, so every read has to show it (Jepsen's `jepsen.tests.bank`): the known
 * accounts, none without a balance, none overdrawn.
 */
export function checkBank(
  history: History<ReadOperation, unknown>,
  { initial, negativeBalances = false }: BankOptions = {},
): Judgement {
  const reads = [...history.entries()].filter(
    ([, { input, outcome }]) => input.f === 'read' && outcome === 'ok',
  )
  const shown = reads.map(([, { output }]) => balancesOf(output))
  const known = knownBalances(initial) ?? shown.find((balances) => Number.isFinite(totalOf(balances)))
  const silent = (explanation: string): Judgement => ({
    verdict: 'unknown',
    explanation,
    details: { reads: reads.length },
  })
  if (reads.length === 0 || known === undefined)
    return silent('No read showed the balances, so this history could not have shown an error.')
  const total = typeof known === 'number' ? known : totalOf(known)
  const accounts = typeof known === 'number' ? undefined : new Set(Object.keys(known))
  for (const { input } of history) {
    if (input.f !== 'transfer') continue
    const { from, to } = balancesOf(input.value)
    accounts?.add(String(from)).add(String(to))
  }

  const complaint = (balances: Balances): string | undefined => {
    const stranger = Object.keys(balances).find((account) => accounts?.has(account) === false)
    if (stranger !== undefined) return `there is no account ${stranger}`
    const missing = Object.keys(balances).find((account) => typeof balances[account] !== 'number')
    if (missing !== undefined) return `account ${missing} has no balance`
    if (totalOf(balances) !== total) return `that is ${totalOf(balances)} in all, not ${total}`
    const overdrawn = Object.keys(balances).find((account) => (balances[account] as number) < 0)
    return overdrawn === undefined || negativeBalances ? undefined : `account ${overdrawn} is overdrawn`
  }
  const errors = reads.flatMap(([index, { process }], i) => {
    const why = complaint(shown[i]!)
    return why === undefined ? [] : [{ operation: index, process, balances: shown[i]!, why }]
  })
  const details = { total, reads: reads.length, errors }
  if (errors.length === 0 && initial === undefined && reads.length === 1)
    return silent('A single read shows no total to be compared with; an initial value would.')
  if (errors.length === 0)
    return { verdict: 'valid', explanation: `Every read shows ${total} in all.`, details }
  const told = errors
    .slice(0, 3)
    .map(
      ({ operation, process, balances, why }) =>
        `Operation ${operation} (process ${process}) read ${formatValue(balances)}: ${why}.`,
    )
  return {
    verdict: 'invalid',
    explanation: [`${errors.length} of ${reads.length} reads show what never was.`, ...told].join('\n'),
    details,
  }
}

function balancesOf(value: unknown): Balances {
  return typeof value === 'object' && value !== null ? (value as Balances) : {}
}

/** Not a number if some balance is none. */
function totalOf(balances: Balances): number {
  const values = Object.values(balances)
  if (values.length === 0) return Number.NaN
  return values.reduce(
    (sum: number, balance) => sum + (typeof balance === 'number' ? balance : Number.NaN),
    0,
  )
}

function knownBalances(initial: unknown): Balances | number | undefined {
  if (initial === undefined || typeof initial === 'number') return initial
  const balances = balancesOf(initial)
  if (Number.isFinite(totalOf(balances))) return balances
  throw new UsageError(
    `Expected the initial value of a bank to be its total, such as 100, or the balance of each account, such as {"0": 50, "1": 50}, got ${formatValue(initial)}.`,
  )
}
