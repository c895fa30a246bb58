import { formatValue } from '../../data/format.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { History, Operation } from '../history.ts'
import { type Identity, toIdentity } from '../isolation/transaction.ts'

/**
 * The input of an operation on a ZooKeeper-like store; `f` is its name. `multi` atomically writes
 * the `w` keys if the `r` keys have the given values. `sync` makes the client's later reads see all
 * earlier writes. A missing or deleted key is `null`.
 */
export type StoreOperation =
  | { readonly f: 'read'; readonly key: string | number; readonly value?: null }
  | { readonly f: 'write'; readonly key: string | number; readonly value: unknown }
  | {
      readonly f: 'cas'
      readonly key: string | number
      readonly value: readonly [expected: unknown, value: unknown]
    }
  | {
      readonly f: 'multi'
      readonly value: readonly (readonly [f: 'r' | 'w', key: string | number, value: unknown])[]
    }
  | { readonly f: 'sync' }

/**
 * A store's response. `zxid` is ZooKeeper's term for a position in the write order: a write returns
 * its own, and a read that of the last write that the server had applied. A log index or an etcd
 * revision works too. It may be a pair of epoch and counter.
 */
export interface StoreAnswer {
  readonly zxid: number | readonly [epoch: number, counter: number]
  /** The value read. */
  readonly value?: unknown
}

export interface KeyValue {
  readonly key: string
  readonly value: Identity
}

/** A store operation, normalized to its reads and writes. */
export interface ParsedStoreOperation {
  readonly f: string
  /** `null` unless the operation succeeded. */
  readonly zxid: number | null
  readonly reads: readonly KeyValue[]
  readonly writes: readonly KeyValue[]
}

/**
 * Parses the operations of a history.
 * @throws UsageError naming the first that is not a store operation.
 */
export function parseStoreOperations(history: History): ParsedStoreOperation[] {
  return history.map((operation, index) => {
    const location = `operation ${index} (process ${operation.process})`
    const { f, key, value } = (operation.input ?? {}) as Readonly<Record<string, unknown>>
    const zxid = operation.outcome === 'ok' ? parseZxid(operation, location) : null
    const response = operation.output as StoreAnswer | undefined
    const toKeyValue = (name: unknown, content: unknown): KeyValue => {
      if (typeof name === 'string' || typeof name === 'number')
        return { key: String(name), value: toIdentity(content) }
      throw new UsageError(
        `Expected ${location} to name its key, got ${formatValue(operation.input)}.`,
      )
    }
    switch (f) {
      case 'read':
        return {
          f,
          zxid,
          reads: zxid === null ? [] : [toKeyValue(key, response!.value)],
          writes: [],
        }
      case 'write':
        return { f, zxid, reads: [], writes: [toKeyValue(key, value)] }
      case 'cas':
        if (Array.isArray(value) && value.length === 2)
          return {
            f,
            zxid,
            reads: [toKeyValue(key, value[0])],
            writes: [toKeyValue(key, value[1])],
          }
        break
      case 'multi':
        if (
          Array.isArray(value) &&
          value.every((part) => Array.isArray(part) && (part[0] === 'r' || part[0] === 'w'))
        ) {
          const parts = value as readonly (readonly unknown[])[]
          const select = (name: 'r' | 'w') =>
            parts
              .filter(([part]) => part === name)
              .map(([, partKey, content]) => toKeyValue(partKey, content))
          return { f, zxid, reads: select('r'), writes: select('w') }
        }
        break
      case 'sync':
        return { f, zxid, reads: [], writes: [] }
    }
    throw new UsageError(
      `Expected ${location} to be a read, write, cas, multi or sync, such as { f: 'write', key: '/a', value: 1 }, got ${formatValue(operation.input)}.`,
    )
  })
}

function parseZxid({ output }: Operation, location: string): number {
  const zxid = (output as Partial<StoreAnswer> | null | undefined)?.zxid
  const [epoch, counter] = Array.isArray(zxid) ? (zxid as readonly unknown[]) : [0, zxid]
  // Pack the pair into one number, as ZooKeeper does.
  const packed = Number.isSafeInteger(epoch)
    ? (epoch as number) * 0x1_0000_0000 + Number(counter)
    : Number.NaN
  if (Number.isSafeInteger(counter) && Number.isSafeInteger(packed)) return packed
  throw new UsageError(
    `Expected ${location} to return its position in the order of writes, { zxid: 7 }, got ${formatValue(output)}. A history without zxids can be checked as rw-register, strong-session-serializable.`,
  )
}
