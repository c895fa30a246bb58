// A batch is the messages that a client sends up to a Query, a Sync or a Flush. This file prepares
// one for the server, and removes from the replies what differs between runs.

import { headerLength } from '../../../simulator/trace/wire/postgres.ts'
import { type Activity, formatBytes, refuse } from '../driver.ts'
import { quote } from './catalog.ts'
import {
  type Column,
  columnPattern,
  encodeStatement,
  encodeValues,
  frame,
  int32,
  readBind,
  readColumns,
  readField,
  readInt32,
  readStrings,
  readValues,
} from './messages.ts'
import { canWrite, insertPauses, listPauses, type Pause, restorePosition } from './pauses.ts'
import { redirectDatabases } from './setup-script.ts'
import { rewriteSql, settingPrefix, timeoutNames } from './sql.ts'
import { splitStatements, tokenize } from './tokens.ts'

/** A prepared statement, as the client wrote it. */
export interface Statement {
  readonly sql: string
  columns: Column[]
}

const intType = 23
const oidType = 26
/** The server numbers new tables and types across all runs. Clients see them counted from here. */
const virtualOidStart = 1_987_000_000
const virtualOid = /(?<!\d)1987000\d{3}(?!\d)/

const commandLengthMax = 1_200
const outcomeLengthMax = 600
const valueLengthMax = 80
const rowsShownMax = 3

/** What a batch needs to know about its session. */
interface SessionState {
  readonly database: string
  readonly status: string
  /** Whether the server ignores all messages until Sync, after an error. */
  readonly isSkipping: boolean
  readonly statements: Map<string, Statement>
}

export class Batch {
  /** What to send to the server. */
  readonly requests: string[] = []
  /** What to send to the client. */
  readonly replies: string[] = []
  /** The words of each SQL statement that it parses, also inside functions. */
  readonly words: string[] = []
  readonly settings = new Map<string, string | undefined>()
  /** The replies still to come before a Flush is answered; otherwise ReadyForQuery ends it. */
  awaitedCount = Infinity
  /** Whether its Sync is held back, so that it commits a little after it has run. */
  holdsCommit = false
  pauses: readonly Pause[] = []
  /** Whether it is in a pause, whose completion the client must not see. */
  isPaused = false
  /** Whether it has had to wait for a lock. */
  hasWaited = false
  private readonly session: SessionState
  /** The position of its first byte in all that the client has sent. */
  private readonly offset: number
  private readonly isSetup: boolean
  private readonly calls: { sql: string; values: (string | null)[] }[] = []
  /** Format the result of each statement. */
  private readonly outcomes: (() => string)[] = []
  private rows: string[] = []
  private statement: Statement = { sql: '', columns: [] }
  /** Whether a simple query was converted to the extended protocol, which can pause before Sync. */
  private isConverted = false

  constructor(session: SessionState, offset: number, isSetup: boolean) {
    this.session = session
    this.offset = offset
    this.isSetup = isSetup
  }

  get hasVirtualOids(): boolean {
    return this.replies.some((reply) => reply[0] === 'D' && virtualOid.test(reply))
  }

  get hasOutcome(): boolean {
    return this.outcomes.length > 0
  }

  add(message: string): void {
    const type = message[0]!
    if (type === 'Q' || type === 'P') {
      const [first = '', second = ''] = readStrings(message)
      const [name, sql] = type === 'Q' ? ['', first] : [`${first}\0`, second]
      this.statement = { sql, columns: [] }
      if (type === 'Q') this.calls.push({ sql, values: [] })
      else this.session.statements.set(first, this.statement)
      const rewritten = rewriteSql(
        this.isSetup ? redirectDatabases(sql, this.session.database) : sql,
        this.isSetup,
      )
      this.words.push(...rewritten.statements)
      for (const [setting, value] of rewritten.settings) this.settings.set(setting, value)
      const rest = message.slice(headerLength + name.length + sql.length)
      this.requests.push(frame(type, name + rewritten.text + rest))
      return
    }
    if (type === 'B') {
      const { name, values } = readBind(message)
      this.statement = this.session.statements.get(name) ?? this.statement
      this.calls.push({ sql: this.statement.sql, values })
      if (/set_config/i.test(this.statement.sql) && timeoutNames.some((it) => values.includes(it)))
        throw refuseComputedTimeout()
    }
    this.requests.push(message)
  }

  /** Call after the last `add`. */
  finish(hasVirtualOids: boolean): void {
    if (hasVirtualOids && this.requests.some((request) => virtualOid.test(request)))
      throw refuse('The OID of a table or type that the run created', 'Create it in setup.')
    const mayHoldCommit = this.session.status === 'I' && !this.isSetup
    if (this.requests[0]![0] === 'Q' && !this.isSetup)
      this.prepareQuery(this.session.status !== 'I')
    this.holdsCommit =
      mayHoldCommit &&
      this.requests.at(-1)![0] === 'S' &&
      this.requests.some((request) => request[0] === 'E') &&
      !/^(begin|start)\b/i.test(this.statement.sql)
    if (this.holdsCommit) this.requests.splice(-1, 1, frame('H'))
    if (this.requests.at(-1)![0] === 'H')
      this.awaitedCount = this.session.isSkipping ? 0 : this.requests.length - 1
  }

  /** Lets other sessions run before a simple query commits, and between its statements. */
  private prepareQuery(isInTransaction: boolean): void {
    const sql = readStrings(this.requests[0]!)[0]!
    const statements = splitStatements(sql)
    if (statements.length > 1) {
      this.pauses = listPauses(statements, isInTransaction)
      this.requests[0] = frame('Q', `${insertPauses(sql, this.pauses)}\0`)
    } else if (!isInTransaction && statements.some(canWrite)) {
      this.isConverted = true
      this.requests.splice(0, 1, ...encodeStatement(sql), frame('S'))
    }
  }

