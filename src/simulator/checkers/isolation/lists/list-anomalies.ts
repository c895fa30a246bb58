import { appendTo } from '../../../data/collections.ts'
import { UsageError } from '../../../kernel/errors.ts'
import { describeFinding, formatItem } from '../explanations.ts'
import type { Findings } from '../findings.ts'
import { findLostUpdates } from '../lost-update.ts'
import { getInitialValue, READ, type Transactions, toIdentity } from '../transaction.ts'
import { NO_TRANSACTION, type WriteRegistry } from '../write-registry.ts'
import type { ListRead, ListVersions } from './list-versions.ts'

/** Finds the non-cycle anomalies of a list-append history. */
export function findListAnomalies(
  transactions: Transactions,
  registry: WriteRegistry,
  versions: ListVersions,
  initial: unknown,
  findings: Findings,
): void {
  const initialLengths =
    initial === undefined
      ? inferInitialLengths(transactions, registry, versions, findings)
      : checkInitialLists(transactions, versions, initial, findings)
  findInvalidReads(transactions, registry, versions, initialLengths, findings)
  findIncompatibleOrders(transactions, registry, versions, findings)
  findDirtyUpdates(transactions, registry, versions, findings)
  findInternalAnomalies(transactions, findings)
  const toVersionId = ({ prefix, list }: ListRead) =>
    prefix ? `${list.length}` : String(toIdentity(list))
  findLostUpdates(transactions, 'append', findings, versions.reads.map(toVersionId))
}

/** Whether no transaction appended an element. */
function isGarbage(registry: WriteRegistry, element: number): boolean {
  return (
    registry.writer(element) === NO_TRANSACTION && registry.failedWriter(element) === NO_TRANSACTION
  )
}

/** Leading elements without a writer count as initial contents, if every read shows them. */
function inferInitialLengths(
  { keys }: Transactions,
  registry: WriteRegistry,
  { reads, orders }: ListVersions,
  findings: Findings,
): number[] {
  const lengths = orders.map(({ elements }) => {
    const first = elements.findIndex((element) => !isGarbage(registry, element))
    return first === -1 ? elements.length : first
  })
  for (const { key, list } of reads) lengths[key] = Math.min(lengths[key]!, list.length)
  for (const [key, length] of lengths.entries()) {
    const list = orders[key]!.longest?.list.slice(0, length)
    if (length > 0) findings.assumedValues.push(`${formatItem(keys[key])} = ${formatItem(list)}`)
  }
  return lengths
}

/** Finds reads that do not start with the stated initial contents, and returns their lengths. */
function checkInitialLists(
  transactions: Transactions,
  { reads }: ListVersions,
  initial: unknown,
  findings: Findings,
): number[] {
  const lists = transactions.keys.map((key): readonly unknown[] => {
    const list = getInitialValue(initial, key) ?? []
    if (Array.isArray(list)) return list
    throw new UsageError(
      `Expected the initial value of ${formatItem(key)} to be a list, such as [], got ${formatItem(list)}.`,
    )
  })
  for (const { transaction, key, list } of reads)
    if (!areListsEqual(lists[key]!, list.slice(0, lists[key]!.length)))
      findings.add('incompatible-order', () =>
        describeFinding(
          transactions,
          [transaction],
          'incompatible-order: a read does not start with the initial list.',
          `${formatItem(transactions.keys[key])} was initially ${formatItem(lists[key])}.`,
        ),
      )
  return lists.map(({ length }) => length)
}

