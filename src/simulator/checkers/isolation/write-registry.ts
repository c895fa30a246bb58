import {
  formatTruncated,
  type Identity,
  type Transactions,
  toIdentity,
  WRITE,
} from './transaction.ts'

/** Used in place of a transaction index when there is none. */
export const NO_TRANSACTION = -1

/**
 * Interns each (key, value) pair that is written or read, and records its writer. Ids are dense and
 * unique across keys.
 */
export interface WriteRegistry {
  /** Returns the id of a value, assigning one on first use. */
  intern(key: number, value: unknown): number
  /** Returns the id of a value, or `undefined` if it has none yet. */
  find(key: number, value: unknown): number | undefined
  /** The value of each id. */
  readonly values: readonly unknown[]
  /** The key index of each id. */
  readonly keys: readonly number[]
  /** Returns the committed or indeterminate writer of a value id, or `NO_TRANSACTION`. */
  writer(value: number): number
  /** Returns a failed writer of a value id, or `NO_TRANSACTION`. */
  failedWriter(value: number): number
  /** Maps the id of each intermediate value to the one that its writer wrote to that key next. */
  readonly nextWrites: ReadonlyMap<number, number>
  /** A message about the first value written twice to the same key, or `null`. */
  readonly duplicateWrite: string | null
}

export function registerWrites(transactions: Transactions): WriteRegistry {
  const { operations, start, f, key, value, keys } = transactions
  const ids: Map<Identity, number>[] = keys.map(() => new Map())
  const values: unknown[] = []
  const keyById: number[] = []
  const writers: number[] = []
  const failedWriters: number[] = []
  const nextWrites = new Map<number, number>()
  let duplicateWrite: string | null = null

  const find = (keyIndex: number, written: unknown) => ids[keyIndex]!.get(toIdentity(written))
  const intern = (keyIndex: number, written: unknown): number => {
    const id = toIdentity(written)
    const known = ids[keyIndex]!.get(id)
    if (known !== undefined) return known
    const newId = values.length
    ids[keyIndex]!.set(id, newId)
    values.push(written)
    keyById.push(keyIndex)
    writers.push(NO_TRANSACTION)
    failedWriters.push(NO_TRANSACTION)
    return newId
  }

  const lastWrite = new Map<number, number>()
  for (const [transaction, { outcome }] of operations.entries()) {
    lastWrite.clear()
    for (let row = start[transaction]!; row < start[transaction + 1]!; row++) {
      if (f[row] !== WRITE) continue
      const keyIndex = key[row]!
      const written = intern(keyIndex, value[row])
      if (outcome === 'failed') {
        if (failedWriters[written] === NO_TRANSACTION) failedWriters[written] = transaction
        continue
      }
      const otherWriter = writers[written]!
      if (otherWriter !== NO_TRANSACTION) {
        duplicateWrite ??= `Operations ${otherWriter} and ${transaction} both wrote ${formatTruncated(value[row])} to key ${formatTruncated(keys[keyIndex])}: reads of it are ambiguous, so the workload must write every value of a key only once.`
      }
      writers[written] = transaction
      const previousWrite = lastWrite.get(keyIndex)
      if (previousWrite !== undefined) nextWrites.set(previousWrite, written)
      lastWrite.set(keyIndex, written)
    }
  }

  return {
    intern,
    find,
    values,
    keys: keyById,
    writer: (written) => writers[written]!,
    failedWriter: (written) => failedWriters[written]!,
    nextWrites,
    duplicateWrite,
  }
}
