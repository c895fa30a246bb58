// Rewrites what SQL says about real time. Most sources of time are functions, which `catalog.ts`
// replaces; keywords and settings have to be changed in the text. Comments, strings and quoted
// names stay as they are.

import type { Micros } from '../../../simulator/kernel/time.ts'
import { refuse } from '../driver.ts'
import { realIdFunctions, xidFunctionPattern } from './ids.ts'
import { joinWords, type Token, tokenize } from './tokens.ts'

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

/** Statements whose effects would outlive the run, or that wait without reporting it. */
const refusedStatements =
  /^(?:(?:create|drop) database|alter database(?= \S+ rename)|(?:create|alter|drop) (?:tablespace|subscription)|alter system|prepare transaction)\b|(?<=^(?:begin|start|set) .*(?:serializable|only|,) )deferrable\b/

interface RewrittenSql {
  readonly text: string
  /** The words of each statement, joined by spaces. */
  readonly statements: readonly string[]
  /** The virtual settings that it names, with the values that `SET` gives them. */
  readonly settings: ReadonlyMap<string, string | undefined>
}

/** @throws Error if the SQL cannot be simulated. */
export function rewriteSql(sql: string, isSetup: boolean): RewrittenSql {
  const settings = new Map<string, string | undefined>()
  const statements: string[] = []

  function rewrite(source: string, isFunctionBody: boolean): string {
    const all = tokenize(source)
    const tokens = all.filter(({ type }) => type !== 'space')
    const replacements = new Map<Token, string>()
    const join = (start: number, end: number) => joinWords(tokens.slice(Math.max(0, start), end))
    // The ids in a row's system columns are real. An upsert only compares `xmax` to 0.
    const isComparedToXid = (index: number) =>
      (isFunctionBody || !isSetup) &&
      xidFunctionPattern.test(source) &&
      tokens[index - 1]?.value !== 'as' &&
      !/^(=|< >|! =) 0\b/.test(join(index + 1, index + 4))
    let start = 0
    for (const [index, token] of tokens.entries()) {
      const { type, text, value } = token
      const before = () => join(index - 3, index)
      const name = value.toLowerCase()
      if (type === 'word' && Object.hasOwn(timeKeywords, value) && !/(\.|\bas)$/.test(before())) {
        // A precision, as in `current_timestamp(3)`, becomes that of a cast.
        const cast = tokens[index + 1]?.text === '(' ? `::${timeKeywords[value]}` : ''
        replacements.set(token, `pg_catalog."${value}"()${cast}`)
      } else if (virtualSettings.includes(name) && isSettingName(join(start, index))) {
        const isAssigned = /^(=|to|,)$/.test(tokens[index + 1]?.value ?? '')
        const assigned = isAssigned ? tokens[index + 2] : undefined
        // Under its real name, an invalid value gets the server's own error.
        const isSet = source === sql && tokens[start]!.value === 'set' && name.endsWith('_timeout')
        if (isSet && assigned && isInvalidTimeout(assigned.value)) continue
        const isInFunction =
          isFunctionBody || /^create .*(function|procedure)/.test(join(start, index))
        if (isInFunction && name.endsWith('_timeout'))
          throw refuse(`${name} in a function`, 'Set it in the calling transaction.')
        replacements.set(token, text.replace(value === name ? /\w+/ : value, settingPrefix + name))
        settings.set(name, assigned?.value)
      } else if (
        type === 'word' &&
        !isFunctionBody &&
        tokens[index - 2]?.value === 'set_config' &&
        tokens[index - 1]?.text === '(' &&
        tokens[index + 1]?.text === ','
      ) {
        // A column supplies the name, as in `set_config(name, …) from pg_settings where name = …`.
        const names = virtualSettings.map((setting) => `'${setting}'`)
        replacements.set(
          token,
          `case when lower(${text}) in (${names}) then '${settingPrefix}' else '' end || ${text}`,
        )
        for (const setting of timeoutNames) settings.set(setting, settings.get(setting))
      } else if (type === 'string' && isCode(before())) {
        const isBody = isFunctionBody || /\bas$/.test(before())
        const code = rewrite(value, isBody)
        const quote = /^\$[^$]*\$/.exec(text)?.[0]
        const quoted = `${text.slice(0, text.indexOf("'"))}'${code.replaceAll("'", "''")}'`
        if (code !== value) replacements.set(token, quote ? quote + code + quote : quoted)
      } else if (type === 'word' && value === 'tablesample') {
        // Otherwise the sample comes from a generator that `setseed` does not reach.
        const closing = findClosingParenthesis(tokens, index)
        if (closing >= 0 && tokens[closing + 1]?.value !== 'repeatable')
          replacements.set(tokens[closing]!, ') repeatable (pg_catalog.random())')
      } else if (type === 'word' && value === 'xmin' && !isSetup && !/\bas$/.test(before()))
        throw refuse('The transaction id xmin', 'Use a version column.')
      else if (/^"?xm(in|ax)"?$/i.test(text) && isComparedToXid(index))
        throw refuse(`${value} beside a function for transaction ids`, 'Store the id in a column.')
      else if (type !== 'string' && realIdFunctions.includes(value) && !isSetup)
        throw refuse(`${value}()`, 'Use pg_locks or pg_stat_activity.')
      else if (type === 'word' && value === 'copy' && index === start && !isSetup)
        throw refuse('COPY', 'Use INSERT, or load the data in setup.')
      if (text !== ';' && index < tokens.length - 1) continue
      const statement = join(start, text === ';' ? index : index + 1)
      const refused = isSetup ? null : refusedStatements.exec(statement)
      if (refused !== null) throw refuse(refused[0].toUpperCase())
      if (statement !== '') statements.push(statement)
      start = index + 1
    }
    return all.map((token) => replacements.get(token) ?? token.text).join('')
  }

  return { text: rewrite(sql, false), statements, settings }
}

/** @param before The words of its statement so far. */
function isSettingName(before: string): boolean {
  // In UPDATE, SET is followed by a column.
  if (/(?<!\b(for|key) )\bupdate (.* )?set$/.test(before)) return false
  return /(^| )((set|reset|show)( local| session)?|(set_config|current_setting) \()$/.test(before)
}

/** Whether a string is a function's body, a DO block or dynamic SQL. */
function isCode(before: string): boolean {
  return /(^| )(as|do|do language \w+|execute|execute format \()$/.test(before)
}

function findClosingParenthesis(tokens: readonly Token[], start: number): number {
  let depth = 0
  return tokens.findIndex(({ text }, index) => {
    if (index > start) depth += Number(text === '(') - Number(text === ')')
    return index > start && text === ')' && depth === 0
  })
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

const timeoutPattern = /^\s*\+?(0x[\da-f]+|[\d.]+(?:[eE][+-]?\d+)?)\s*(us|ms|s|min|h|d)?\s*$/
const timeoutMax: Micros = 2 ** 31 * 1_000

export function isInvalidTimeout(text: string): boolean {
  if (text === 'default' || text === '+') return false
  return !timeoutPattern.test(text) || parseTimeout(text) >= timeoutMax
}

/** Returns 0, which means no timeout, for `DEFAULT` and for a value that is not yet known. */
export function parseTimeout(text = ''): Micros {
  const [, amount = 0, unit = 'ms'] = timeoutPattern.exec(text) ?? []
  return Math.round(Number(amount) * timeUnits[unit]!)
}
