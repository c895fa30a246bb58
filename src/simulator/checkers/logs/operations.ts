import { formatValue } from '../../data/format.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { History, Operation } from '../history.ts'
import { type Identity, toIdentity } from '../isolation/transaction.ts'

/** A value and its offset in a log. The offset is `null` if the client did not learn it. */
export type LogRecord = readonly [offset: number | null, value: unknown]

/**
 * A micro-operation that sends a value to the log `key`, or polls for new records. In the output, a
 * send has a `LogRecord` instead of its value, and a poll has the records received, keyed by log.
 */
export type SendOrPoll =
  | readonly [f: 'send', key: string | number, value: unknown]
  | readonly [f: 'poll', records?: Readonly<Record<string, readonly LogRecord[]>>]

/**
 * The `input` of a log operation, as in Jepsen's kafka workload. A log is a Kafka partition.
 * `assign` sets the logs that the client reads from now on; after `subscribe`, logs may be
 * reassigned at any time.
 */
export type SendsAndPolls =
  | { readonly f: 'send' | 'poll' | 'txn'; readonly value: readonly SendOrPoll[] }
  | { readonly f: 'assign' | 'subscribe'; readonly value: readonly (string | number)[] }

/** A record that a client sent or polled. */
export interface ObservedRecord {
  readonly log: string
  readonly value: Identity
  /** `null` if unknown. The checker fills it in if another client learned it. */
  offset: number | null
}

/** The parsed sends and polls of one operation, in order. */
export interface LogOperation {
  readonly sends: readonly ObservedRecord[]
  /** The records returned by each poll. */
  readonly polls: readonly (readonly ObservedRecord[])[]
  /** The logs that the client reads from now on; `null` if unchanged. */
  readonly assignedLogs: ReadonlySet<string> | null
}

const emptyOperation: LogOperation = { sends: [], polls: [], assignedLogs: null }

/**
 * Parses the operations of a history.
 * @throws UsageError naming the first that is not a log operation.
 */
export function parseLogOperations(history: History): LogOperation[] {
  return history.map((operation, index) => {
    const { f, value } = (operation.input ?? {}) as {
      readonly f?: unknown
      readonly value?: unknown
    }
    const location = `operation ${index} (process ${operation.process})`
    switch (f) {
      case 'send':
      case 'poll':
      case 'txn':
        return parseSendsAndPolls(operation, location)
      case 'assign':
      case 'subscribe':
        if (!Array.isArray(value))
          throw new UsageError(
            `Expected ${location} to ${f} a list of logs, got ${formatValue(value)}.`,
          )
        return operation.outcome === 'failed'
          ? emptyOperation
          : { ...emptyOperation, assignedLogs: new Set(value.map(String)) }
      case 'crash':
      case 'debug-topic-partitions':
        // Jepsen's clients perform these, but they reveal nothing about the logs.
        return emptyOperation
      default:
        throw new UsageError(
          `Expected ${location} to be a log operation, such as { f: 'send', value: [['send', 'orders', 1]] } or { f: 'poll', value: [['poll']] }, got ${formatValue(operation.input)}.`,
        )
    }
  })
}

function parseSendsAndPolls({ input, output, outcome }: Operation, location: string): LogOperation {
  const requested = (input as { readonly value: unknown }).value
  const hasOutput = outcome === 'ok' && Array.isArray(output)
  const list: unknown = hasOutput ? output : requested
  if (!Array.isArray(list))
    throw new UsageError(
      `Expected ${location} to have a list of sends and polls, got ${formatValue(list)}.`,
    )
  const sends: ObservedRecord[] = []
  const polls: ObservedRecord[][] = []
  for (const microOperation of list as readonly unknown[]) {
    const [f, key, value] = Array.isArray(microOperation)
      ? (microOperation as readonly unknown[])
      : []
    if (f === 'send' && (typeof key === 'string' || typeof key === 'number'))
      sends.push(
        hasOutput
          ? parseRecord(String(key), value, location)
          : { log: String(key), value: toIdentity(value), offset: null },
      )
    else if (f === 'poll' && (key === undefined || key === null)) polls.push([])
    else if (f === 'poll' && typeof key === 'object')
      polls.push(
        (key instanceof Map ? [...key] : Object.entries(key!)).flatMap(([log, records]) =>
          (Array.isArray(records) ? records : [records]).map((record: unknown) =>
            parseRecord(String(log), record, location),
          ),
        ),
      )
    else
      throw new UsageError(
        `Expected each part of ${location} to be ['send', log, value] or ['poll'], got ${formatValue(microOperation)}.`,
      )
  }
  return { sends, polls, assignedLogs: null }
}

function parseRecord(log: string, record: unknown, location: string): ObservedRecord {
  const [offset, value] =
    Array.isArray(record) && record.length === 2 ? (record as readonly unknown[]) : []
  // The readers of histories keep such an integer as a string of its digits.
  if (typeof offset !== 'object' && Math.abs(Number(offset)) > Number.MAX_SAFE_INTEGER)
    throw new UsageError(
      `Expected the offsets of ${location} to be below 2^53, got ${offset} in ${log}; subtract the log's first offset from each.`,
    )
  if (offset !== null && !Number.isSafeInteger(offset))
    throw new UsageError(
      `Expected ${location} to return each record as [offset, value], got ${formatValue(record)} of ${log}.`,
    )
  return { log, value: toIdentity(value), offset: offset as number | null }
}
