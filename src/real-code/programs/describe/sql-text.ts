// Formats a program's SQLite statements and their results.

import { inspect } from 'node:util'
import { shorten } from '../../../simulator/data/format.ts'

const SQL_LENGTH_MAX = 200
const VALUE_LENGTH_MAX = 80

/** Runs none of the program's code. */
function formatSqlValue(value: unknown): string {
  const options = { customInspect: false, breakLength: Infinity, compact: true, maxArrayLength: 8 }
  const text = inspect(value, options).replaceAll('[Object: null prototype] ', '')
  return shorten(text, VALUE_LENGTH_MAX)
}

export function formatSqlCall(sql: string, parameters: readonly unknown[]): string {
  const text = shorten(sql.trim().replace(/\s+/g, ' '), SQL_LENGTH_MAX)
  const values = parameters.flat()
  return values.length === 0 ? text : `${text} ${formatSqlValue(values)}`
}

/** Names a transaction by the first of its writes. */
export function formatSqlWrites([first, ...others]: readonly string[]): string | undefined {
  if (others.length === 0) return first
  return `${first} and ${others.length} more ${others.length === 1 ? 'write' : 'writes'}`
}

/** Whether a statement has returned no row, and changed none. */
export function isEmptySqlResult(result: unknown, isWrite: boolean): boolean {
  const fields = Object(result)
  if ('lastInsertRowid' in fields) return !isWrite || Number(fields.changes) === 0
  return !isWrite && (result === undefined || fields.length === 0)
}

export function formatSqlResult(verb: string, result: unknown): string {
  const fields = Object(result)
  if (result === undefined || typeof fields.next === 'function') return ''
  if (!('lastInsertRowid' in fields)) return ` → ${formatSqlValue(result)}`
  return /^(insert|replace|update|delete|with)$/.test(verb) ? ` → ${fields.changes} changed` : ''
}
