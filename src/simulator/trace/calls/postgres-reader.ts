// In PostgreSQL's protocol, a call is all messages up to one that asks for a reply.

import { readUnsigned } from '../wire/integers.ts'
import { listMessages, measureMessage, measureStartup } from '../wire/postgres.ts'
import { type Incomplete, incomplete } from '../wire/unread-bytes.ts'
import type { CallOutcome } from './call.ts'
import type { Frame, FramePrefix, FrameReader, Side } from './frame.ts'
import { nameSql, normalizeSql } from './names.ts'

/** What ends a reply: its only byte, ReadyForQuery, or the end of what the server has flushed. */
type ReplyEnd = 'byte' | 'ready' | 'flush'

const protocolVersion = 3
const cancelRequestCode = 80_877_102
/** The authentication messages after which the server goes on: Ok and SASLFinal. */
const authenticatedCodes = [0, 12]

export class PostgresReader implements FrameReader {
  readonly protocol = 'postgres'
  private hasStarted = false
  /** The normalized SQL of prepared statements, by name. */
  private readonly statements = new Map<string, string>()
  private readonly awaited: ReplyEnd[] = []
  /** The first SQL of a request that is partly read. */
  private partialSql: string | undefined
  /** The outcome so far of a reply that is partly read; `null` between replies. */
  private partialOutcome: CallOutcome | null = null

  read(bytes: string, side: Side): Frame | FramePrefix | Incomplete | 'invalid' {
    if (side === 'server') return this.readReply(bytes)
    return this.hasStarted ? this.readRequest(bytes) : this.readStartup(bytes)
  }

  private readStartup(bytes: string): Frame | Incomplete | 'invalid' {
    const length = measureStartup(bytes)
    if (length > bytes.length) return incomplete(length)
    if (length < 8) return 'invalid'
    if (readUnsigned(bytes, 4, 4) === cancelRequestCode)
      return { role: 'message', length, name: 'cancel' }
    this.hasStarted = readUnsigned(bytes, 4, 2) === protocolVersion
    this.awaited.push(this.hasStarted ? 'ready' : 'byte')
    const name = this.hasStarted ? 'login' : 'request encryption'
    return { role: 'request', length, name, isHandshake: true }
  }

  private readRequest(bytes: string): Frame | FramePrefix | Incomplete {
    let sql = this.partialSql
    let length = 0
    this.partialSql = undefined
    for (const { type, body, end } of listMessages(bytes)) {
      length = end
      if (type === 'X') return { role: 'message', length, name: 'logout' }
      const statement = this.findSql(type, body)
      sql ??= statement
      const isFlush = type === 'H' && length === bytes.length
      if (!isFlush && !'QSp'.includes(type)) continue
      this.awaited.push(isFlush ? 'flush' : 'ready')
      if (type === 'p') return { role: 'request', length, name: 'password', isHandshake: true }
      if (sql === undefined) return { role: 'request', length, name: isFlush ? 'fetch' : 'sync' }
      return { role: 'request', length, name: nameSql(sql), variant: `${type} ${sql}` }
    }
    this.partialSql = sql
    return length === 0 ? incomplete(measureMessage(bytes)) : { role: 'prefix', length }
  }

  /** Returns the SQL of a Query, Parse or Bind message. */
  private findSql(type: string, body: string): string | undefined {
    const [first = '', second = ''] = body.split('\0', 2)
    if (type === 'Q') return normalizeSql(first)
    if (type === 'P') return this.statements.set(first, normalizeSql(second)).get(first)
    return type === 'B' ? this.statements.get(second) : undefined
  }

  private readReply(bytes: string): Frame | FramePrefix | Incomplete {
    const [replyEnd] = this.awaited
    if (replyEnd === 'byte') return this.endReply(1, 'ok')
    if (replyEnd === undefined || (this.partialOutcome === null && bytes.startsWith('A')))
      return readUnsolicited(bytes)
    let outcome = this.partialOutcome ?? 'ok'
    let length = 0
    for (const { type, body, end } of listMessages(bytes)) {
      if (type === 'E') outcome = 'error'
      else if (type === 'C') outcome = body.endsWith(' 0\0') ? 'empty' : 'ok'
      if (
        type === 'Z' ||
        (type === 'E' && body.includes('SFATAL\0')) ||
        (type === 'R' && !authenticatedCodes.includes(readUnsigned(body, 0, 4))) ||
        (replyEnd === 'flush' && end === bytes.length)
      )
        return this.endReply(end, outcome)
      length = end
    }
    if (length === 0) return incomplete(measureMessage(bytes))
    this.partialOutcome = outcome
    return { role: 'prefix', length }
  }

  private endReply(length: number, outcome: CallOutcome): Frame {
    this.awaited.shift()
    this.partialOutcome = null
    return { role: 'reply', length, outcome }
  }
}

function readUnsolicited(bytes: string): Frame | Incomplete {
  const [message] = listMessages(bytes)
  if (message === undefined) return incomplete(measureMessage(bytes))
  const { type, end: length } = message
  if (type !== 'A' && type !== 'E') return { role: 'continuation', length }
  return { role: 'message', length, name: type === 'A' ? 'notification' : 'error' }
}
