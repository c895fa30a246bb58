/**
 * The meaning of `f` (the function name) in Jepsen histories, and the fields that lightcone adds on
 * export.
 */

/** Functions whose completion value is a result, regardless of the invocation value. */
const queries: ReadonlySet<string> = new Set([
  'read',
  'get',
  'dequeue',
  'deq',
  'txn',
  'poll',
  'drain',
])

/** Functions whose invocation must have an argument. Their completion repeats it. */
const functionsWithArgument: ReadonlySet<string> = new Set([
  'write',
  'put',
  'set',
  'cas',
  'append',
  'add',
  'remove',
  'contains',
  'enqueue',
  'enq',
  'transfer',
])

/** Functions that have neither an argument nor a result. */
const lockFunctions: ReadonlySet<string> = new Set(['acquire', 'release', 'lock', 'unlock'])

export const isQuery = (f: string): boolean => queries.has(f.toLowerCase())
export const needsArgument = (f: string): boolean => functionsWithArgument.has(f.toLowerCase())
export const isLockFunction = (f: string): boolean => lockFunctions.has(f.toLowerCase())

/** On a completion: the operation's result, when Jepsen's `value` holds the argument instead. */
export const outputField = 'lightcone/output'

/** On an invocation: marks its value as `[key, value]` when no read in the history reveals that. */
export const independentField = 'lightcone/independent'

/** The event fields that are not part of the argument or result. */
export const standardFields: readonly string[] = [
  'process',
  'client',
  'type',
  'f',
  'key',
  'time',
  'index',
]

/** Whether `value` has the form `[key, value]` of Jepsen's independent keys. */
export function isPair(value: unknown): value is readonly [string | number, unknown] {
  return (
    Array.isArray(value) &&
    value.length === 2 &&
    (typeof value[0] === 'string' || typeof value[0] === 'number')
  )
}

/** Whether `value` is a list of micro-operations, such as `["r", key, value]`. */
export function isTransaction(value: unknown): boolean {
  return (
    Array.isArray(value) &&
    value.every((item) => Array.isArray(item) && typeof item[0] === 'string')
  )
}