/** Finds aborted reads (G1a), intermediate reads (G1b), garbage reads and duplicate elements. */
function findInvalidReads(
  transactions: Transactions,
  registry: WriteRegistry,
  { reads, orders, indexOf }: ListVersions,
  initialLengths: readonly number[],
  findings: Findings,
): void {
  const { keys } = transactions
  const isAborted = (element: number) =>
    registry.writer(element) === NO_TRANSACTION && registry.failedWriter(element) !== NO_TRANSACTION
  const firstAborted = orders.map(({ elements }) => elements.findIndex(isAborted))
  const hasDuplicates = orders.map(
    ({ longest, elements }) => (longest?.list.length ?? elements.length) > elements.length,
  )
  const firstGarbage = orders.map(({ elements }, key) =>
    elements.findIndex((element, i) => i >= initialLengths[key]! && isGarbage(registry, element)),
  )
  const reportedGarbage = new Set<number>()

  for (const read of reads) {
    const { transaction, key, list, prefix } = read
    const order = orders[key]!
    // For a prefix of the longest list, the per-key results computed above apply.
    const isCleanPrefix = prefix && !hasDuplicates[key]!
    const name = formatItem(keys[key])

    let aborted: number | undefined
    if (!isCleanPrefix)
      aborted = list
        .map((item) => registry.find(key, item))
        .find((element) => element !== undefined && isAborted(element))
    else if (firstAborted[key] !== -1 && firstAborted[key]! < list.length)
      aborted = order.elements[firstAborted[key]!]
    if (aborted !== undefined) {
      const writer = registry.failedWriter(aborted)
      const element = formatItem(registry.values[aborted])
      findings.add('G1a', () =>
        describeFinding(
          transactions,
          [transaction, writer],
          'G1a: a transaction read a write of a failed transaction.',
          `T1 read ${name} = ${formatItem(list)}, in which ${element} was appended by T2, which failed.`,
        ),
      )
    }

    const last = list.length === 0 ? undefined : registry.find(key, list.at(-1))
    if (
      last !== undefined &&
      registry.nextWrites.has(last) &&
      registry.writer(last) !== transaction
    ) {
      const writer = registry.writer(last)
      findings.add('G1b', () =>
        describeFinding(
          transactions,
          [transaction, writer],
          'G1b: a transaction read an intermediate write of another transaction.',
          `T1 read ${name} = ${formatItem(list)}, which ends with T2's append of ${formatItem(list.at(-1))}; T2 appended more to ${name} thereafter.`,
        ),
      )
    }

    let garbage = firstGarbage[key]!
    if (isCleanPrefix) garbage = garbage < list.length ? garbage : -1
    else {
      garbage = list.findIndex((item) => {
        const element = registry.find(key, item)
        return (
          element === undefined ||
          (isGarbage(registry, element) && indexOf(element) >= initialLengths[key]!)
        )
      })
    }
    if (garbage !== -1 && !reportedGarbage.has(key)) {
      reportedGarbage.add(key)
      findings.add('garbage-read', () =>
        describeFinding(
          transactions,
          [transaction],
          'garbage-read: a transaction read a value that was never written.',
          `No transaction appended ${formatItem(list[garbage])} to ${name}.`,
        ),
      )
    }

    if (!isCleanPrefix && new Set(list.map(toIdentity)).size < list.length) {
      findings.add('duplicate-elements', () => {
        const repeated = list.find(
          (item, i) => list.findIndex((other) => toIdentity(other) === toIdentity(item)) < i,
        )
        return describeFinding(
          transactions,
          [transaction],
          'duplicate-elements: a transaction read one append more than once.',
          `It read ${name} = ${formatItem(list)}, but ${formatItem(repeated)} was appended only once.`,
        )
      })
    }
  }
}

/**
 * Finds reads that no single order of appends explains (one per key), and reads that contradict the
 * order of one transaction's appends, which forms no cycle.
 */
function findIncompatibleOrders(
  transactions: Transactions,
  registry: WriteRegistry,
  versions: ListVersions,
  findings: Findings,
): void {
  const reported = new Set<number>()
  for (const { transaction, key, list, prefix } of versions.reads) {
    if (prefix || reported.has(key)) continue
    reported.add(key)
    const longest = versions.orders[key]!.longest!
    findings.add('incompatible-order', () =>
      describeFinding(
        transactions,
        [transaction, longest.transaction],
        'incompatible-order: two reads of one list, neither of which is a prefix of the other.',
        `No order of appends to ${formatItem(transactions.keys[key])} shows both ${formatItem(list)} and ${formatItem(longest.list)}.`,
      ),
    )
  }
  for (const [previous, element] of registry.nextWrites) {
    const index = versions.indexOf(element)
    const previousIndex = versions.indexOf(previous)
    if (index !== -1 && (previousIndex === -1 || previousIndex > index))
      findings.add('incompatible-order', () =>
        describeFinding(
          transactions,
          [
            versions.orders[registry.keys[element]!]!.longest!.transaction,
            registry.writer(element),
          ],
          "incompatible-order: a read omits or reorders one transaction's appends.",
          `T1 read ${formatItem(registry.values[element])} without ${formatItem(registry.values[previous])} before it, which T2 had appended first.`,
        ),
      )
  }
}

