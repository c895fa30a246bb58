// Finds the explicit transactions among the calls to PostgreSQL.

import { partitionPoint } from '../../simulator/data/collections.ts'
import type { Command } from '../../simulator/node/event-describer.ts'
import type { Call } from '../../simulator/trace/calls/call.ts'

type Statement = Call & { readonly commands: readonly Command[] }

interface Transaction {
  /** Those between its `BEGIN` and its end. */
  readonly statements: readonly Statement[]
  readonly writes: readonly Statement[]
  readonly end: Statement
}

const beginnings = ['begin', 'start']
const endings = ['commit', 'end', 'rollback', 'abort']

function listTransactions(calls: readonly Statement[]): Transaction[] {
  const transactions: Transaction[] = []
  const open = new Map<string, Statement[]>()
  for (const call of calls) {
    const { protocol, connection, name, commands } = call
    if (protocol !== 'postgres' || commands.length === 0) continue
    const statements = open.get(connection)
    if (isEnd(call)) {
      open.delete(connection)
      if (statements !== undefined)
        transactions.push({ statements, writes: statements.filter(isWrite), end: call })
    } else if (beginnings.includes(name)) open.set(connection, [])
    else statements?.push(call)
  }
  return transactions
}

function isEnd(call: Statement): boolean {
  // A call may have several statements, and is named after one of them.
  if (hasOutcome(call, 'COMMIT')) return true
  // `ROLLBACK TO` ends only a savepoint.
  return endings.includes(call.name) && !/\bto\b/i.test(call.commands[0]!.request)
}

function isWrite({ outcome, commands }: Statement): boolean {
  return outcome === 'ok' && commands.some((command) => command.isWrite)
}

/** A `COMMIT` after an error is answered with `ROLLBACK`. */
function hasOutcome({ commands }: Statement, outcome: 'COMMIT' | 'ROLLBACK'): boolean {
  return commands.at(-1)!.outcome.split('; ').at(-1) === outcome
}

export function findRolledBackWrites(calls: readonly Statement[]): Set<Call> {
  const rolledBack = listTransactions(calls).filter(({ end }) => hasOutcome(end, 'ROLLBACK'))
  return new Set(rolledBack.flatMap(({ writes }) => writes))
}

/** Returns the statements of the first two committed transactions that overlap, with a like write. */
export function findRacingStatements(calls: readonly Statement[]): Set<Call> {
  const committed = listTransactions(calls).filter(
    ({ end, writes }) => hasOutcome(end, 'COMMIT') && writes.length > 0,
  )
  // They are in the order of their ends.
  for (const [index, later] of committed.entries()) {
    const start = later.statements[0]!.request.at
    const firstOverlapping = partitionPoint(committed, ({ end }) => end.request.at <= start)
    const names = new Set(later.writes.map(({ name }) => name))
    const earlier = committed
      .slice(firstOverlapping, index)
      .find(({ writes }) => writes.some(({ name }) => names.has(name)))
    if (earlier !== undefined) return new Set([...earlier.statements, ...later.statements])
  }
  return new Set()
}
