// Lets other sessions run between the statements of one query. The query stays whole, so that its
// implicit transaction and its errors are the server's own. After each statement that can write it
// calls a procedure, which reports a pause and then waits for an advisory lock that the driver holds.

import type { MessageStream } from '../message-stream.ts'
import { closeConnection, execute } from './messages.ts'
import type { StatementRange } from './tokens.ts'

export const pauseMark = 'lightcone pauses'

/** The first key of a session's locks is this plus its number. The second numbers the pause. */
export const lockKeyMin = 1_987_000_000

export const pauseProcedure = `
  create procedure pg_catalog.lightcone_pause(number int) security definer
    set log_lock_waits = off language plpgsql as $$
  declare session int := ${lockKeyMin} + pg_backend_pid();
  begin
    raise log '${pauseMark}';
    perform pg_advisory_lock(session, number);
    perform pg_advisory_unlock(session, number);
  end $$;`

const nonWritingStatement =
  /^(begin|start|commit|end|rollback|abort|savepoint|release|set|reset|show|discard|listen|unlisten|notify|prepare|deallocate|declare|fetch|move|close|lock|table|vacuum|analy[sz]e|checkpoint|load)\b/

export function canWrite({ words }: StatementRange): boolean {
  return !nonWritingStatement.test(words)
}

/** A call of the procedure, at a position of the client's query. */
export interface Pause {
  readonly at: number
  readonly text: string
}

export function listPauses(
  statements: readonly StatementRange[],
  isInTransaction: boolean,
): Pause[] {
  const boundary = statements.findLast(({ words }) =>
    /^(begin|start|commit|end|abort|rollback(?!.* to ))\b/.test(words),
  )
  // The client's next query gives others their turn, unless this one commits as it ends.
  const staysOpen = boundary ? /^(begin|start)/.test(boundary.words) : isInTransaction
  return (staysOpen ? statements.slice(0, -1) : statements)
    .filter(canWrite)
    .map(({ end }, index) => ({ at: end, text: `;call pg_catalog.lightcone_pause(${index})` }))
}

export function insertPauses(sql: string, pauses: readonly Pause[]): string {
  const parts = pauses.map(({ at, text }, index) => sql.slice(pauses[index - 1]?.at, at) + text)
  return parts.join('') + sql.slice(pauses.at(-1)?.at)
}

/** Converts the position of an error to the query without its pauses. */
export function restorePosition(position: number, pauses: readonly Pause[]): number {
  return pauses.reduce(
    (rest, { at, text }) => (rest > at + 1 ? rest - text.length : rest),
    position,
  )
}

/** Holds the lock of each session's next pause. */
export class PauseLocks {
  private readonly connect: () => MessageStream
  /** Advisory locks belong to a database, so this is a connection to that of the run. */
  private stream: MessageStream | null = null
  private readonly heldBySession = new Map<number, number>()

  constructor(connect: () => MessageStream) {
    this.connect = connect
  }

  /** Lets a session run up to its next pause. */
  advance(session: number): void {
    const next = (this.heldBySession.get(session) ?? -1) + 1
    this.stream ??= this.connect()
    execute(this.stream, `select pg_advisory_lock(${lockKeyMin + session}, ${next})`)
    this.release(session)
    this.heldBySession.set(session, next)
  }

  release(session: number): void {
    const held = this.heldBySession.get(session)
    if (this.heldBySession.delete(session))
      execute(this.stream!, `select pg_advisory_unlock(${lockKeyMin + session}, ${held})`)
  }

  close(): void {
    closeConnection(this.stream)
    this.stream = null
    this.heldBySession.clear()
  }
}
