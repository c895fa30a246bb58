// Encodes and decodes PostgreSQL's messages: a type byte, a length that counts itself, and a body.
// See "Message Formats" in the manual's chapter "Frontend/Backend Protocol".

import { headerLength } from '../../../simulator/trace/wire/postgres.ts'
import { decodeUtf8, formatBytes, QueryError, refusalMark, refuse } from '../driver.ts'
import type { MessageStream } from '../message-stream.ts'

const int16 = (value: number): string => String.fromCharCode((value >> 8) & 255, value & 255)

export const int32 = (value: number): string => int16(value >>> 16) + int16(value)

const readInt16 = (bytes: string, at: number): number =>
  (bytes.charCodeAt(at) << 8) | bytes.charCodeAt(at + 1)

export const readInt32 = (bytes: string, at: number): number =>
  (readInt16(bytes, at) << 16) | readInt16(bytes, at + 2)

export const frame = (type: string, body = ''): string => type + int32(body.length + 4) + body

/** Splits a body at its zero bytes. */
export const readStrings = (message: string): string[] => message.slice(headerLength).split('\0')

/** Returns a field of an error or a notice: `C` is the SQLSTATE, `M` the text, `V` the severity. */
export function readField(message: string, code: string): string {
  return (readStrings(message).find((field) => field[0] === code) ?? '').slice(1)
}

export function createError(severity: string, code: string, text: string): string {
  return frame('E', `S${severity}\0V${severity}\0C${code}\0M${text}\0\0`)
}

/** Reads a count and as many values, each after its length, as in DataRow and Bind. */
export function readValues(message: string, start = headerLength): (string | null)[] {
  const values: (string | null)[] = []
  for (let at = start + 2; values.length < readInt16(message, start);) {
    const length = readInt32(message, at)
    values.push(length < 0 ? null : message.slice(at + 4, at + 4 + length))
    at += 4 + Math.max(length, 0)
  }
  return values
}

export function encodeValues(values: readonly (string | null)[]): string {
  const parts = values.map((value) => (value === null ? int32(-1) : int32(value.length) + value))
  return int16(values.length) + parts.join('')
}

/** Returns the statement's name and the parameters of a Bind message. */
export function readBind(message: string): { name: string; values: (string | null)[] } {
  const [portal = '', name = ''] = readStrings(message)
  const formats = headerLength + portal.length + name.length + 2
  return { name, values: readValues(message, formats + 2 + 2 * readInt16(message, formats)) }
}

/** Parse, Bind, Describe and Execute of the unnamed statement. */
export function encodeStatement(sql: string, values: readonly (string | null)[] = []): string[] {
  return [
    frame('P', `\0${sql}\0${int16(0)}`),
    frame('B', `\0\0${int16(0)}${encodeValues(values)}${int16(0)}`),
    frame('D', 'P\0'),
    frame('E', `\0${int32(0)}`),
  ]
}

/** Matches a column of a RowDescription: its name, table, position, type and remaining fields. */
export const columnPattern = /([^\0]*)\0(.{4})(.{2})(.{4})(.{8})/gs

export interface Column {
  readonly name: string
  /** The id of its type. */
  readonly type: number
}

export function readColumns(description: string): Column[] {
  const columns = [...description.slice(headerLength + 2).matchAll(columnPattern)]
  return columns.map((match) => ({ name: match[1]!, type: readInt32(match[4]!, 0) }))
}

/** Reads up to and including ReadyForQuery, or a fatal error. */
export function readUntilReady(stream: MessageStream): string[] {
  for (const messages: string[] = []; ;) {
    const message = stream.read()
    messages.push(message)
    if (message[0] === 'Z' || (message[0] === 'E' && readField(message, 'V') === 'FATAL'))
      return messages
  }
}

/** Returns when the backend has exited, and so has released its locks. */
export function closeConnection(stream: MessageStream | null): void {
  stream?.write(frame('X'))
  stream?.close()
}

/** Throws the first error among some replies. */
export function requireSuccess(replies: readonly string[], sql: string): void {
  requireSimulable(replies)
  const error = replies.find((message) => message[0] === 'E')
  if (error === undefined) return
  const text = decodeUtf8(readField(error, 'M'))
  throw new QueryError(`${text}, in \`${formatBytes(sql, 200)}\`.`)
}

/** Throws if a reply shows that a function which cannot be simulated was called. */
export function requireSimulable(replies: readonly string[]): void {
  for (const reply of replies) {
    const text = reply[0] === 'N' ? readField(reply, 'M') : ''
    if (text.startsWith(refusalMark)) throw refuse(text.slice(refusalMark.length))
  }
}

/** Runs the driver's own SQL, and returns the first column of each row. */
export function execute(stream: MessageStream, sql: string): string[] {
  stream.write(frame('Q', `${sql}\0`))
  const replies = readUntilReady(stream)
  requireSuccess(replies, sql)
  return replies.filter((message) => message[0] === 'D').map((row) => readValues(row)[0] ?? '')
}
