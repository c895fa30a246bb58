// What the simulation needs of a real SQLite library, whichever module brings it.

/** The primary and extended result codes that the simulation raises or handles. */
export const sqliteErrors = {
  SQLITE_ERROR: { number: 1, message: 'SQL logic error' },
  SQLITE_BUSY: { number: 5, message: 'database is locked' },
  SQLITE_READONLY: { number: 8, message: 'attempt to write a readonly database' },
  SQLITE_FULL: { number: 13, message: 'database or disk is full' },
  SQLITE_CANTOPEN: { number: 14, message: 'unable to open database file' },
  SQLITE_IOERR_FSYNC: { number: 1_034, message: 'disk I/O error' },
} as const

export type SqliteErrorCode = keyof typeof sqliteErrors

export type SqlFunction = (...args: unknown[]) => unknown

export type SqlRow = Readonly<Record<string, unknown>>

export interface FunctionTraits {
  /** @defaultValue false */
  readonly isDeterministic?: boolean
  /** Whether it takes any number of arguments, instead of those that it declares. */
  readonly isVariadic?: boolean
}

/** A real connection. Integers are passed as `bigint`, so that they differ from reals. */
export interface EngineConnection {
  isInTransaction(): boolean
  /** Compiles a statement into a function that returns the first column of its first row. */
  prepare(sql: string): SqlFunction
  listRows(sql: string): SqlRow[]
  defineFunction(name: string, body: SqlFunction, traits?: FunctionTraits): void
  close(): void
}

export interface Engine {
  /** A database in memory that has SQLite's own functions and default settings. */
  readonly reference: EngineConnection
  open(realPath: string): EngineConnection
  createError(code: SqliteErrorCode, message?: string): Error
  hasCode(error: unknown, code: SqliteErrorCode): boolean
}

/** An object of the real library. Programs never get one that could open a file. */
export type NativeObject = Readonly<Record<string, unknown>>

export function callNative<Result = NativeObject>(
  target: NativeObject,
  method: string,
  ...args: unknown[]
): Result {
  return Reflect.apply(target[method] as () => Result, target, args)
}

/** Adds methods that differ only in their names to a class. */
export function defineMethods<Instance>(
  { prototype }: { readonly prototype: Instance },
  names: readonly string[],
  call: (instance: Instance, name: string, args: unknown[]) => unknown,
): void {
  for (const name of names)
    Object.defineProperty(prototype, name, {
      value(this: Instance, ...args: unknown[]) {
        return call(this, name, args)
      },
      writable: true,
      configurable: true,
    })
}
