// Replaces the SQL functions that read the real clock, time zone or random source. A date function
// gets the virtual time in place of 'now', and SQLite's own implementation computes the result.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { Engine, EngineConnection, SqlFunction } from './engine.ts'
import type { PureCalls } from './pure-calls.ts'

export interface FunctionEngine extends Pick<Engine, 'createError'> {
  readonly reference: Pick<EngineConnection, 'prepare'>
}

/** What the functions read in place of the machine. */
export interface SqlEnvironment {
  /** The wall clock, in Unix ms. */
  now(): number
  randomBytes(size: number): Buffer
  /** Called for `localtime` and `utc`. Returns false if local time is UTC, whatever the host's. */
  usesHostZone(): boolean
}

/** The index of the time among each function's arguments. Modifiers follow it. */
const TIME_INDEXES = { date: 0, time: 0, datetime: 0, julianday: 0, unixepoch: 0, strftime: 1 }
const TIME_KEYWORDS = { current_date: 'date', current_time: 'time', current_timestamp: 'datetime' }

const compiledCalls = new WeakMap<FunctionEngine, Map<string, SqlFunction>>()

function callOriginal(engine: FunctionEngine, name: string, args: unknown[]): unknown {
  const sql = `select ${name}(${args.map(() => '?').join()})`
  const calls = getOrCreate(compiledCalls, engine, () => new Map<string, SqlFunction>())
  return getOrCreate(calls, sql, () => engine.reference.prepare(sql))(...args)
}

/** SQLite reads a blob as text here. */
function toKeyword(value: unknown): string {
  return String(value instanceof Uint8Array ? Buffer.from(value) : value).toLowerCase()
}

const isNow = (time: unknown) => /^(now|subsec|subsecond)$/.test(toKeyword(time))
const isZone = (modifier: unknown) => /^(localtime|utc)$/.test(toKeyword(modifier))

export function defineVirtualFunctions(
  connection: Pick<EngineConnection, 'defineFunction'>,
  engine: FunctionEngine,
  { now, randomBytes, usesHostZone }: SqlEnvironment,
  findPureCall: PureCalls,
): void {
  const resolveNow = (time: unknown) => (isNow(time) ? new Date(now()).toISOString() : time)

  function rejectIfPure(name: string): void {
    const message = findPureCall(name)
    if (message !== undefined) throw engine.createError('SQLITE_ERROR', message)
  }

  function callDateFunction(name: string, index: number, args: unknown[]): unknown {
    const [time = 'now', ...modifiers] = args.slice(index)
    if (isNow(time) || (time !== null && modifiers.some(isZone))) rejectIfPure(name)
    if (toKeyword(time).startsWith('subsec')) modifiers.push('subsec')
    const effective = modifiers.filter((modifier) => !isZone(modifier) || usesHostZone())
    return callOriginal(engine, name, [...args.slice(0, index), resolveNow(time), ...effective])
  }

  function subtractTimes(end: unknown, start: unknown): unknown {
    if (isNow(end) || isNow(start)) rejectIfPure('timediff')
    return callOriginal(engine, 'timediff', [end, start].map(resolveNow))
  }

  // Only deterministic functions may appear in indexes and generated columns.
  for (const [name, index] of Object.entries(TIME_INDEXES))
    connection.defineFunction(name, (...args) => callDateFunction(name, index, args), {
      isDeterministic: true,
      isVariadic: true,
    })
  connection.defineFunction('timediff', subtractTimes, { isDeterministic: true })
  for (const [keyword, name] of Object.entries(TIME_KEYWORDS))
    connection.defineFunction(keyword, () => callOriginal(engine, name, [resolveNow('now')]))
  connection.defineFunction('random', () => randomBytes(8).readBigInt64BE())
  connection.defineFunction('randomblob', (size) =>
    randomBytes(Math.max(1, Math.trunc(Number(size)) || 0)),
  )
}
