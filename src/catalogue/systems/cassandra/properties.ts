import { getClientName, type History, type Operation } from '../../../simulator/checkers/history.ts'
import { getOrCreate, increment, sortBy } from '../../../simulator/data/collections.ts'
import { fingerprint } from '../../../simulator/data/fingerprint.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import { alwaysWithMemory } from '../../../simulator/properties/always-with-memory.ts'
import {
  createHistoryProperty,
  type HistoryCheckResult,
} from '../../../simulator/properties/history/history-property.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { cassandra } from './cassandra.ts'
import type { CassandraInput } from './client.ts'
import type { CassandraNode } from './state.ts'

/** A read or write of one key that completed or may have taken effect. */
interface Access {
  readonly process: string
  readonly value: string
  /** Position of the invocation in the history, and its time in µs. */
  readonly invoked: number
  readonly invokedAt: Micros
  /** Position of the return in the history; `Infinity` for a write that timed out. */
  readonly returned: number
}

/** A write that every read invoked after history position `since` must reflect. */
interface VisibleWrite {
  readonly write: Access
  readonly since: number
  /** Why the write must be visible, for the violation message. */
  readonly reason: string
}

interface KeyHistory {
  readonly writes: Access[]
  readonly reads: Access[]
}

const fingerprintValue = (value: unknown) => fingerprint(value ?? null)

type Step = readonly [f: 'r' | 'w', key: unknown, value: unknown]

/** The reads that an operation completed, and the writes that it may have made. */
function listSteps({ input, output, outcome }: Operation<CassandraInput>): readonly Step[] {
  if (outcome === 'failed') return []
  const isOk = outcome === 'ok'
  switch (input?.f) {
    case 'read':
      return isOk ? [['r', input.key, output]] : []
    case 'write':
      return [['w', input.key, input.value]]
    case 'cas':
      return output === false ? [] : [['w', input.key, input.value[1]]]
    case 'txn':
      return isOk ? (output as Step[]) : input.value.filter(([f]) => f === 'w')
    default:
      // An operation of another system in the same scenario.
      return []
  }
}

function groupByKey(history: History): Iterable<KeyHistory> {
  const keys = new Map<string, KeyHistory>()
  for (const operation of history as History<CassandraInput>) {
    const { process, invoked, invokedAt = 0, returned } = operation
    for (const [f, name, value] of listSteps(operation)) {
      if (f !== 'r' && f !== 'w') continue
      const key = getOrCreate(keys, fingerprintValue(name), () => ({ writes: [], reads: [] }))
      key[f === 'r' ? 'reads' : 'writes'].push({
        process,
        value: fingerprintValue(value),
        invoked,
        invokedAt,
        returned: returned ?? Infinity,
      })
    }
  }
  return keys.values()
}

/** The writes whose value is unique and not the initial one, so that a read identifies them. */
function filterUniqueWrites(writes: readonly Access[]): Access[] {
  const counts = new Map([['null', 1]])
  for (const { value } of writes) increment(counts, value)
  return writes.filter(({ value }) => counts.get(value) === 1)
}

/**
 * Builds a property: no read returns a value whose write ended before the start of a write that
 * must be visible to the read. Because the last write wins, it assumes synchronized clocks.
 */
function createNoStaleReadsProperty(
  name: string,
  findVisibleWrites: (key: KeyHistory) => readonly VisibleWrite[],
): Property {
  return createHistoryProperty(name, (history) => {
    const violations: string[] = []
    let checkedCount = 0
    for (const key of groupByKey(history)) {
      const visible = sortBy(findVisibleWrites(key), ({ since }) => since)
      /**
       * When the last write of each value ended. A value that is absent here is the initial value.
       */
      const writeEndByValue = new Map<string, number>()
      for (const { value, returned } of key.writes)
        writeEndByValue.set(value, Math.max(returned, writeEndByValue.get(value) ?? -1))
      let latest: VisibleWrite | null = null
      let next = 0
      for (const read of key.reads) {
        for (; next < visible.length && visible[next]!.since < read.invoked; next++)
          if (latest === null || visible[next]!.write.invoked > latest.write.invoked)
            latest = visible[next]!
        if (latest === null) continue
        checkedCount++
        const { write, reason } = latest
        if ((writeEndByValue.get(read.value) ?? -1) < write.invoked)
          violations.push(
            `${read.process} read ${read.value}, though ${write.process} had overwritten it with ${write.value}, and ${reason}`,
          )
      }
    }
    return summarizeViolations(violations, checkedCount)
  })
}

const toAcknowledgedWrites = (writes: readonly Access[]): readonly VisibleWrite[] =>
  writes.map((write) => ({
    write,
    since: write.returned,
    reason: 'this was acknowledged before the read began',
  }))

/** With R + W > N, a read reflects every write that was acknowledged before the read began. */
export const quorumReadsSeeQuorumWrites = createNoStaleReadsProperty(
  'quorum reads see quorum writes',
  ({ writes }) => toAcknowledgedWrites(writes),
)

/** A second quorum read returns nothing older than the first, even where the write has failed. */
export const monotonicQuorumReads = createNoStaleReadsProperty('monotonic quorum reads', (key) => {
  const writes = new Map(filterUniqueWrites(key.writes).map((write) => [write.value, write]))
  return key.reads.flatMap(({ process, value, returned }) => {
    const write = writes.get(value)
    return write === undefined
      ? []
      : [{ write, since: returned, reason: `${process} had read this before` }]
  })
})

