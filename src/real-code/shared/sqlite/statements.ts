// Splits SQL into statements, and finds those that would reach a real file. The tokens must be
// those of SQLite's `tokenize.c`: otherwise a statement could hide in what we take for a string.

export interface Token {
  /** The text in lower case, without its quotes. */
  readonly value: string
  readonly text: string
  readonly start: number
}

export interface Pragma {
  readonly schema: string
  readonly name: string
  /** The SQL after the name, such as `= full`; empty if the pragma only reads. */
  readonly argument: string
}

export interface Statement {
  readonly sql: string
  readonly tokens: readonly Token[]
  /** The first word, in lower case. */
  readonly verb: string
  readonly pragma: Pragma | null
}

const NAME_CHARACTER = String.raw`[\w$\x80-\uffff]`
const TOKEN = new RegExp(
  [
    String.raw`(?<space>[ \t-\r\ufeff]+|--[^\n]*|/\*.*?(?:\*/|$))`,
    '(?<quoted>(?:\'[^\']*\')+|(?:"[^"]*")+|(?:`[^`]*`)+|\\[[^\\]]*\\])',
    // A parameter may end in Tcl's array index, in which quotes have no meaning.
    String.raw`[$@:#](?:${NAME_CHARACTER}|::)+(?:\([^ \t-\r)]*\)?)?`,
    `${NAME_CHARACTER}+`,
    '.',
  ].join('|'),
  'gs',
)

/** These name a real path, or change the engine for the whole test process. */
const REFUSED_PRAGMAS = /^((temp|data)_store_directory|lock_proxy_file|hard_heap_limit)$/

function tokenize(sql: string): Token[] {
  const tokens: Token[] = []
  for (const { 0: text, index: start, groups } of sql.matchAll(TOKEN)) {
    if (groups!.space !== undefined) continue
    tokens.push({ text, start, value: (groups!.quoted?.slice(1, -1) ?? text).toLowerCase() })
  }
  return tokens
}

/** Returns the tokens between semicolons, including the semicolons in the body of a trigger. */
function splitAtSemicolons(tokens: readonly Token[]): Token[][] {
  const parts: Token[][] = [[]]
  for (const token of tokens)
    if (token.text === ';') parts.push([])
    else parts.at(-1)!.push(token)
  return parts.filter((part) => part.length > 0)
}

function joinFirstWords(tokens: readonly Token[]): string {
  const words = tokens.slice(0, 4).map(({ text }) => text.toLowerCase())
  return words.join(' ')
}

function skipExplain(tokens: readonly Token[]): readonly Token[] {
  if (tokens[0]?.value !== 'explain') return tokens
  return tokens.slice(tokens[1]?.value === 'query' ? 3 : 1)
}

function parsePragma(tokens: readonly Token[]): Pragma | null {
  if (tokens[0]?.value !== 'pragma') return null
  const hasSchema = tokens[2]?.text === '.'
  const [name, ...rest] = tokens.slice(hasSchema ? 3 : 1)
  return {
    schema: hasSchema ? tokens[1]!.value : 'main',
    name: name?.value ?? '',
    argument: rest.map(({ text }) => text).join(''),
  }
}

export function parseStatement(sql: string): Statement {
  const tokens = tokenize(sql)
  const [first = []] = splitAtSemicolons(tokens)
  return { sql, tokens, verb: first[0]?.value ?? '', pragma: parsePragma(first) }
}

/** Returns the text of each statement. A trigger ends with `; END`, as in `sqlite3_complete`. */
export function splitScript(script: string): string[] {
  const statements: string[] = []
  let start = 0
  let isInTrigger = false
  for (const part of splitAtSemicolons(tokenize(script))) {
    const words = joinFirstWords(skipExplain(part))
    if (isInTrigger) isInTrigger = words !== 'end'
    else {
      start = part[0]!.start
      isInTrigger = /^create (temp |temporary )?trigger /.test(words)
    }
    const last = part.at(-1)!
    if (!isInTrigger) statements.push(script.slice(start, last.start + last.text.length))
  }
  return isInTrigger ? [...statements, script.slice(start)] : statements
}

export const TRANSACTION_VERBS = /^(begin|commit|end|rollback|savepoint|release)$/

export function isQuery({ verb, tokens }: Statement): boolean {
  if (verb !== 'with') return /^(select|values|explain)$/.test(verb)
  return !tokens.some(({ text }) => /^(into|update|delete)$/i.test(text))
}

export function isCommit({ verb }: Statement): boolean {
  return verb === 'commit' || verb === 'end'
}

/** Whether a statement could change rows or the schema. */
export function isWrite(statement: Statement): boolean {
  return !isQuery(statement) && statement.pragma === null && !TRANSACTION_VERBS.test(statement.verb)
}

/** The keywords between a verb and the name of its table or index. */
const WORDS_BEFORE_TARGET =
  /^(or|abort|fail|ignore|replace|rollback|into|from|temp|temporary|unique|virtual|table|index|view|trigger|if|not|exists|main|\.)$/

/** Returns a name without data, such as `update:accounts`. Saved failures store these names. */
export function nameStatement({ verb, tokens }: Statement): string {
  const target = tokens.slice(1).find(({ value }) => !WORDS_BEFORE_TARGET.test(value))
  return target ? `${verb}:${target.value.replace(/\W/g, '')}` : verb
}

export const COPY_ADVICE = 'copy the database file with fs instead'

/** Returns the feature through which some SQL could leave the simulation, with advice. */
export function findRefusal({ tokens }: Statement): [feature: string, advice: string] | null {
  // Even with EXPLAIN, a pragma takes effect as it is compiled.
  for (const part of splitAtSemicolons(tokens).map(skipExplain)) {
    const verb = part[0]?.value
    const pragma = parsePragma(part)
    if (verb === 'attach' && !attachesNoFile(part))
      return ["SQLite's ATTACH of a file", 'open that file with a connection of its own']
    if (verb === 'vacuum' && part.length > 2) return ["SQLite's VACUUM INTO", COPY_ADVICE]
    if (pragma?.argument && REFUSED_PRAGMAS.test(pragma.name))
      return [`SQLite's PRAGMA ${pragma.name}`, 'leave it out in tests']
  }
  return null
}

function attachesNoFile(tokens: readonly Token[]): boolean {
  const [file, next] = tokens.slice(tokens[1]?.text.toLowerCase() === 'database' ? 2 : 1)
  return /^'(:memory:)?'$/.test(file?.text ?? '') && next?.text.toLowerCase() === 'as'
}
