// Stands in for the native addon of better-sqlite3. The package's JavaScript runs as part of the
// program, and reaches the real addon only through the members that are listed here.

import { basename, dirname, join, toNamespacedPath } from 'node:path'
import { libraryRequire } from '../../../platform/compiler/files.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { withoutDeterminismGuard } from '../../../simulator/simulation/determinism-guard.ts'
import {
  callNative,
  defineMethods,
  type Engine,
  type EngineConnection,
  type NativeObject,
  type SqliteErrorCode,
  sqliteErrors,
} from '../../shared/sqlite/engine.ts'
import { adaptAddonDatabase } from '../../shared/sqlite/native-connections.ts'
import { COPY_ADVICE } from '../../shared/sqlite/statements.ts'
import { refuseMissingMethods } from '../builtins/missing-members.ts'
import { currentProcess, perProcess } from '../emulated-process.ts'
import { share } from '../realm/patches.ts'
import {
  type CompiledStatement,
  Connection,
  isInternalStatement,
  refuseExtension,
} from './connection.ts'

type NativeClass = new (...args: unknown[]) => NativeObject
type ErrorClass = new (message: string, code: string) => Error
type Callback = (...args: unknown[]) => unknown

type DatabaseArguments = [
  path: string,
  givenName: string,
  isAnonymous: boolean,
  isReadOnly: boolean,
  mustExist: boolean,
  busyTimeout: number,
  logger: Callback | null,
  image: Buffer | null,
  ...descriptors: unknown[],
]

interface OpenOptions {
  readonly isReadOnly?: boolean
  readonly logger?: Callback | null
  readonly image?: Buffer | null
}

/** Each process has its own `SqliteError`. */
const getErrorClasses = perProcess(() => new Map<Engine, ErrorClass>())

const getCallbacks = perProcess(() => new Map<string, Callback>())

/**
 * Returns a stand-in for a function of the running process. The addon holds its callbacks until
 * their statement or database is collected, and a program's function refers to those and to its
 * whole run, so none of them would ever be.
 */
function detach(key: string, callback: Callback): Callback {
  getCallbacks().set(key, callback)
  return createStandIn(key)
}

function createStandIn(key: string): Callback {
  return (...args) => {
    const result = getCallbacks().get(key)!(...args)
    return typeof result === 'function'
      ? detach(`${key} ${JSON.stringify(args)}`, result as Callback)
      : result
  }
}

class AddonEngine implements Engine {
  private readonly path: string
  private readonly addon: NativeObject
  private referenceConnection: EngineConnection | undefined

  /** Loads a private instance, so that the test's own use of the package is unaffected. */
  constructor(path: string) {
    const module = { exports: {} as Record<string, NativeClass> }
    process.dlopen(module, toNamespacedPath(path))
    this.path = path
    this.addon = module.exports
    for (const [name, { prototype }] of Object.entries({ Database, Statement }))
      refuseMissingMethods(`better-sqlite3's ${name}#`, prototype, module.exports[name]!.prototype)
  }

  get reference(): EngineConnection {
    this.referenceConnection ??= this.open(':memory:')
    return this.referenceConnection
  }

  /** @param factories pure functions that build rows, since version 13 */
  initialize(method: string, errorClass: ErrorClass, ...factories: Callback[]): void {
    getErrorClasses().set(this, errorClass)
    const currentErrorClass = new Proxy(Error, {
      construct: (_, args) => Reflect.construct(getErrorClasses().get(this)!, args),
    })
    const standIns = factories.map((factory, index) => detach(`${this.path} ${index}`, factory))
    callNative(this.addon, method, currentErrorClass, ...standIns)
  }

  open(
    realPath: string,
    { isReadOnly = false, logger = null, image = null }: OpenOptions = {},
  ): EngineConnection & { readonly native: NativeObject } {
    const args: DatabaseArguments = [realPath, '', false, isReadOnly, false, 0, logger, image]
    const native = new (this.addon.Database as NativeClass)(...args, null, null)
    return { ...adaptAddonDatabase(native), native }
  }

  createError(code: SqliteErrorCode, message: string = sqliteErrors[code].message): Error {
    return new (getErrorClasses().get(this)!)(message, code)
  }

  hasCode(error: unknown, code: SqliteErrorCode): boolean {
    return Object(error).code === code
  }
}

function requireSql(sql: unknown): string {
  if (typeof sql !== 'string') throw new TypeError('Expected first argument to be a string')
  return sql
}