  /** Expects the replies to the Sync that was held back. */
  releaseCommit(): void {
    this.holdsCommit = false
    this.awaitedCount = Infinity
  }

  /** @param firstOid The ids from this one on were allocated in this run. */
  addReply(message: string, firstOid: number): void {
    const type = message[0]!
    if ('123TnCIs'.includes(type)) this.awaitedCount--
    if (type === 'Z' || (type === 'E' && this.awaitedCount < Infinity)) this.awaitedCount = 0
    // In COPY FROM STDIN, the server waits for the client.
    if (type === 'G') this.awaitedCount = 0
    if (type === 'C' && this.isPaused) this.isPaused = false
    else if (!(this.isConverted && '12n'.includes(type)))
      this.replies.push(this.normalize(message, firstOid))
  }

  private normalize(message: string, firstOid: number): string {
    const toVirtual = (oid: number) => (oid < firstOid ? oid : oid - firstOid + virtualOidStart)
    const mapOid = (bytes: string) => int32(toVirtual(readInt32(bytes, 0)))
    const count = message.slice(headerLength, 7)
    const items = message.slice(7)
    switch (message[0]) {
      case 'T': {
        this.statement.columns = readColumns(message)
        const mapColumn = (_: string, ...[name, table, position, type, rest]: string[]) =>
          `${name!.replace(settingPrefix, '')}\0${mapOid(table!)}${position}${mapOid(type!)}${rest}`
        return frame('T', count + items.replace(columnPattern, mapColumn))
      }
      case 't':
        return frame('t', count + items.replace(/.{4}/gs, mapOid))
      case 'D': {
        const { columns, sql } = this.statement
        // Drivers that read the list of types may cast its ids to integers.
        const isOid = (type = 0) =>
          type === oidType || (type === intType && /\bpg_type\b/.test(sql))
        const mapValue = (value: string | null, index: number) =>
          isOid(columns[index]?.type) && Number(value) >= firstOid
            ? `${toVirtual(Number(value))}`
            : value
        const hasOids = columns.some(({ type }) => isOid(type))
        const row = hasOids ? frame('D', encodeValues(readValues(message).map(mapValue))) : message
        this.rows.push(row)
        return row
      }
      case 'E': {
        const code = readField(message, 'C')
        this.outcomes.push(() => `ERROR ${code} ${readField(message, 'M')}`)
        // The details of deadlocks and serialization failures name processes and transactions.
        const isKept = (field: string) => field[0] !== 'D' || !code.startsWith('40')
        return frame(
          'E',
          readStrings(message)
            .filter(isKept)
            .flatMap((field) => restoreField(field, this.pauses))
            .join('\0'),
        )
      }
      case 'C':
      case 's':
        this.outcomes.push(formatResult.bind(null, message, this.rows, this.statement.columns))
        this.rows = []
    }
    return message
  }

  /** The statements with their values in place. */
  formatCommand(): string {
    const shown = this.calls.length > 0 ? this.calls : [{ sql: this.statement.sql, values: [] }]
    const texts = shown.flatMap(({ sql, values }) => [
      ...tokenize(sql).map(({ type, text }) => {
        if (/^\$\d+$/.test(text) && values.length > 0)
          return formatValue(values[Number(text.slice(1)) - 1] ?? null)
        return type === 'space' ? ' ' : text.replace(/^"(\w+)"$/, '$1')
      }),
      '; ',
    ])
    const text = texts.join('').replace(/[; ]+$|^ +|\bpublic\./g, '')
    return formatBytes(text, commandLengthMax)
  }

  describe(): Omit<Activity, 'connection' | 'type'> {
    const command = this.formatCommand()
    const outcome = formatBytes(
      this.outcomes.map((format) => format()).join('; '),
      outcomeLengthMax,
    )
    const isError = this.replies.some((reply) => reply[0] === 'E')
    const mayWrite =
      /\b(insert|(?<!for |key )update|delete|merge|call|truncate|create|alter|drop)\b|advisory/i
    const isWrite =
      this.calls.some(({ sql }) => mayWrite.test(sql)) && !/^(0 rows|[A-Z]+ 0$)/.test(outcome)
    return { command, outcome, offset: this.offset, isWrite, isError }
  }
}

export const refuseComputedTimeout = (): Error =>
  refuse('A timeout whose name is computed', 'Name it in SET or set_config.')

/** Removes the driver's own calls from the position and the context of an error. */
function restoreField(field: string, pauses: readonly Pause[]): string[] {
  if (field[0] === 'P') return [`P${restorePosition(Number(field.slice(1)), pauses)}`]
  const restored = field.replace(/^W.*function lightcone_.*\n?/, 'W')
  return restored === 'W' ? [] : [restored]
}

function formatValue(value: string | null): string {
  if (value === null) return 'null'
  const text = value.length > valueLengthMax ? `${value.slice(0, valueLengthMax)}...` : value
  return /^-?[\d.]+$/.test(text) ? text : quote(text)
}

function formatResult(end: string, rows: string[], columns: Statement['columns']): string {
  const formatRow = (row: string) =>
    readValues(row).map((value, index) => `${columns[index]?.name}: ${formatValue(value)}`)
  const tag = readStrings(end)[0]!
    .replace(/^SELECT (\d+)/, (_, count) => `${count} row${count === '1' ? '' : 's'}`)
    .replace('INSERT 0 ', 'INSERT ')
  const shown = rows.slice(0, rowsShownMax).map((row) => `{${formatRow(row).join(', ')}}`)
  return [tag, ...shown].join(' ')
}
