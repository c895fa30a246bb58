// Runs the SQL of the option `setup`, which may be the output of pg_dump.

import { refuse } from '../driver.ts'
import type { MessageStream } from '../message-stream.ts'
import { quoteName } from './catalog.ts'
import { execute, frame, readField, readUntilReady, requireSuccess } from './messages.ts'
import { rewriteSql } from './sql.ts'
import { findStatement, splitStatements, tokenize } from './tokens.ts'

const dumpPattern = /^-- PostgreSQL database dump|^\\(restrict |connect |\.\r?$)/m
const ignoredPsqlCommands = /^\\ (restrict|unrestrict|connect|c|encoding)\b/
const undefinedObject = '42704'

/** A dump runs one statement at a time, as in psql. Other SQL runs as one transaction. */
export function runSetupScript(stream: MessageStream, sql: string, database: string): void {
  const rewrite = (text: string) => rewriteSql(redirectDatabases(text, database), true).text
  if (!dumpPattern.test(sql)) {
    runStatement(stream, rewrite(sql))
    return
  }
  const createdRoles = new Set<string>()
  // pg_dump names owners and grantees, but leaves their roles out.
  const createRole = (role: string) => {
    execute(stream, `create role ${quoteName(role)} login`)
    createdRoles.add(role)
  }
  for (let next = findStatement(sql, 0); next !== null;) {
    const { words, start, end } = next
    const text = sql.slice(start, end)
    const copy = /^copy .* from stdin\b/.test(words) ? readCopyData(sql, end) : undefined
    if (words[0] !== '\\') runStatement(stream, rewrite(text), copy?.data, createRole)
    else if (!ignoredPsqlCommands.test(words)) throw refuse(`The psql command ${text}`)
    // An owner could create its objects, but the dump does not say who owned the database.
    const owner = / owner to (.+)$/.exec(words)?.[1] ?? ''
    if (createdRoles.delete(owner))
      for (const object of [`database ${quoteName(database)}`, 'schema public'])
        execute(stream, `grant create on ${object} to ${quoteName(owner)}`)
    next = findStatement(sql, copy?.end ?? end)
  }
}

function runStatement(
  stream: MessageStream,
  sql: string,
  copyData?: string,
  createRole?: (role: string) => void,
): void {
  // Outside COPY, the server ignores these messages.
  const input =
    copyData === undefined
      ? frame('f', 'its data must follow it, and end with a line \\.\0')
      : frame('d', copyData) + frame('c')
  stream.write(frame('Q', `${sql}\0`) + input)
  const replies = readUntilReady(stream)
  const error = replies.find(
    (reply) => reply[0] === 'E' && readField(reply, 'C') === undefinedObject,
  )
  const role = /^role "(.+)" does not exist$/.exec(readField(error ?? '', 'M'))?.[1]
  if (role === undefined || createRole === undefined) requireSuccess(replies, sql)
  else {
    createRole(role)
    runStatement(stream, sql, copyData, createRole)
  }
}

/** Returns the lines after a COPY statement, and the position after their end mark. */
function readCopyData(
  sql: string,
  statementEnd: number,
): { data: string; end: number } | undefined {
  const endMark = /^\\\.\r?$/gm
  endMark.lastIndex = statementEnd
  const match = endMark.exec(sql)
  if (match === null) return undefined
  return {
    data: sql.slice(sql.indexOf('\n', statementEnd) + 1, match.index),
    end: endMark.lastIndex,
  }
}

/**
 * Makes the statements about any database apply to the only one. That exists already, so CREATE
 * only sets its owner, and DROP does nothing.
 */
export function redirectDatabases(sql: string, database: string): string {
  if (!/\bdatabase\b/i.test(sql)) return sql
  const name = quoteName(database)
  let result = sql
  for (const { words, start, end } of splitStatements(sql).reverse()) {
    const all = tokenize(sql.slice(start, end))
    const tokens = all.filter(({ type, text }) => type !== 'space' && text !== '=')
    const findAfter = (word: string) => tokens.find((_, at) => tokens[at - 1]?.value === word)
    let text: string
    if (/^(create|drop) database /.test(words)) {
      const owner = findAfter('owner')
      text = `alter database ${name}${owner ? ` owner to ${quoteName(owner.value)}` : ''}`
    } else if (
      /^(alter|(grant|revoke|comment) (.* )?on|alter (role|user) .* in) database /.test(words)
    ) {
      const named = findAfter('database')
      text = all.map((token) => (token === named ? name : token.text)).join('')
    } else continue
    result = result.slice(0, start) + text + result.slice(end)
  }
  return result
}
