// Finds the explicit transactions among the calls to PostgreSQL.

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
    // `ROLLBACK TO` ends only a savepoint.
    const isEnd = endings.includes(name) && !/\bto\b/i.test(commands[0]!.request)
    if (beginnings.includes(name)) open.set(connection, [])
    else if (!isEnd) statements?.push(call)
    else if (statements !== undefined) {
      open.delete(connection)
      transactions.push({ statements, writes: statements.filter(isWrite), end: call })
    }
  }
  return transactions
}

function isWrite({ outcome, commands }: Statement): boolean {
  return outcome === 'ok' && commands.some((command) => command.isWrite)
}

/** A `COMMIT` after an error is answered with `ROLLBACK`. */
function hasEnded({ end }: Transaction, outcome: 'COMMIT' | 'ROLLBACK'): boolean {
  return end.commands.at(-1)!.outcome === outcome
}

export function findRolledBackWrites(calls: readonly Statement[]): Set<Call> {
  const rolledBack = listTransactions(calls).filter((it) => hasEnded(it, 'ROLLBACK'))
  return new Set(rolledBack.flatMap(({ writes }) => writes))
}

/** Returns the statements of the first two committed transactions that overlap, with a like write. */
export function findRacingStatements(calls: readonly Statement[]): Set<Call> {
  const committed = listTransactions(calls).filter(
    (it) => hasEnded(it, 'COMMIT') && it.writes.length > 0,
  )
  // They are in the order of their ends.
  for (const [index, later] of committed.entries()) {
    const earlier = committed[index - 1]
    if (earlier === undefined || earlier.end.request.at <= later.statements[0]!.request.at) continue
    if (earlier.writes.some(({ name }) => later.writes.some((write) => write.name === name)))
      return new Set([...earlier.statements, ...later.statements])
  }
  return new Set()
}
