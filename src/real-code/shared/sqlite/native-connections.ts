// Adapts the connections of the two real libraries.

import { callNative, type EngineConnection, type NativeObject } from './engine.ts'

const ANY_ARGUMENT_COUNT = -1
const SAFE_INTEGERS = 1

/** @param native A `DatabaseSync` of `node:sqlite`. */
export function adaptDatabaseSync(native: NativeObject): EngineConnection {
  return {
    isInTransaction: () => native.isTransaction === true,
    prepare(sql) {
      const statement = callNative(native, 'prepare', sql)
      callNative(statement, 'setReadBigInts', true)
      return (...parameters) => Object.values(callNative(statement, 'get', ...parameters) ?? {})[0]
    },
    listRows(sql) {
      const statement = callNative(native, 'prepare', sql)
      if (statement.setReturnArrays) callNative(statement, 'setReturnArrays', false)
      return callNative(statement, 'all')
    },
    defineFunction(name, body, { isDeterministic = false, isVariadic = false } = {}) {
      const flags = {
        deterministic: isDeterministic,
        varargs: isVariadic,
        useBigIntArguments: true,
      }
      callNative(native, 'function', name, flags, body)
    },
    close: () => callNative(native, 'close'),
  }
}

/** @param native A `Database` of better-sqlite3's addon. */
export function adaptAddonDatabase(native: NativeObject): EngineConnection {
  return {
    isInTransaction: () => native.inTransaction === true,
    prepare(sql) {
      const statement = callNative(native, 'prepare', sql, {}, false, false)
      if (!statement.reader) return () => callNative(statement, 'run')
      for (const mode of ['pluck', 'safeIntegers']) callNative(statement, mode)
      return (...parameters) => callNative(statement, 'get', ...parameters)
    },
    listRows: (sql) => callNative(callNative(native, 'prepare', sql, {}, false, false), 'all'),
    defineFunction(name, body, { isDeterministic = false, isVariadic = false } = {}) {
      const argumentCount = isVariadic ? ANY_ARGUMENT_COUNT : body.length
      const flags = [argumentCount, SAFE_INTEGERS, isDeterministic, false]
      callNative(native, 'function', body, name, ...flags)
    },
    close: () => callNative(native, 'close'),
  }
}
