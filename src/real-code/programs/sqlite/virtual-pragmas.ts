// Some settings must differ between the real connection and what the program sees. Their pragmas
// are rewritten, to set and read values that are stored here.

import type { Engine, EngineConnection } from '../../shared/sqlite/engine.ts'
import type { Pragma, Statement } from '../../shared/sqlite/statements.ts'

/** The values of `PRAGMA synchronous`. */
export const syncLevels = { off: 0, normal: 1, full: 2, extra: 3 } as const

const READ_FUNCTION = 'lightcone_pragma'

const selectSetting = (name: string, column = name) =>
  `select ${READ_FUNCTION}('${name}') as ${column}`

/** The SQL that runs in place of each pragma's two forms. */
const REPLACEMENTS = new Map<string, { read: string; write?: string }>([
  // The scratch file needs no real fsync.
  ['synchronous', { read: selectSetting('synchronous'), write: 'pragma synchronous = off' }],
  // A wait for a lock takes virtual time.
  ['busy_timeout', { read: selectSetting('busy_timeout', 'timeout') }],
  // An untrusted schema could not call the virtual date functions.
  [
    'trusted_schema',
    { read: selectSetting('trusted_schema'), write: 'pragma trusted_schema = on' },
  ],
  [
    'database_list',
    {
      read: `select seq, name, iif(file = '', '', ${READ_FUNCTION}('file')) as file from pragma_database_list`,
    },
  ],
])

function findReplacement({ schema, name }: Pragma) {
  // Of these settings, only `synchronous` has a value for each schema.
  return name === 'synchronous' && schema !== 'main' ? undefined : REPLACEMENTS.get(name)
}

/** Returns the SQL that the real connection runs for a statement. */
export function rewritePragmas({ sql, tokens, pragma }: Statement): string {
  const replacement = pragma && findReplacement(pragma)
  if (replacement) return (pragma.argument && replacement.write) || replacement.read
  return tokens.reduceRight((rewritten, { value, text, start }, index) => {
    const isTable = value.startsWith('pragma_') && !text.startsWith("'")
    const read = isTable && REPLACEMENTS.get(value.slice('pragma_'.length))?.read
    if (!read) return rewritten
    const rest = rewritten.slice(start + text.length)
    const isCall = tokens[index + 1]?.text === '('
    return `${sql.slice(0, start)}(${read})${isCall ? rest.slice(rest.indexOf(')') + 1) : rest}`
  }, sql)
}

/** The program's settings for one connection. */
export class VirtualPragmas {
  private readonly engine: Engine
  private readonly file: { readonly path: string; readonly isWal: boolean } | null
  private readonly values = new Map([['trusted_schema', 1]])
  private readonly defaultWalSync: number

  /** @param busyTimeout in ms */
  constructor(engine: Engine, file: VirtualPragmas['file'], busyTimeout: number) {
    this.engine = engine
    this.file = file
    this.values.set('busy_timeout', busyTimeout)
    const hasOption = engine.reference.prepare('select sqlite_compileoption_used(?)')
    this.defaultWalSync = syncLevels[hasOption('DEFAULT_WAL_SYNCHRONOUS=1') ? 'normal' : 'full']
  }

  install(connection: EngineConnection): void {
    connection.defineFunction(READ_FUNCTION, (name) =>
      name === 'file' ? (this.file?.path ?? '') : BigInt(this.get(String(name))),
    )
    try {
      connection.prepare('pragma synchronous = off')()
    } catch {
      // The file is locked or corrupt, which the program learns from its first statement.
    }
  }

  get(name: string): number {
    return this.values.get(name) ?? (this.file?.isWal ? this.defaultWalSync : syncLevels.full)
  }

  /** Stores the value that a pragma sets, as SQLite parses it. */
  apply(pragma: Pragma, isInTransaction: boolean): void {
    const { name, argument } = pragma
    if (argument === '' || !findReplacement(pragma)) return
    // SQLite rejects this statement.
    if (name === 'synchronous' && isInTransaction) return
    const { reference } = this.engine
    reference.prepare(`pragma ${name} ${argument}`)()
    this.values.set(name, Number(reference.prepare(`pragma ${name}`)()))
  }
}
