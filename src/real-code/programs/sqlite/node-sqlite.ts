// `node:sqlite`. A program reaches the real module only through the members that are listed here.

import { libraryRequire } from '../../../platform/compiler/files.ts'
import {
  callNative,
  defineMethods,
  type Engine,
  type EngineConnection,
  type NativeObject,
  sqliteErrors,
} from '../../shared/sqlite/engine.ts'
import { parseLocation } from '../../shared/sqlite/locations.ts'
import { adaptDatabaseSync } from '../../shared/sqlite/native-connections.ts'
import { COPY_ADVICE } from '../../shared/sqlite/statements.ts'
import { createCodedError, createInvalidArgTypeError } from '../../shared/system-error.ts'
import { refuseMissingMethods } from '../builtins/missing-members.ts'
import { currentProcess, unsupported } from '../emulated-process.ts'
import {
  type CompiledStatement,
  Connection,
  isInternalStatement,
  refuseExtension,
} from './connection.ts'

interface DatabaseOptions {
  readonly open?: boolean
  readonly readOnly?: boolean
  readonly timeout?: number
}

const SQLITE_OK = 0

function openReal(realPath: string, options?: DatabaseOptions) {
  const { DatabaseSync: RealDatabase } = libraryRequire('node:sqlite')
  const overrides = { open: true, timeout: 0, allowExtension: false }
  const native: NativeObject = new RealDatabase(realPath, { ...options, ...overrides })
  return { ...adaptDatabaseSync(native), native }
}

let reference: EngineConnection | undefined

const engine: Engine = {
  get reference() {
    reference ??= openReal(':memory:')
    return reference
  },
  open: openReal,
  createError(code, detail) {
    const { number, message } = sqliteErrors[code]
    const error = createCodedError('ERR_SQLITE_ERROR', detail ?? message)
    return Object.assign(error, { errcode: number, errstr: message })
  },
  hasCode: (error, code) => Object(error).errcode === sqliteErrors[code].number,
}

function requireString(name: string, value: unknown): string {
  if (typeof value !== 'string') throw createInvalidArgTypeError(name, 'string', value)
  return value
}

/** Returns the path that a name or URI stands for; `null` if the database has no file. */
function findPath(location: unknown): string | null {
  if (!(location instanceof Uint8Array)) requireString('path', Object(location).href ?? location)
  const { path, parameters } = parseLocation(location)
  if (parameters !== '')
    currentProcess().abortUnsupported(
      `the SQLite database '${location}'`,
      'open it by a plain path',
    )
  return path
}

class DatabaseSync {
  readonly #path: string | null
  readonly #options: DatabaseOptions
  #latestConnection: Connection | undefined

