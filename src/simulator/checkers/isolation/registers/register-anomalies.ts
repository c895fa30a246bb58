import { describeFinding, formatItem } from '../explanations.ts'
import type { Findings } from '../findings.ts'
import { findLostUpdates } from '../lost-update.ts'
import { getInitialValue, READ, type Transactions, toIdentity } from '../transaction.ts'
import { NO_TRANSACTION, type WriteRegistry } from '../write-registry.ts'

/**
 * Returns each register's initial version. If `initial` does not state it, it is `null`, unless reads
 * show exactly one value that no transaction wrote and never show `null`; then it is that value.
 */
export function inferInitialVersions(
  transactions: Transactions,
  registry: WriteRegistry,
  initial: unknown,
  findings: Findings,
): readonly number[] {
  const { operations, start, f, key, value, keys } = transactions
  if (initial !== undefined)
    return keys.map((name, keyIndex) => registry.intern(keyIndex, getInitialValue(initial, name)))
  const nullVersions = keys.map((_, keyIndex) => registry.intern(keyIndex, null))
  const unwrittenVersions: Set<number>[] = keys.map(() => new Set())
  for (const [transaction, { outcome }] of operations.entries()) {
    if (outcome !== 'ok') continue
    for (let row = start[transaction]!; row < start[transaction + 1]!; row++) {
      if (f[row] !== READ) continue
      const version = registry.intern(key[row]!, value[row])
      const isWritten =
        registry.writer(version) !== NO_TRANSACTION ||
        registry.failedWriter(version) !== NO_TRANSACTION
      if (!isWritten) unwrittenVersions[key[row]!]!.add(version)
    }
  }
  return unwrittenVersions.map((found, keyIndex) => {
    const version = found.size === 1 ? [...found][0]! : nullVersions[keyIndex]!
    if (version !== nullVersions[keyIndex])
      findings.assumedValues.push(
        `${formatItem(keys[keyIndex])} = ${formatItem(registry.values[version])}`,
      )
    return version
  })
}

/** Finds the non-cycle anomalies of a register history. */
export function findRegisterAnomalies(
  transactions: Transactions,
  registry: WriteRegistry,
  initialVersions: readonly number[],
  findings: Findings,
): void {
  const { operations, start, f, key, value, keys } = transactions
  const reportedGarbage = new Set<number>()
  const versionsRead: string[] = []
  for (const [transaction, { outcome }] of operations.entries()) {
    if (outcome !== 'ok') continue
    const currentVersionByKey = new Map<number, number>()
    const externallyReadVersions = new Set<number>()
    let isInternalReported = false
    for (let row = start[transaction]!; row < start[transaction + 1]!; row++) {
      const keyIndex = key[row]!
      const version = registry.intern(keyIndex, value[row])
      const name = formatItem(keys[keyIndex])
      const valueText = formatItem(value[row])
      if (f[row] !== READ) {
        if (externallyReadVersions.has(version)) {
          findings.add('future-read', () =>
            describeFinding(
              transactions,
              [transaction],
              'future-read: a transaction read one of its own later writes.',
              `It read ${name} = ${valueText} before it wrote that.`,
            ),
          )
        }
        currentVersionByKey.set(keyIndex, version)
        continue
      }
      versionsRead.push(`${version}`)
      const expected = currentVersionByKey.get(keyIndex)
      if (!isInternalReported && expected !== undefined && expected !== version) {
        isInternalReported = true
        findings.add('internal', () =>
          describeFinding(
            transactions,
            [transaction],
            'internal: a transaction read a value inconsistent with its own earlier operations.',
            `By its own reads and writes ${name} was ${formatItem(registry.values[expected])}, but it read ${valueText}.`,
          ),
        )
      }
      if (expected === undefined) externallyReadVersions.add(version)
      currentVersionByKey.set(keyIndex, version)

      const writer = registry.writer(version)
      const failedWriter = registry.failedWriter(version)
      if (writer === NO_TRANSACTION && failedWriter !== NO_TRANSACTION) {
        findings.add('G1a', () =>
          describeFinding(
            transactions,
            [transaction, failedWriter],
            'G1a: a transaction read a write of a failed transaction.',
            `T1 read ${name} = ${valueText}, which T2 wrote, and T2 failed.`,
          ),
        )
      } else if (
        writer !== NO_TRANSACTION &&
        writer !== transaction &&
        registry.nextWrites.has(version)
      ) {
        findings.add('G1b', () =>
          describeFinding(
            transactions,
            [transaction, writer],
            'G1b: a transaction read an intermediate write of another transaction.',
            `T1 read ${name} = ${valueText}; T2 wrote that, but then wrote ${name} again.`,
          ),
        )
      } else if (
        writer === NO_TRANSACTION &&
        version !== initialVersions[keyIndex] &&
        !reportedGarbage.has(version)
      ) {
        reportedGarbage.add(version)
        findings.add('garbage-read', () =>
          describeFinding(
            transactions,
            [transaction],
            'garbage-read: a transaction read a value that was never written.',
            `No transaction wrote ${valueText} to ${name}.`,
          ),
        )
      }
    }
  }
  // `w` names a register write in explanations; `versionsRead` has an id per committed read.
  findLostUpdates(transactions, 'w', findings, versionsRead)
}

/**
 * Returns a message about the first write of `null` or of the stated initial value, which a read
 * cannot tell from no write, or `null` if there is none.
 */
export function findAmbiguousWrite(
  { operations, start, f, key, value, keys }: Transactions,
  initial: unknown,
): string | null {
  const initialIds = keys.map((name) => toIdentity(getInitialValue(initial, name)))
  for (const transaction of operations.keys()) {
    for (let row = start[transaction]!; row < start[transaction + 1]!; row++) {
      if (f[row] === READ) continue
      const written = toIdentity(value[row])
      if (written !== null && written !== initialIds[key[row]!]) continue
      return `Operation ${transaction} wrote ${formatItem(value[row])} to key ${formatItem(keys[key[row]!])}: that is indistinguishable from the initial value, so the workload must write other values.`
    }
  }
  return null
}
