import { partitionPoint } from '../../../data/collections.ts'
import type { History } from '../../history.ts'
import { READ, type Transactions, WRITE } from '../transaction.ts'
import type { WriteRegistry } from '../write-registry.ts'

/**
 * The externally visible part of a transaction's access to one register: the version it read before
 * any write of its own, and the version it installed. Versions are `WriteRegistry` ids; the initial
 * state is the id of the value `null`.
 */
export interface KeyAccess {
  readonly transaction: number
  readonly key: number
  readonly read: number | null
  readonly written: number | null
}

/** A per-key assumption that orders versions, like Elle's `wfr-keys?` option. */
export type Assumption = 'writes-follow-reads' | 'sequential-keys' | 'linearizable-keys'

/** Evidence that one version of a register precedes another. */
export interface VersionStep {
  readonly key: number
  readonly before: number
  readonly after: number
  /** `search`: chosen by the solver, because no other order has a less severe anomaly. */
  readonly source: Assumption | 'initial-state' | 'session' | 'real-time' | 'search'
  /** The transaction that accessed both versions, or the two that accessed one each. */
  readonly shownBy: readonly number[]
}

/** Groups the accesses of all non-failed transactions by key, in history order. */
export function groupAccessesByKey(
  transactions: Transactions,
  registry: WriteRegistry,
): readonly (readonly KeyAccess[])[] {
  const { operations, start, f, key, value, keys } = transactions
  const accessesByKey: KeyAccess[][] = keys.map(() => [])
  const accessed = new Map<number, { read: number | null; written: number | null }>()
  for (const [transaction, { outcome }] of operations.entries()) {
    if (outcome === 'failed') continue
    accessed.clear()
    for (let row = start[transaction]!; row < start[transaction + 1]!; row++) {
      if (f[row] === READ && outcome !== 'ok') continue
      const keyIndex = key[row]!
      const version = registry.intern(keyIndex, value[row])
      const known = accessed.get(keyIndex)
      if (known !== undefined) known.written = f[row] === WRITE ? version : known.written
      else
        accessed.set(
          keyIndex,
          f[row] === WRITE ? { read: null, written: version } : { read: version, written: null },
        )
    }
    for (const [keyIndex, { read, written }] of accessed)
      accessesByKey[keyIndex]!.push({ transaction, key: keyIndex, read, written })
  }
  return accessesByKey
}

const getFirstVersion = ({ read, written }: KeyAccess) => (read ?? written)!
const getLastVersion = ({ read, written }: KeyAccess) => (written ?? read)!

/** Assumes that a transaction that reads a key and then writes it installs a later version. */
export function inferFromWritesFollowReads(
  accessesByKey: readonly (readonly KeyAccess[])[],
): readonly VersionStep[] {
  return accessesByKey.flatMap((accesses) =>
    accesses.flatMap(({ transaction, key, read, written }): VersionStep[] =>
      read === null || written === null || read === written
        ? []
        : [
            {
              key,
              before: read,
              after: written,
              source: 'writes-follow-reads',
              shownBy: [transaction],
            },
          ],
    ),
  )
}

/** Assumes that each process observes the versions of a key in order. */
export function inferFromSequentialKeys(
  history: History,
  accessesByKey: readonly (readonly KeyAccess[])[],
): readonly VersionStep[] {
  const steps: VersionStep[] = []
  for (const [key, accesses] of accessesByKey.entries()) {
    const latest = new Map<string, KeyAccess>()
    for (const access of accesses) {
      const { process, outcome } = history[access.transaction]!
      const earlier = latest.get(process)
      if (outcome === 'ok') latest.set(process, access)
      if (earlier === undefined) continue
      const before = getLastVersion(earlier)
      const after = getFirstVersion(access)
      const shownBy = [earlier.transaction, access.transaction]
      if (before !== after) steps.push({ key, before, after, source: 'sequential-keys', shownBy })
    }
  }
  return steps
}

/**
 * The version order of a linearizable key: A precedes B if a transaction that accessed A returned
 * before one that accessed B was invoked. Only the earliest return and the latest invocation per
 * version are needed to decide this.
 */
export interface RealTimeVersions {
  /**
   * Each version that is the first one accessed by some transaction, sorted by the latest
   * invocation of such a transaction, descending.
   */
  readonly latestFirst: readonly number[]
  /**
   * The length of the prefix of `latestFirst` that this version precedes, possibly including
   * itself. 0 unless a completed transaction accessed this version last.
   */
  countAfter(version: number): number
  /** Returns the evidence that `before` precedes `after`, if any. */
  step(before: number, after: number): VersionStep | undefined
}

/** Orders the versions of one key by real time. */
export function orderVersionsByRealTime(
  history: History,
  key: number,
  accesses: readonly KeyAccess[],
): RealTimeVersions {
  // Per version: the position `at` of the event, and the transaction `by` that it belongs to.
  const earliestReturns = new Map<number, { at: number; by: number }>()
  const latestInvocations = new Map<number, { at: number; by: number }>()
  for (const access of accesses) {
    const { transaction } = access
    const { invoked, returned, outcome } = history[transaction]!
    const first = getFirstVersion(access)
    const last = getLastVersion(access)
    const latest = latestInvocations.get(first)
    if (latest === undefined || invoked > latest.at)
      latestInvocations.set(first, { at: invoked, by: transaction })
    if (outcome !== 'ok' || returned === null) continue
    const earliest = earliestReturns.get(last)
    if (earliest === undefined || returned < earliest.at)
      earliestReturns.set(last, { at: returned, by: transaction })
  }
  const byInvocation = [...latestInvocations.entries()].sort(([, a], [, b]) => b.at - a.at)
  const latestFirst = byInvocation.map(([version]) => version)
  return {
    latestFirst,
    countAfter(version) {
      const returned = earliestReturns.get(version)
      if (returned === undefined) return 0
      return partitionPoint(byInvocation, ([, { at }]) => at > returned.at)
    },
    step(before, after) {
      const returned = earliestReturns.get(before)
      const invoked = latestInvocations.get(after)
      if (returned === undefined || invoked === undefined || returned.at >= invoked.at)
        return undefined
      return { key, before, after, source: 'linearizable-keys', shownBy: [returned.by, invoked.by] }
    },
  }
}
