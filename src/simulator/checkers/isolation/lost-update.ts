import { getOrCreate } from '../../data/collections.ts'
import { formatItem, listTransactions } from './explanations.ts'
import type { Findings } from './findings.ts'
import { READ, type Transactions, type WriteName } from './transaction.ts'

/**
 * Finds lost updates: transactions that read the same version of a key and then each wrote that
 * key, in any order (Adya's H_lu, §2.3; Bailis et al. 2014).
 * @param versions an id of the version seen by each committed read, in history order.
 */
export function findLostUpdates(
  transactions: Transactions,
  writeName: WriteName,
  findings: Findings,
  versions: readonly string[],
): void {
  const { operations, start, f, key, value, keys } = transactions
  const updatersByVersion = new Map<string, { key: number; read: unknown; writers: number[] }>()
  let readCount = 0
  for (const [transaction, { outcome }] of operations.entries()) {
    if (outcome !== 'ok') continue
    const firstReads = new Map<number, { version: string; read: unknown }>()
    const written = new Set<number>()
    for (let row = start[transaction]!; row < start[transaction + 1]!; row++) {
      const keyIndex = key[row]!
      if (f[row] === READ) {
        const version = versions[readCount++]!
        if (!written.has(keyIndex) && !firstReads.has(keyIndex))
          firstReads.set(keyIndex, { version, read: value[row] })
        continue
      }
      if (written.has(keyIndex)) continue
      written.add(keyIndex)
      const firstRead = firstReads.get(keyIndex)
      if (firstRead === undefined) continue
      const id = `${keyIndex} ${firstRead.version}`
      const group = getOrCreate(updatersByVersion, id, () => ({
        key: keyIndex,
        read: firstRead.read,
        writers: [],
      }))
      group.writers.push(transaction)
    }
  }
  for (const { key: keyIndex, read, writers } of updatersByVersion.values()) {
    if (writers.length < 2) continue
    findings.add('lost-update', () => {
      const shown = writers.slice(0, 4)
      const lines = listTransactions(transactions, shown)
      const remainder =
        writers.length > shown.length ? ` So did ${writers.length - shown.length} more.` : ''
      return {
        transactions: writers,
        explanation: `lost-update: transactions updated the same version without seeing each other's writes.\n${lines.join('\n')}\nAll read ${formatItem(keys[keyIndex])} = ${formatItem(read ?? (writeName === 'append' ? [] : null))} and then wrote ${formatItem(keys[keyIndex])}.${remainder}`,
      }
    })
  }
}
