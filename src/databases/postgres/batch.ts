// A batch is the messages that a client sends up to a Query, a Sync or a Flush. This file prepares
// one for the server, and removes from the replies what differs between runs.

import { formatBytes, refuse } from '../driver.ts'
import { quote } from './catalog.ts'
import {
  columnPattern,
  encodeStatement,
  encodeValues,
  frame,
  headerLength,
  int32,
  readBind,
  readColumns,
  readField,
  readInt32,
  readStrings,
  readValues,
} from './messages.ts'
import { relativeTime, rewriteSql, settingPrefix, timeoutNames, tokenize } from './sql.ts'

/** A prepared statement, as the client wrote it. */
export interface Statement {
  readonly sql: string
  columns: ReturnType<typeof readColumns>
}

/** The ids of `date`, `time`, `timestamp`, `timestamptz` and `timetz`. */
const timeTypes = [1082, 1083, 1114, 1184, 1266]
const intType = 23
const oidType = 26
/** The server numbers new tables and types across all runs. Clients see them counted from here. */
const virtualOidStart = 1_987_000_000
const virtualOid = /(?<!\d)1987000\d{3}(?!\d)/

const commandLengthMax = 220
const valueLengthMax = 40
const rowsShownMax = 3

export function createBatch(offset: number) {
  /** What to send to the server. */
  const requests: string[] = []
  /** What to send to the client. */
  const replies: string[] = []
  /** The words of each SQL statement that it parses. */
  const words: string[] = []
  const settings = new Map<string, string | undefined>()
  /** The replies still to come before a Flush is answered; otherwise ReadyForQuery ends it. */
  let awaitedCount = Infinity
  /** Whether its Sync is held back, so that it commits a little after it has run. */
  let holdsCommit = false
  const calls: { sql: string; values: (string | null)[] }[] = []
  /** Format the result of each statement. */
  const outcomes: (() => string)[] = []
  let rows: string[] = []
  let statement: Statement = { sql: '', columns: [] }
  /** For each Describe of a statement: `null` if it is the client's, or else the values to check. */
  const describes: ((string | null)[] | null)[] = []
  let hidesDescription = false
  /** Whether a simple query was converted to the extended protocol, which can pause before Sync. */
  let isConverted = false

  function add(message: string, statements: Map<string, Statement>, isSetup: boolean): void {
    const type = message[0]!
    if (type === 'Q' || type === 'P') {
      const [first = '', second = ''] = readStrings(message)
      const [name, sql] = type === 'Q' ? ['', first] : [`${first}\0`, second]
      statement = { sql, columns: [] }
      if (type === 'Q') calls.push({ sql, values: [] })
      else statements.set(first, statement)
      const rewritten = rewriteSql(sql, isSetup)
      words.push(...rewritten.statements)
      for (const [setting, value] of rewritten.settings) settings.set(setting, value)
      const rest = message.slice(headerLength + name.length + sql.length)
      requests.push(frame(type, name + rewritten.text + rest))
      return
    }
    if (type === 'B') {
      const { name, values } = readBind(message)
      statement = statements.get(name) ?? statement
      calls.push({ sql: statement.sql, values })
      if (/set_config/i.test(statement.sql) && timeoutNames.some((it) => values.includes(it)))
        throw refuseComputedTimeout()
      // Only the server knows whether a value such as `now` is a time.
      if (values.some((value) => relativeTime.test(value ?? ''))) {
        describes.push(values)
        requests.push(frame('D', `S${name}\0`))
      }
    } else if (type === 'D' && message[headerLength] === 'S') describes.push(null)
    requests.push(message)
  }

  /**
   * Call after the last `add`.
   * @param mayHoldCommit Whether it runs outside a transaction.
   * @param isSkipping Whether the server ignores all messages until Sync, after an error.
   */
  function finish(mayHoldCommit: boolean, isSkipping: boolean, hasVirtualOids: boolean): void {
    if (hasVirtualOids && requests.some((request) => virtualOid.test(request)))
      throw refuse('The OID of a table or type that the run created', 'Create it in setup.')
    isConverted =
      mayHoldCommit &&
      requests[0]![0] === 'Q' &&
      words.length === 1 &&
      /^(select|insert|update|delete|merge|with)\b/.test(words[0]!)
    if (isConverted)
      requests.splice(0, 1, ...encodeStatement(readStrings(requests[0]!)[0]!), frame('S'))
    holdsCommit =
      mayHoldCommit &&
      requests.at(-1)![0] === 'S' &&
      requests.some((request) => request[0] === 'E') &&
      !/^(begin|start)\b/i.test(statement.sql)
    if (holdsCommit) requests.splice(-1, 1, frame('H'))
    if (requests.at(-1)![0] === 'H') awaitedCount = isSkipping ? 0 : requests.length - 1
  }

  /** Expects the replies to the Sync that was held back. */
  function releaseCommit(): void {
    holdsCommit = false
    awaitedCount = Infinity
  }

  /** @param firstOid The ids from this one on were allocated in this run. */
  function addReply(message: string, firstOid: number): void {
    const type = message[0]!
    if ('123TnCIs'.includes(type)) awaitedCount--
    if (type === 'Z' || (type === 'E' && awaitedCount < Infinity)) awaitedCount = 0
    const values = type === 't' ? describes.shift() : null
    for (const [index, value] of values?.entries() ?? [])
      if (relativeTime.test(value ?? '') && timeTypes.includes(readInt32(message, 7 + 4 * index)))
        throw refuse(`The time ${quote(value!)}`, 'Pass a Date, or write now() in the statement.')
    if (values) hidesDescription = true
    else if (hidesDescription) hidesDescription = false
    else if (!(isConverted && '12n'.includes(type))) replies.push(normalize(message, firstOid))
  }

  function normalize(message: string, firstOid: number): string {
    const toVirtual = (oid: number) => (oid < firstOid ? oid : oid - firstOid + virtualOidStart)
    const mapOid = (bytes: string) => int32(toVirtual(readInt32(bytes, 0)))
    const count = message.slice(headerLength, 7)
    const items = message.slice(7)
    switch (message[0]) {
      case 'T': {
        statement.columns = readColumns(message)
        const mapColumn = (_: string, ...[name, table, position, type, rest]: string[]) =>
          `${name!.replace(settingPrefix, '')}\0${mapOid(table!)}${position}${mapOid(type!)}${rest}`
        return frame('T', count + items.replace(columnPattern, mapColumn))
      }
      case 't':
        return frame('t', count + items.replace(/.{4}/gs, mapOid))
      case 'D': {
        const { columns, sql } = statement
        // Drivers that read the list of types may cast its ids to integers.
        const isOid = (type = 0) =>
          type === oidType || (type === intType && /\bpg_type\b/.test(sql))
        const mapValue = (value: string | null, index: number) =>
          isOid(columns[index]?.type) && Number(value) >= firstOid
            ? `${toVirtual(Number(value))}`
            : value
        const hasOids = columns.some(({ type }) => isOid(type))
        const row = hasOids ? frame('D', encodeValues(readValues(message).map(mapValue))) : message
        rows.push(row)
        return row
      }
      case 'E': {
        const code = readField(message, 'C')
        outcomes.push(() => `ERROR ${code} ${readField(message, 'M')}`)
        // The details of deadlocks and serialization failures name processes and transactions.
        const isKept = (field: string) => field[0] !== 'D' || !code.startsWith('40')
        return frame('E', readStrings(message).filter(isKept).join('\0'))
      }
      case 'C':
      case 's':
        outcomes.push(formatResult.bind(null, message, rows, statement.columns))
        rows = []
    }
    return message
  }

  /** The statements with their values in place. */
  function formatCommand(): string {
    const shown = calls.length > 0 ? calls : [{ sql: statement.sql, values: [] }]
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

  function describe() {
    const command = formatCommand()
    const outcome = formatBytes(outcomes.map((format) => format()).join('; '), commandLengthMax)
    const isError = replies.some((reply) => reply[0] === 'E')
    const mayWrite = /\b(insert|(?<!for |key )update|delete|merge|call|truncate)\b|advisory/i
    const isWrite =
      calls.some(({ sql }) => mayWrite.test(sql)) && !/^(0 rows|[A-Z]+ 0$)/.test(outcome)
    return { command, outcome, offset, isWrite, isError }
  }

  return {
    requests,
    replies,
    words,
    settings,
    /** The position of its first byte in all that the client has sent. */
    offset,
    get awaitedCount() {
      return awaitedCount
    },
    get holdsCommit() {
      return holdsCommit
    },
    add,
    finish,
    releaseCommit,
    addReply,
    get hasVirtualOids(): boolean {
      return replies.some((reply) => reply[0] === 'D' && virtualOid.test(reply))
    },
    formatCommand,
    get hasOutcome(): boolean {
      return outcomes.length > 0
    },
    describe,
  }
}

export type Batch = ReturnType<typeof createBatch>

export const refuseComputedTimeout = (): Error =>
  refuse('A timeout whose name is computed', 'Name it in SET or set_config.')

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
