// Wraps the real SQLite libraries. It refuses a node's writes to a real file, which bypass `fs` and
// which every run would repeat, and passes each statement through `VirtualTime`.

import { existsSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { libraryRequire } from '../../../platform/compiler/files.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { sqliteErrors } from '../../shared/sqlite/engine.ts'
import { parseLocation } from '../../shared/sqlite/locations.ts'
import { adaptAddonDatabase, adaptDatabaseSync } from '../../shared/sqlite/native-connections.ts'
import {
  findRefusal,
  isQuery,
  parseStatement,
  type Statement,
  splitScript,
  TRANSACTION_VERBS,
} from '../../shared/sqlite/statements.ts'
import { isInFinishHook } from '../node/finish-hooks.ts'
import { findCurrentNode, importOrderAdvice } from '../node/incarnation.ts'
import { wrap } from '../node/wrappers.ts'
import { findExitListener } from '../real-sockets/exit-listeners.ts'
import { findLeftoverCode, type SimulatedCode } from '../real-sockets/leftover-code.ts'
import { runOutsideNodes } from '../run/ownership.ts'
import { withoutWarnings } from '../without-warnings.ts'
import { syncPrefixedExports } from './builtin-modules.ts'
import { VirtualTime } from './sqlite-time.ts'

/** The members that either library has. */
interface RealDatabase {
  readonly memory?: boolean
  readonly readonly?: boolean
  prepare(sql: string, ...options: unknown[]): { get(): object }
  location?(): string | null
}

interface RealStatement {
  readonly database?: object
  readonly source?: string
  readonly sourceSQL?: string
}

/** A statement of `node:sqlite` does not know its database. */
const databases = new WeakMap<RealStatement, RealDatabase>()

const findSimulatedCode = (): SimulatedCode | null =>
  findCurrentNode() ?? findLeftoverCode() ?? findExitListener()

const advice =
  "Run the service with program() from lightcone/host, which simulates its disk, or open ':memory:'."

/** A pragma takes effect as it is prepared. The further arguments are for the native class. */
const prepare = (database: RealDatabase, sql: string) => database.prepare(sql, {}, false, false)

function readValue(database: RealDatabase, sql: string): unknown {
  return Object.values(runOutsideNodes(() => prepare(database, sql).get()))[0]
}

/** A node cannot attach a file, so it needs to look for one only once. */
const attachments = new WeakMap<SimulatedCode, WeakMap<RealDatabase, boolean>>()

function hasFile(node: SimulatedCode, database: RealDatabase): boolean {
  if (database.memory === false || database.location?.()) return true
  const known = getOrCreate(attachments, node, () => new WeakMap<RealDatabase, boolean>())
  try {
    return getOrCreate(known, database, () =>
      Boolean(readValue(database, "select count(*) from pragma_database_list where file != ''")),
    )
  } catch {
    // The connection is closed or busy, or its authorizer allows no such query.
    return false
  }
}

/** The file's header records whether it has a write-ahead log, and `query_only` allows that write. */
function switchesLog(database: RealDatabase, { pragma }: Statement): boolean {
  if (pragma?.name !== 'journal_mode' || pragma.argument === '') return false
  const isWal = readValue(database, `pragma "${pragma.schema}".journal_mode`) === 'wal'
  return isWal !== /wal/i.test(pragma.argument)
}

/** Lets the engine decide whether a call writes. Returns `null` if it has tried to. */
function runReadOnly(database: RealDatabase, run: () => unknown): { result: unknown } | null {
  if (readValue(database, 'pragma query_only')) return { result: run() }
  prepare(database, 'pragma query_only = on')
  try {
    return { result: run() }
  } catch (error) {
    if (Object(error).message === sqliteErrors.SQLITE_READONLY.message) return null
    throw error
  } finally {
    prepare(database, 'pragma query_only = off')
  }
}

interface SqlCall {
  readonly database: RealDatabase | undefined
  readonly sql: unknown
  /** Whether the statement runs only later, as that of an iterator does. */
  readonly isLazy?: boolean
}

/** @throws UsageError if a statement could reach any file, whatever its connection has open. */
function parseAllowed(node: SimulatedCode, sql: string): Statement[] {
  const statements = splitScript(sql).map(parseStatement)
  const [feature] = statements.map(findRefusal).find(Boolean) ?? []
  if (feature !== undefined) throw node.refuse(`used ${feature}`, advice)
  return statements
}

function guard(
  node: SimulatedCode,
  { database, sql, isLazy }: SqlCall,
  run: () => unknown,
): unknown {
  if (typeof sql !== 'string' || isInFinishHook()) return run()
  const statements = parseAllowed(node, sql)
  const others = statements.filter(({ pragma }) => pragma?.name !== 'query_only')
  if (others.every((it) => isQuery(it) || TRANSACTION_VERBS.test(it.verb))) return run()
  if (database === undefined)
    throw node.refuse(
      'ran a SQLite statement that may write to a real file',
      `It was prepared before lightcone loaded, so its database is unknown. ${importOrderAdvice}`,
    )
  if (database.readonly || !hasFile(node, database)) return run()
  const canBeTried =
    others.length === statements.length &&
    (!isLazy || others[0]!.pragma !== null) &&
    !others.some((statement) => switchesLog(database, statement))
  const outcome = canBeTried ? runReadOnly(database, run) : null
  if (outcome === null) throw node.refuse('tried a write on a real SQLite file', advice)
  return outcome.result
}

function refuseBackup(owner: object): void {
  wrap(owner, 'backup', {
    apply(original, self, args) {
      const node = findSimulatedCode()
      if (node === null || isInFinishHook()) return Reflect.apply(original, self, args)
      throw node.refuse("used SQLite's backup, which writes a real file", advice)
    },
  })
}

/** Opening a database that does not exist creates its file. */
function guardConstructor(
  library: object,
  name: string,
  mustExist: (args: unknown[]) => boolean,
): void {
  wrap(library, name, {
    construct(original, args, newTarget) {
      const node = findSimulatedCode()
      const path = node === null || isInFinishHook() || mustExist(args) ? null : findPath(args[0])
      if (path !== null && !runOutsideNodes(() => existsSync(path)))
        throw node!.refuse(`tried to create the real SQLite file '${path}'`, advice)
      return Reflect.construct(original, args, newTarget)
    },
  })
}

function findPath(location: unknown): string | null {
  const { path, parameters } = parseLocation(location)
  return /\b(mode=(memory|ro|rw)|vfs=memdb)\b/.test(parameters) ? null : path
}

const EXECUTING_METHODS = ['run', 'get', 'all', 'iterate']

/** Wraps a method that executes one statement, or as `exec` all those of its first argument. */
function wrapExecution(
  time: VirtualTime,
  owner: object,
  name: string,
  describe: (self: never, args: unknown[]) => SqlCall,
): void {
  wrap(owner, name, {
    apply(original, self, args) {
      const call = describe(self as never, args)
      const { database, sql } = call
      const execute = (given = args) => Reflect.apply(original, self, given)
      const run = () => {
        if (database === undefined || typeof sql !== 'string') return execute()
        return name === 'exec'
          ? time.runScript(database, sql, (part) => execute([part]))
          : time.runStatement(database, sql, execute)
      }
      const node = findSimulatedCode()
      return node === null ? run() : guard(node, { ...call, isLazy: name === 'iterate' }, run)
    },
  })
}

/** A statement of better-sqlite3 refers to a wrapper, which has the native object under a symbol. */
function findNativeDatabase(
  { database }: RealStatement,
  prototype: object,
): RealDatabase | undefined {
  return Object.getOwnPropertySymbols(database ?? {})
    .map((key) => Reflect.get(database!, key))
    .find((value) => Object.prototype.isPrototypeOf.call(prototype, value))
}

function describeTag({ db }: { db: RealDatabase }, [parts]: unknown[]): SqlCall {
  return { database: db, sql: Array.isArray(parts) ? parts.join('?') : undefined }
}

function wrapPrototypes(time: VirtualTime, database: object, statement: object): void {
  wrapExecution(time, database, 'exec', (self: RealDatabase, [sql]) => ({ database: self, sql }))
  const describeStatement = (self: RealStatement): SqlCall => ({
    database: databases.get(self) ?? findNativeDatabase(self, database),
    sql: self.source ?? self.sourceSQL,
  })
  for (const name of EXECUTING_METHODS) wrapExecution(time, statement, name, describeStatement)
  wrap(database, 'applyChangeset', {
    apply(original, self, args) {
      const node = findSimulatedCode()
      const run = () => Reflect.apply(original, self, args)
      return node === null ? run() : guard(node, { database: self, sql: 'applyChangeset' }, run)
    },
  })
  refuseBackup(database)
  wrap(database, 'prepare', {
    apply(original, self, args) {
      const node = findSimulatedCode()
      const isPragma = typeof args[0] === 'string' && /pragma/i.test(args[0])
      if (node !== null && isPragma && !isInFinishHook()) parseAllowed(node, args[0])
      const prepared = Reflect.apply(original, self, args)
      databases.set(prepared, self)
      return prepared
    },
  })
  wrap(database, 'function', {
    apply(original, self, args) {
      const result = Reflect.apply(original, self, args)
      time.noteFunction(self, String(args.find((arg) => typeof arg === 'string')))
      return result
    },
  })
  wrap(database, 'close', {
    apply(original, self, args) {
      const result = Reflect.apply(original, self, args)
      time.noteClose(self)
      return result
    },
  })
}

export function wrapIfBetterSqlite3(module: NodeJS.Module): void {
  if (!module.filename?.endsWith('.node') || !/better.sqlite3/.test(module.filename)) return
  const { Database, Statement } = module.exports
  if (!Database || !Statement) return
  const open = () => new Database(':memory:', '', true, false, false, 0, null, null, null, null)
  wrapPrototypes(new VirtualTime(adaptAddonDatabase, open), Database.prototype, Statement.prototype)
  guardConstructor(module.exports, 'Database', ([, , , isReadOnly, mustExist]) =>
    Boolean(isReadOnly || mustExist),
  )
}

/** The module is loaded at once, because it must be wrapped before a statement is prepared. */
function wrapNodeSqlite(): void {
  const sqlite = withoutWarnings(() => libraryRequire('node:sqlite'))
  const { DatabaseSync, StatementSync } = sqlite
  const time = new VirtualTime(adaptDatabaseSync, () => new DatabaseSync(':memory:'))
  wrapPrototypes(time, DatabaseSync.prototype, StatementSync.prototype)
  refuseBackup(sqlite)
  guardConstructor(sqlite, 'DatabaseSync', ([, options]) => Object(options).readOnly === true)
  // Later releases of Node.js 26 export the class under a second name.
  if (sqlite.Database === DatabaseSync) sqlite.Database = sqlite.DatabaseSync
  // Each tag store has a prototype of its own.
  wrap(DatabaseSync.prototype, 'createTagStore', {
    apply(createTagStore, database, args) {
      const store = Reflect.apply(createTagStore, database, args)
      for (const name of EXECUTING_METHODS)
        wrapExecution(time, Object.getPrototypeOf(store), name, describeTag)
      return store
    },
  })
  if (!syncPrefixedExports('sqlite'))
    process.emitWarning(
      `lightcone cannot guard the named imports of node:sqlite in Node.js ${process.version}. Use its default import, so that simulated code cannot overwrite a real database.`,
    )
}

let isInstalled = false

export function wrapSqlite(): void {
  if (isInstalled) return
  isInstalled = true
  if (isBuiltin('node:sqlite')) wrapNodeSqlite()
}
