// Rewrites what SQL says about real time. Most sources of time are functions, which `catalog.ts`
// replaces; keywords and settings have to be changed in the text. The tokens are those of "Lexical
// Structure" in PostgreSQL's manual, so comments, strings and quoted names stay as they are.

import type { Micros } from '../../simulator/kernel/time.ts'
import { refuse } from '../driver.ts'

export interface Token {
  readonly type: 'space' | 'word' | 'string' | 'other'
  readonly text: string
  /** A word in lower case, a string or a name without its quotes, or else the text. */
  readonly value: string
}

export const timeoutNames = [
  'lock_timeout',
  'statement_timeout',
  'transaction_timeout',
  'idle_in_transaction_session_timeout',
  'idle_session_timeout',
] as const

/**
 * These would act on real time, or keep a backend from reporting that it waits. Each is renamed to
 * a custom setting, which the server stores, resets and rolls back as usual, but never acts on.
 */
export const virtualSettings: readonly string[] = [
  ...timeoutNames,
  'deadlock_timeout',
  'client_min_messages',
  'log_lock_waits',
]
export const settingPrefix = 'lightcone.'

export const timeKeywords: Readonly<Record<string, string>> = {
  current_timestamp: 'timestamptz',
  localtimestamp: 'timestamp',
  current_time: 'timetz',
  localtime: 'time',
  current_date: 'date',
}

/** The inputs that the date and time types read from the real clock. */
export const relativeTime = /^\s*(now(\(\))?|(today|tomorrow|yesterday)[\s\d:]*)\s*$/i

/** Statements whose effects would outlive the run, or that wait without reporting it. */
const refusedStatements =
  /^(?:(?:create|alter|drop) (?:database|role|user(?! mapping)|group|tablespace|subscription)|alter system|prepare transaction)\b|(?<=^(?:begin|start|set) .*(?:serializable|only|,) )deferrable\b/