class Database {
  readonly name: string
  readonly memory: boolean
  readonly readonly: boolean
  readonly #connection: Connection

  constructor(engine: AddonEngine, ...args: DatabaseArguments) {
    const [path, name, isAnonymous, isReadOnly, mustExist, busyTimeout, log, image, ...rest] = args
    if (path.startsWith('file:') || rest.some((descriptor) => descriptor !== null))
      currentProcess().abortUnsupported(`the SQLite database '${path}'`, 'open it by a plain path')
    this.name = name
    this.memory = isAnonymous
    this.readonly = isReadOnly
    const logger =
      log && detach(`logger ${getCallbacks().size}`, (sql) => isInternalStatement() || log(sql))
    this.#connection = new Connection(engine, {
      path: isAnonymous ? null : path,
      mustExist: mustExist || isReadOnly,
      busyTimeout,
      open: (realPath) => engine.open(realPath, { isReadOnly, logger, image }),
    })
  }

  static {
    defineMethods(
      Database,
      ['function', 'aggregate', 'table', 'serialize', 'defaultSafeIntegers', 'unsafeMode'],
      (database, name, args) => callNative(database.#connection.native, name, ...args),
    )
  }

  get open(): boolean {
    return this.#connection.isOpen
  }

  get inTransaction(): unknown {
    return this.#connection.native.inTransaction
  }

  prepare(sql: unknown, ...args: unknown[]): Statement {
    return new Statement(this.#connection, requireSql(sql), args)
  }

  exec(sql: unknown): void {
    this.#connection.executeScript(requireSql(sql))
  }

  close(): void {
    this.#connection.close()
  }

  backup(): never {
    return currentProcess().abortUnsupported("SQLite's backup", COPY_ADVICE)
  }

  loadExtension(): never {
    return refuseExtension()
  }
}

class Statement {
  readonly #connection: Connection
  readonly #statement: CompiledStatement
  readonly #native: NativeObject
  #boundParameters: unknown[] | undefined

  constructor(connection: Connection, source: string, args: unknown[]) {
    this.#connection = connection
    this.#statement = connection.compile(source)
    this.#native = callNative(connection.native, 'prepare', this.#statement.realSql, ...args)
    const { reader, readonly, database } = this.#native
    Object.assign(this, { reader, readonly, source, database })
  }

  static {
    defineMethods(Statement, ['run', 'get', 'all'], (self, name, args) =>
      self.#connection.execute(self.#statement, self.#boundParameters ?? args, () =>
        callNative(self.#native, name, ...args),
      ),
    )
    defineMethods(
      Statement,
      ['bind', 'pluck', 'expand', 'raw', 'safeIntegers', 'columns', 'toString'],
      (self, name, args) => {
        const result = callNative(self.#native, name, ...args)
        if (name === 'bind') self.#boundParameters = args
        return result === self.#native ? self : result
      },
    )
  }

  get busy(): unknown {
    return this.#native.busy
  }

  iterate(...args: unknown[]): object {
    const iterator = this.#connection.iterate(this.#statement, this.#boundParameters ?? args, () =>
      callNative(this.#native, 'iterate', ...args),
    )
    return Object.assign(iterator, { statement: this })
  }
}

const engines = new Map<string, AddonEngine>()

/** A program sees Linux on x64, so it may have chosen a binary for another platform than ours. */
function findHostBinary(path: string): string {
  if (basename(dirname(path)) !== 'prebuilds') return path
  return libraryRequire(join(path, '../../lib/binding.js')).getPrebuildPath() ?? path
}

function loadEngine(path: string): AddonEngine {
  try {
    share([Database, Statement])
    return withoutDeterminismGuard(() => new AddonEngine(findHostBinary(path)))
  } catch (error) {
    return currentProcess().abortUnsupported(
      `a better-sqlite3 that does not load (${(error as Error).message})`,
      'run npm rebuild better-sqlite3',
    )
  }
}

/** Returns the exports of the addon at a real path, for the running process. */
export function loadBetterSqlite3(path: string): object {
  const engine = getOrCreate(engines, path, () => loadEngine(path))
  return {
    Database: Database.bind(null, engine),
    Statement,
    setErrorConstructor: engine.initialize.bind(engine, 'setErrorConstructor'),
    initialize: engine.initialize.bind(engine, 'initialize'),
  }
}