/** A read never returns data that an earlier acknowledged delete removed. */
export const deletedDataStaysDeleted = createNoStaleReadsProperty(
  'deleted data stays deleted',
  ({ writes }) => toAcknowledgedWrites(writes.filter(({ value }) => value === 'null')),
)

/**
 * @param lastProposedAt When a coordinator last had a write in progress, by its value. A write that
 * its client has abandoned can take effect until then, for example if the coordinator was paused.
 */
function checkMissedWrites(
  history: History,
  lastProposedAt: ReadonlyMap<string, Micros>,
): HistoryCheckResult {
  const violations: string[] = []
  let checkedCount = 0
  for (const { writes, reads } of groupByKey(history))
    for (const write of filterUniqueWrites(writes)) {
      if (write.returned !== Infinity) continue
      const abandonedAt = history.find(
        ({ process, invoked }) =>
          invoked > write.invoked && getClientName(process) === getClientName(write.process),
      )?.invoked
      const missed = reads.find(
        ({ invoked, invokedAt, value }) =>
          invoked > (abandonedAt ?? Infinity) &&
          invokedAt > (lastProposedAt.get(write.value) ?? -1) &&
          value !== write.value,
      )
      if (missed === undefined) continue
      checkedCount++
      const found = reads.find(
        ({ invoked, value }) => invoked > missed.returned && value === write.value,
      )
      if (found !== undefined)
        violations.push(
          `${found.process} read ${found.value}, which ${write.process} had given up, after ${missed.process} had read ${missed.value} instead`,
        )
    }
  return summarizeViolations(violations, checkedCount)
}

const createMissedWritesProperty = (lastProposedAt: ReadonlyMap<string, Micros>) =>
  createHistoryProperty('what was missed never appears', (history) =>
    checkMissedWrites(history, lastProposedAt),
  )

/**
 * Strict linearizability (Aguilera & Frølund, "Strict linearizability and the power of aborting",
 * 2003): once both the client and the coordinator have given up a write, and a later read has
 * missed it, it never appears. Plain linearizability would treat it as still in flight. Only writes
 * of unique values are checked.
 */
export const missedWritesNeverAppear: Property = {
  ...createMissedWritesProperty(new Map()),
  kinds: [cassandra.kind],
  optionalKinds: [cassandra.kind],
  monitor(nodes) {
    const lastProposedAt = new Map<string, Micros>()
    return {
      ...createMissedWritesProperty(lastProposedAt).monitor(nodes),
      changed({ state }, now) {
        for (const request of Object.values((state as CassandraNode).requests))
          if (request.type === 'propose' && request.statement.type === 'update')
            for (const value of Object.values(request.statement.set))
              lastProposedAt.set(fingerprintValue(value), now)
        return null
      },
    }
  },
}

interface WriteTimes {
  /** The timestamps that coordinators have sent to replicas. */
  readonly issued: Record<Micros, true>
  /** The first timestamp seen for each key, column and value. */
  readonly first: Record<string, Micros>
  /**
   * Each replica's cells: their timestamp, the time at which a client wrote them, and a fingerprint
   * of their key, column and value (`write`).
   */
  readonly held: Record<string, { timestamp: Micros; writtenAt: Micros; write: string }>
  /** Each replica's rows at its last check. Rows are immutable, so the same one is skipped. */
  readonly checked: Record<string, CassandraNode['rows']>
}

/** No replica overwrites a newer write with an older one, even if that has a new timestamp. */
export const newerWritesStay = alwaysWithMemory(
  'a newer write stays',
  cassandra,
  (): WriteTimes => ({ issued: {}, first: {}, held: {}, checked: {} }),
  ({ issued, first, held, checked }, { rows, requests }, { id }) => {
    for (const request of Object.values(requests)) {
      if (request.type === 'read') continue
      const row = request.type === 'write' ? request.row : request.proposal?.row
      for (const { timestamp } of Object.values(row?.cells ?? {})) issued[timestamp] = true
    }
    const unchanged = checked[id] ?? {}
    const changedKeys = Object.keys(rows).filter((key) => rows[key] !== unchanged[key])
    if (changedKeys.length > 0) checked[id] = { ...rows }
    for (const key of changedKeys)
      for (const [column, { value, timestamp }] of Object.entries(rows[key]!.cells)) {
        const cellId = `${id} ${key.length} ${key} ${column}`
        const before = held[cellId]
        if (value === null || before?.timestamp === timestamp) continue
        const write = fingerprint([key, column, value])
        first[write] ??= timestamp
        const writtenAt = issued[timestamp] ? timestamp : first[write]
        held[cellId] = { timestamp, writtenAt, write }
        if (before !== undefined && before.writtenAt > writtenAt && before.write !== write)
          return `${id} had ${before.write}, and now has ${write}, which was written earlier`
      }
    return true
  },
)

function summarizeViolations(
  violations: readonly string[],
  checkedCount: number,
): HistoryCheckResult {
  const verdict = violations.length > 0 ? 'invalid' : checkedCount > 0 ? 'valid' : 'unknown'
  return { verdict, messages: violations.slice(0, 3) }
}