const tokenPattern =
  /(?<space>[ \t\n\r\f\v]+|--[^\n\r]*|\/\*)|[eE]'(?<escaped>(?:[^'\\]+|\\.|'')*)(?:'|\\?$)|'(?<plain>(?:[^']+|'')*)'?|(?<tag>\$(?:[a-zA-Z_\x80-\xff][\w\x80-\xff]*)?\$)(?<dollar>.*?)(?:\k<tag>|$)|"(?<name>(?:[^"]+|"")*)"?|(?<word>[a-zA-Z_\x80-\xff][\w$\x80-\xff]*)|\$?[\d.]*\d|::|./sy

export function tokenize(sql: string): Token[] {
  const tokens: Token[] = []
  for (let at = 0; at < sql.length; at += tokens.at(-1)!.text.length) {
    tokenPattern.lastIndex = at
    const match = tokenPattern.exec(sql)!
    const { space, escaped, plain, dollar, name, word } = match.groups!
    const text = space === '/*' ? readBlockComment(sql, at) : match[0]
    const string = dollar ?? (plain ?? escaped)?.replaceAll("''", "'")
    const type = space ? 'space' : word ? 'word' : string === undefined ? 'other' : 'string'
    tokens.push({ type, text, value: string ?? name ?? word?.toLowerCase() ?? text })
  }
  return tokens
}

/** Block comments nest. */
function readBlockComment(sql: string, start: number): string {
  let depth = 0
  for (const { 0: mark, index } of sql.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark === '/*' ? 1 : -1
    if (depth === 0) return sql.slice(start, start + index + 2)
  }
  return sql.slice(start)
}

/** @throws Error if the SQL cannot be simulated. */
export function rewriteSql(sql: string, isSetup: boolean) {
  /** The virtual settings that it names, with the values that `SET` gives them. */
  const settings = new Map<string, string | undefined>()
  /** The words of each statement, joined by spaces. */
  const statements: string[] = []

  function rewrite(source: string, isFunctionBody: boolean): string {
    const all = tokenize(source)
    const tokens = all.filter(({ type }) => type !== 'space')
    const replacements = new Map<Token, string>()
    const join = (start: number, end: number) =>
      tokens
        .slice(Math.max(0, start), end)
        .map(({ type, value }) => (type === 'string' ? "''" : value))
        .join(' ')
    let start = 0
    for (const [index, token] of tokens.entries()) {
      const { type, text, value } = token
      const before = () => join(index - 3, index)
      const name = value.toLowerCase()
      if (type === 'word' && Object.hasOwn(timeKeywords, value) && !/(\.|\bas)$/.test(before())) {
        // A precision, as in `current_timestamp(3)`, becomes that of a cast.
        const cast = tokens[index + 1]?.text === '(' ? `::${timeKeywords[value]}` : ''
        replacements.set(token, `pg_catalog."${value}"()${cast}`)
      } else if (virtualSettings.includes(name) && isSettingName(before())) {
        const isInFunction =
          isFunctionBody || /^create .*(function|procedure)/.test(join(start, index))
        if (isInFunction && name.endsWith('_timeout'))
          throw refuse(`${name} in a function`, 'Set it in the calling transaction.')
        replacements.set(token, text.replace(value === name ? /\w+/ : value, settingPrefix + name))
        const isAssigned = /^(=|to|,)$/.test(tokens[index + 1]?.value ?? '')
        settings.set(name, isAssigned ? tokens[index + 2]?.value : undefined)
      } else if (type === 'string' && isCode(before())) {
        const isBody = isFunctionBody || /\bas$/.test(before())
        const code = rewrite(value, isBody)
        const quote = /^\$[^$]*\$/.exec(text)?.[0]
        const quoted = `${text.slice(0, text.indexOf("'"))}'${code.replaceAll("'", "''")}'`
        if (code !== value) replacements.set(token, quote ? quote + code + quote : quoted)
      } else if (type === 'string' && relativeTime.test(value)) {
        if (isTimeLiteral(name, before(), join(index + 1, index + 3)))
          throw refuse(`The time ${text}`, 'Write now() or current_date, without quotes.')
      } else if (type === 'word' && value === 'xmin' && !isSetup)
        throw refuse('The transaction id xmin', 'Use a version column.')
      else if (value === 'pg_backend_pid' && /\bpg_(locks|stat_activity)\b/i.test(source))
        throw refuse('pg_backend_pid() with pg_locks or pg_stat_activity', 'They have real ids.')
      else if (type === 'word' && value === 'copy' && index === start)
        throw refuse('COPY', 'Use INSERT.')
      if (text !== ';' && index < tokens.length - 1) continue
      const statement = join(start, text === ';' ? index : index + 1)
      const refused = isSetup ? null : refusedStatements.exec(statement)
      if (refused !== null)
        throw refuse(refused[0].toUpperCase(), 'Create roles and their settings in setup.')
      if (statement !== '') statements.push(statement)
      start = index + 1
    }
    return all.map((token) => replacements.get(token) ?? token.text).join('')
  }

  return { text: rewrite(sql, false), statements, settings }
}

function isSettingName(before: string): boolean {
  return /(^| )((set|reset|show)( local| session)?|(set_config|current_setting) \()$/.test(before)
}

/** Whether a string is a function's body, a DO block or dynamic SQL. */
function isCode(before: string): boolean {
  return /(^| )(as|do|do language \w+|execute|execute format \()$/.test(before)
}

/** Only the server knows a literal's type. `'now'` is rarely text, and `'today'` often is. */
function isTimeLiteral(value: string, before: string, after: string): boolean {
  if (/^(::|as) /.test(after)) return / (time|date)/.test(after)
  return (
    value.includes('now') || /(\b(timestamp|timestamptz|date|zone|between)|[<>]( =)?)$/.test(before)
  )
}

/** Renames the virtual settings among the parameters of a login, also those within `options`. */
export function renameSettings(parameters: string): string {
  const names = new RegExp(`(?<=^|\\0|-c ?|--)(${virtualSettings.join('|')})\\b`, 'gi')
  return parameters.replace(names, `${settingPrefix}$1`)
}

const timeUnits: Readonly<Record<string, Micros>> = {
  us: 1,
  ms: 1e3,
  s: 1e6,
  min: 6e7,
  h: 36e8,
  d: 864e8,
}

/** Returns 0, which means no timeout, for `DEFAULT` and for a value that is not yet known. */
export function parseTimeout(text = ''): Micros {
  const [, amount = 0, unit = 'ms'] = /^\s*([\d.]+)\s*(us|ms|s|min|h|d)?\s*$/.exec(text) ?? []
  return Math.round(Number(amount) * timeUnits[unit]!)
}
