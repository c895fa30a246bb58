import { getOrCreate } from '../../data/collections.ts'
import { fingerprint } from '../../data/fingerprint.ts'
import { formatValue } from '../../data/format.ts'
import { classify, type Fields, getField, isObject } from '../../data/kind.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { History, Operation } from '../history.ts'

/** A key or value in a transaction. Two are equal if their JSON is. */
export type Json =
  null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json }

/**
 * A micro-operation that appends `value` to the list at `key`, or reads that list. A read has
 * `null` in the input and the list in the output.
 */
export type ListAppend =
  | readonly [f: 'append', key: Json, value: Json]
  | readonly [f: 'r', key: Json, list: readonly Json[] | null]

/**
 * A micro-operation that writes or reads the register at `key`. A read has `null` in the input, and
 * also in the output if the register was never written.
 */
export type ReadWrite =
  readonly [f: 'w', key: Json, value: Json] | readonly [f: 'r', key: Json, value: Json]

/**
 * The `input` of a transaction, in Jepsen's format. The `output` is the same list of
 * micro-operations with the reads filled in. An indeterminate or failed transaction has no output,
 * and only its writes are considered.
 */
export interface Transaction<MicroOperation = ListAppend | ReadWrite> {
  readonly f: 'txn'
  readonly value: readonly MicroOperation[]
}

/** A `Map` key for any value: a primitive is itself, a structure is its fingerprint. */
export type Identity = string | number | boolean | null

export function toIdentity(value: unknown): Identity {
  if (typeof value === 'string') return value.startsWith('\0') ? `\0"${value}` : value
  // Identities are compared with `===`, under which NaN differs from itself.
  if ((typeof value === 'number' && !Number.isNaN(value)) || typeof value === 'boolean')
    return value
  if (value === null || value === undefined) return null
  return `\0${fingerprint(value)}`
}

/** Returns a key's value under the option `initial`. */
export function getInitialValue(initial: unknown, key: unknown): unknown {
  const isByKey = isObject(initial) && classify(initial) === 'record'
  return (isByKey ? getField(initial as Fields, String(key)) : initial) ?? null
}

/** The kinds of micro-operation. */
export const READ = 0
export const WRITE = 1

/** A history's micro-operations in columnar form, one row each, with keys replaced by numbers. */
export interface Transactions {
  readonly operations: History
  /** The first row of each transaction, followed by the total row count. */
  readonly start: Int32Array
  /** `READ` or `WRITE`. */
  readonly f: Uint8Array
  /** Index into `keys`. */
  readonly key: Int32Array
  /** The value written or read; `null` for a read whose result is unknown. */
  readonly value: readonly unknown[]
  /** The distinct keys. */
  readonly keys: readonly unknown[]
}

/** The name of the writing micro-operation in a workload. */
export type WriteName = 'append' | 'w'

/**
 * Validates a history and converts it to columns. Failed transactions are kept, because others may
 * have read their writes.
 * @throws UsageError naming the first operation that is malformed or out of order.
 */
export function parseTransactions(history: History, writeName: WriteName): Transactions {
  const start = new Int32Array(history.length + 1)
  const lists = history.map((operation, index) => parseMicroOperations(operation, index, writeName))
  let count = 0
  for (const [index, list] of lists.entries()) {
    start[index] = count
    count += list.length
    if (index > 0 && history[index]!.invoked <= history[index - 1]!.invoked)
      throw new UsageError(
        `Expected the operations in the order of their invocations, got operation ${index} at position ${history[index]!.invoked} after operation ${index - 1} at position ${history[index - 1]!.invoked}; sort them by \`invoked\`.`,
      )
  }
  start[history.length] = count

  const f = new Uint8Array(count)
  const key = new Int32Array(count)
  const value: unknown[] = new Array(count)
  const keys: unknown[] = []
  const keyIndices = new Map<Identity, number>()
  let row = 0
  for (const [index, list] of lists.entries()) {
    const areReadsKnown = history[index]!.outcome === 'ok'
    for (const microOperation of list) {
      const [, name] = microOperation
      f[row] = microOperation[0] === writeName ? WRITE : READ
      key[row] = getOrCreate(keyIndices, toIdentity(name), () => keys.push(name) - 1)
      value[row] =
        microOperation[0] === writeName || areReadsKnown ? (microOperation[2] ?? null) : null
      // The checks use array methods that would skip holes.
      const read = value[row]
      if (Array.isArray(read) && read.includes(undefined)) value[row] = [...read]
      row++
    }
  }
  return { operations: history, start, f, key, value, keys }
}

function parseMicroOperations(
  operation: Operation,
  index: number,
  writeName: WriteName,
): readonly (readonly unknown[])[] {
  const { input, output, outcome, process } = operation
  const location = `operation ${index} (process ${process})`
  const transaction = input as Partial<Transaction> | null | undefined
  if (transaction?.f !== 'txn')
    throw new UsageError(
      `Expected ${location} to be a transaction, { f: 'txn', value: [['${writeName}', key, value], ['r', key, null]] }, got ${formatTruncated(input)}.`,
    )
  if (outcome === 'ok' && output === undefined)
    throw new UsageError(
      `Expected ${location} to have as output its micro-operations with the reads filled in, got nothing; if its return was never seen, make it indeterminate.`,
    )
  const list: unknown = outcome === 'ok' ? output : transaction.value
  if (!Array.isArray(list))
    throw new UsageError(
      `Expected ${location} to hold a list of micro-operations, got ${formatTruncated(list)}.`,
    )
  for (const microOperation of list as unknown[]) {
    if (
      !Array.isArray(microOperation) ||
      microOperation.length < 2 ||
      (microOperation[0] !== 'r' && microOperation[0] !== writeName)
    )
      throw new UsageError(
        `Expected every micro-operation of ${location} to be ['r', key, value] or ['${writeName}', key, value], got ${formatTruncated(microOperation)}.`,
      )
    if (
      writeName === 'append' &&
      microOperation[0] === 'r' &&
      !Array.isArray(microOperation[2] ?? [])
    )
      throw new UsageError(
        `Expected ${location} to read a list or null, got ${formatTruncated(microOperation)}.`,
      )
  }
  return list as (readonly unknown[])[]
}

/** Formats a value for a message, truncated to 120 characters. */
export function formatTruncated(value: unknown): string {
  const text = value === undefined ? 'nothing' : formatValue(value)
  return text.length > 120 ? `${text.slice(0, 117)}…` : text
}

/** Formats an interned value as JSON. */
export function formatIdentity(value: Identity): string {
  return typeof value === 'string' && value.startsWith('\0') ? value.slice(1) : formatValue(value)
}