/** Finds committed appends on top of a failed append (dirty update: Kingsbury & Alvaro 2020). */
function findDirtyUpdates(
  transactions: Transactions,
  registry: WriteRegistry,
  versions: ListVersions,
  findings: Findings,
): void {
  for (const [key, { elements }] of versions.orders.entries()) {
    let aborted: number | null = null
    for (const element of elements) {
      const writer = registry.writer(element)
      const failed = registry.failedWriter(element)
      if (writer === NO_TRANSACTION) {
        if (failed !== NO_TRANSACTION) aborted ??= element
        continue
      }
      if (transactions.operations[writer]!.outcome !== 'ok' || aborted === null) continue
      const abortedElement = aborted
      const failedWriter = registry.failedWriter(aborted)
      aborted = null
      findings.add('dirty-update', () =>
        describeFinding(
          transactions,
          [failedWriter, writer],
          'dirty-update: a committed transaction built on a write of a failed transaction.',
          `T2 appended ${formatItem(registry.values[element])} to ${formatItem(transactions.keys[key])} after ${formatItem(registry.values[abortedElement])}, which T1 had appended and which should have been undone.`,
        ),
      )
    }
  }
}

/**
 * Finds reads that contradict the transaction's own earlier operations ("internal": axiom INT of
 * Cerone, Bernardi & Gotsman 2015), or that show its own later appends ("future-read").
 */
function findInternalAnomalies(transactions: Transactions, findings: Findings): void {
  const { operations, start, f, key, value, keys } = transactions
  for (const [transaction, { outcome }] of operations.entries()) {
    if (outcome !== 'ok' || start[transaction + 1]! - start[transaction]! < 2) continue
    const lastReads = new Map<number, readonly unknown[]>()
    const appended = new Map<number, unknown[]>()
    const elementsRead = new Map<number, Set<unknown>>()
    let isReported = false
    for (let row = start[transaction]!; row < start[transaction + 1]!; row++) {
      const keyIndex = key[row]!
      if (f[row] !== READ) {
        if (elementsRead.get(keyIndex)?.has(toIdentity(value[row]))) {
          findings.add('future-read', () =>
            describeFinding(
              transactions,
              [transaction],
              'future-read: a transaction read one of its own later writes.',
              `It read ${formatItem(value[row])} in ${formatItem(keys[keyIndex])} before it appended it.`,
            ),
          )
        }
        appendTo(appended, keyIndex, value[row])
        continue
      }
      const list = (value[row] as readonly unknown[] | null) ?? []
      const ownAppends = appended.get(keyIndex) ?? []
      const previousRead = lastReads.get(keyIndex)
      const expected = previousRead === undefined ? ownAppends : [...previousRead, ...ownAppends]
      const tail =
        previousRead === undefined ? list.slice(Math.max(0, list.length - ownAppends.length)) : list
      if (!isReported && !areListsEqual(expected, tail)) {
        isReported = true
        const expectedText =
          previousRead === undefined
            ? `a list that ends with ${formatItem(ownAppends)}`
            : formatItem(expected)
        findings.add('internal', () =>
          describeFinding(
            transactions,
            [transaction],
            'internal: a transaction read a value inconsistent with its own earlier operations.',
            `By its own reads and appends ${formatItem(keys[keyIndex])} was ${expectedText}, but it read ${formatItem(list)}.`,
          ),
        )
      }
      lastReads.set(keyIndex, list)
      appended.delete(keyIndex)
      // A future read is possible only if the transaction appends to the key later.
      if (appendsLater(transactions, row, start[transaction + 1]!))
        elementsRead.set(keyIndex, new Set(list.map(toIdentity)))
    }
  }
}

function appendsLater({ f, key }: Transactions, row: number, end: number): boolean {
  for (let later = row + 1; later < end; later++)
    if (key[later] === key[row] && f[later] !== READ) return true
  return false
}

function areListsEqual(a: readonly unknown[], b: readonly unknown[]): boolean {
  return (
    a.length === b.length &&
    a.every((item, i) => item === b[i] || toIdentity(item) === toIdentity(b[i]))
  )
}
