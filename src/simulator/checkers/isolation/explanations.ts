import type { CycleAnomaly, VisibilityAnomaly } from './consistency-model.ts'
import type { Dependency, Finding } from './findings.ts'
import type { Cycle } from './graph/cycle.ts'
import { PROCESS, REALTIME, RW, WW } from './graph/dependency-graph.ts'
import { formatTruncated, type Transaction, type Transactions, WRITE } from './transaction.ts'

/** Formats a key or value: simple strings are unquoted, and long lists are elided in the middle. */
export function formatItem(value: unknown): string {
  if (typeof value === 'string' && /^[\p{L}\p{N}_.:/-]+$/u.test(value)) return value
  if (Array.isArray(value)) {
    const parts = value.map(formatItem)
    const displayed = parts.length > 12 ? [...parts.slice(0, 3), '…', ...parts.slice(-6)] : parts
    return `[${displayed.join(', ')}]`
  }
  return formatTruncated(value)
}

/** Describes the transaction at an index of the history. */
export function describeTransaction(transactions: Transactions, transaction: number): string {
  const { operations, start, f, key, value, keys } = transactions
  const { input, outcome, process } = operations[transaction]!
  const parts: string[] = []
  for (let row = start[transaction]!; row < start[transaction + 1]!; row++) {
    const name = formatItem(keys[key[row]!])
    const isAppendWorkload = (input as Transaction).value.some(([f]) => f === 'append')
    if (f[row] === WRITE)
      parts.push(
        isAppendWorkload
          ? `append ${formatItem(value[row])} to ${name}`
          : `${name} := ${formatItem(value[row])}`,
      )
    else parts.push(outcome === 'ok' ? `read ${name} = ${formatItem(value[row])}` : `read ${name}`)
  }
  return `operation ${transaction} (process ${process}${outcome === 'ok' ? '' : `, ${outcome}`}): ${parts.join(', ') || 'nothing'}`
}

/** Explains why one transaction depends on another, using the given display names. */
export type EdgeExplainer = (
  from: number,
  to: number,
  kind: number,
  fromName: string,
  toName: string,
) => string

/** Describes a cycle edge by edge. */
export function describeCycle(
  transactions: Transactions,
  name: CycleAnomaly | VisibilityAnomaly,
  cycle: Cycle,
  explainEdge: EdgeExplainer,
): Finding {
  const members = cycle.map(({ from }) => from)
  const names = new Map(members.map((member, i) => [member, `T${i + 1}`]))
  const dependencies = cycle.map(({ from, to, kind }, i): Dependency => {
    const because =
      kind === PROCESS
        ? `process ${transactions.operations[to]!.process} ran ${names.get(from)} before ${names.get(to)}`
        : kind === REALTIME
          ? `${names.get(from)} returned before ${names.get(to)} was invoked`
          : explainEdge(from, to, kind, names.get(from)!, names.get(to)!)
    return { kind: formatEdgeKind(kind), from: i, to: (i + 1) % cycle.length, because }
  })
  const lines = [
    `${name}: ${describeAnomaly(name)}.`,
    ...elideMiddle(
      members.length,
      (i) => `${names.get(members[i]!)} is ${describeTransaction(transactions, members[i]!)}.`,
    ),
    ...elideMiddle(dependencies.length, (i) => {
      const { kind, from, to, because } = dependencies[i]!
      return `${i === dependencies.length - 1 ? 'But ' : ''}T${from + 1} precedes T${to + 1} (${kind}), because ${because}.`
    }),
  ]
  return { transactions: members, cycle: dependencies, explanation: lines.join('\n') }
}

/** Formats `count` lines, eliding the middle if there are many. */
function elideMiddle(count: number, formatLine: (index: number) => string): readonly string[] {
  const indices = [...Array(count).keys()]
  if (count <= 24) return indices.map(formatLine)
  return [
    ...indices.slice(0, 8).map(formatLine),
    `… ${count - 16} more …`,
    ...indices.slice(-8).map(formatLine),
  ]
}

function formatEdgeKind(kind: number): Dependency['kind'] {
  if (kind === WW) return 'ww'
  if (kind === RW) return 'rw'
  return kind === PROCESS ? 'process' : kind === REALTIME ? 'realtime' : 'wr'
}

const ANOMALY_DESCRIPTIONS: Readonly<Record<string, string>> = {
  G0: 'each transaction overwrote the previous one, in a cycle',
  G1c: 'information flowed in a cycle',
  'G-single': 'a transaction saw some effects of other transactions but missed earlier ones',
  'G-nonadjacent': 'transactions saw states in orders that contradict each other',
  'G2-item': 'each transaction missed a write of another, in a cycle',
  'fractured-read':
    'no commit order lets every transaction see all writes of those it saw directly',
  'causality-violation': 'no commit order lets every transaction see all writes in its causal past',
}

function describeAnomaly(name: CycleAnomaly | VisibilityAnomaly): string {
  const [, base, order] = /^(.*?)(?:-(process|realtime))?$/.exec(name)!
  const qualifier =
    order === 'process' ? ', given the order of a session' : ', given the real-time order'
  return `${ANOMALY_DESCRIPTIONS[base!]}${order === undefined ? '' : qualifier}`
}

/** One line for each of `members`, which calls them T1, T2 and so on. */
export function listTransactions(transactions: Transactions, members: readonly number[]): string[] {
  return members.map(
    (member, index) => `T${index + 1} is ${describeTransaction(transactions, member)}.`,
  )
}

/** A finding that names the anomaly, lists the transactions involved, and says what they did. */
export function describeFinding(
  transactions: Transactions,
  members: readonly number[],
  headline: string,
  detail: string,
): Finding {
  const lines = [headline, ...listTransactions(transactions, members), detail]
  return { transactions: members, explanation: lines.join('\n') }
}