  constructor(location: unknown, options?: DatabaseOptions) {
    this.#path = findPath(location)
    this.#options = { ...options }
    if (this.#options.open !== false) this.#open()
  }

  static {
    defineMethods(
      DatabaseSync,
      ['function', 'aggregate', 'createSession', 'enableDefensive', 'serialize'],
      (database, name, args) => callNative(database.#connection.native, name, ...args),
    )
  }

  get #connection(): Connection {
    if (this.#latestConnection?.isOpen) return this.#latestConnection
    throw createCodedError('ERR_INVALID_STATE', 'database is not open')
  }

  #open(): void {
    const options = this.#options
    this.#latestConnection = new Connection(engine, {
      path: this.#path,
      mustExist: options.readOnly === true,
      busyTimeout: options.timeout ?? 0,
      open: (realPath) => openReal(realPath, options),
    })
  }

  get isOpen(): boolean {
    return this.#latestConnection?.isOpen === true
  }

  get isTransaction(): unknown {
    return this.#connection.native.isTransaction
  }

  get limits(): unknown {
    return this.#connection.native.limits
  }

  open(): void {
    if (this.isOpen) throw createCodedError('ERR_INVALID_STATE', 'database is already open')
    this.#open()
  }

  close(): void {
    this.#connection.endIterators()
    this.#connection.close()
  }

  [Symbol.dispose](): void {
    if (this.isOpen) this.close()
  }

  prepare(sql: unknown, ...args: unknown[]): StatementSync {
    return new StatementSync(this.#connection, requireString('sql', sql), args)
  }

  exec(sql: unknown): void {
    this.#connection.executeScript(requireString('sql', sql))
  }

  deserialize(...args: unknown[]): void {
    this.#connection.endIterators()
    try {
      callNative(this.#connection.native, 'deserialize', ...args)
    } catch (error) {
      // Node finalizes the statements between its check of the arguments and its call of SQLite.
      if (Object(error).code === 'ERR_SQLITE_ERROR') this.#connection.forgetIterators()
      throw error
    }
    this.#connection.forgetIterators()
  }

  location(...args: unknown[]): unknown {
    const { native, file } = this.#connection
    return callNative(native, 'location', ...args) ? (file?.path ?? null) : null
  }

  applyChangeset(...args: unknown[]): unknown {
    const connection = this.#connection
    return connection.execute(connection.compile('applyChangeset'), [], () =>
      callNative(connection.native, 'applyChangeset', ...args),
    )
  }

  setAuthorizer(authorize: unknown): void {
    const wrapped =
      typeof authorize === 'function'
        ? (...args: unknown[]) => (isInternalStatement() ? SQLITE_OK : authorize(...args))
        : authorize
    callNative(this.#connection.native, 'setAuthorizer', wrapped)
  }

  createTagStore(capacity = 1_000): SQLTagStore {
    return new SQLTagStore(this, capacity)
  }

  enableLoadExtension(): void {}

  loadExtension(): never {
    return refuseExtension()
  }
}

class StatementSync {
  readonly #connection: Connection
  readonly #statement: CompiledStatement
  /** `null` once it is closed, which the statements of Node 26.0 cannot be. */
  #openNative: NativeObject | null

  constructor(connection: Connection, sql: string, args: unknown[]) {
    this.#connection = connection
    this.#statement = connection.compile(sql)
    this.#openNative = callNative(connection.native, 'prepare', this.#statement.realSql, ...args)
  }

  get #native(): NativeObject {
    if (this.#openNative !== null) return this.#openNative
    throw createCodedError('ERR_INVALID_STATE', 'statement has been finalized')
  }

  static {
    defineMethods(StatementSync, ['run', 'get', 'all'], (self, name, args) =>
      self.#connection.execute(self.#statement, args, () =>
        callNative(self.#native, name, ...args),
      ),
    )
    defineMethods(
      StatementSync,
      [
        'columns',
        'setAllowBareNamedParameters',
        'setAllowUnknownNamedParameters',
        'setReadBigInts',
        'setReturnArrays',
      ],
      (self, name, args) => callNative(self.#native, name, ...args),
    )
  }

  close(): void {
    this.#connection.endIterators(this.#statement)
    if ('close' in this.#native) callNative(this.#native, 'close')
    this.#openNative = null
  }

  [Symbol.dispose](): void {
    this.#connection.endIterators(this.#statement)
    Object(this.#openNative)[Symbol.dispose]?.()
    this.#openNative = null
  }

  get sourceSQL(): string {
    return this.#statement.sql
  }

  get expandedSQL(): unknown {
    return this.#native.expandedSQL
  }

  iterate(...args: unknown[]): object {
    return this.#connection.iterate(this.#statement, args, () =>
      callNative(this.#native, 'iterate', ...args),
    )
  }
}

/** Runs tagged templates, and caches the most recently used statements. */
class SQLTagStore {
  readonly db: DatabaseSync
  readonly capacity: number
  readonly #statements = new Map<string, StatementSync>()

  constructor(db: DatabaseSync, capacity: number) {
    this.db = db
    this.capacity = capacity
  }

  static {
    defineMethods(
      SQLTagStore,
      ['run', 'get', 'all', 'iterate'],
      (store, name, [parts, ...values]) =>
        callNative(Object(store.#prepare((parts as string[]).join('?'))), name, ...values),
    )
  }

  #prepare(sql: string): StatementSync {
    const statements = this.#statements
    const statement = statements.get(sql) ?? this.db.prepare(sql)
    statements.delete(sql)
    statements.set(sql, statement)
    if (statements.size > this.capacity) statements.delete(statements.keys().next().value!)
    return statement
  }

  get size(): number {
    return this.#statements.size
  }

  clear(): void {
    this.#statements.clear()
  }
}

export function createSqliteModule(realModule: NativeObject): object {
  const classes = { DatabaseSync, StatementSync }
  for (const [name, { prototype }] of Object.entries(classes))
    refuseMissingMethods(`sqlite.${name}#`, prototype, Object(realModule[name]).prototype)
  return {
    ...classes,
    Database: DatabaseSync,
    Statement: StatementSync,
    backup: unsupported("SQLite's backup", COPY_ADVICE),
  }
}
