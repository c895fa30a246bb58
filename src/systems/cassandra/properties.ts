import { alwaysWithMemory } from '../../checkers/always-with-memory.ts'
import type { History, Operation } from '../../checkers/history.ts'
import { createHistoryProperty } from '../../checkers/history-property.ts'
import type { RegisterInput } from '../../checkers/models/register.ts'
import type { Property } from '../../checkers/property.ts'
import { fingerprint } from '../../data/fingerprint.ts'
import { cassandra } from './cassandra.ts'

/** A read or write of one key that completed or may have taken effect. */
interface Access {
  readonly process: string
  readonly value: string
  readonly invoked: number
  /** `Infinity` for a write that timed out. */
  readonly returned: number
}

/** A write that every read invoked after history position `since` must reflect. */
interface VisibleWrite {
  readonly write: Access
  readonly since: number
  readonly reason: string
}

interface KeyHistory {
  readonly writes: Access[]
  readonly reads: Access[]
}

const fingerprintValue = (value: unknown) => fingerprint(value ?? null)

function groupByKey(history: History): Iterable<KeyHistory> {
  const keys = new Map<string, KeyHistory>()
  for (const {
    process,
    input,
    output,
    outcome,
    invoked,
    returned,
  } of history as readonly RegisterOperation[]) {
    const isRead = input.f === 'read'
    if (outcome === 'failed' || (isRead && outcome !== 'ok')) continue
    const name = fingerprintValue(input.key)
    const key = keys.get(name) ?? { writes: [], reads: [] }
    keys.set(name, key)
    const value = fingerprintValue(isRead ? output : input.value)
    key[isRead ? 'reads' : 'writes'].push({
      process,
      value,
      invoked,
      returned: returned ?? Infinity,
    })
  }
  return keys.values()
}

type RegisterOperation = Operation<RegisterInput>

/**
 * Builds a property: no read returns a value whose write ended before the start of a write that
 * must be visible to the read. Assumes unique values and, because the last write wins, synchronized
 * clocks.
 */
function createNoStaleReadsProperty(
  name: string,
  findVisibleWrites: (key: KeyHistory) => readonly VisibleWrite[],
): Property {
  return createHistoryProperty(name, (history) => {
    const violations: string[] = []
    let checkedCount = 0
    for (const key of groupByKey(history)) {
      const visible = findVisibleWrites(key).toSorted((a, b) => a.since - b.since)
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
            `${read.process} read ${read.value}, though ${write.process} had written ${write.value} after that was there, and ${reason}`,
          )
      }
    }
    const verdict = violations.length > 0 ? 'invalid' : checkedCount > 0 ? 'valid' : 'unknown'
    return { verdict, messages: violations.slice(0, 3) }
  })
}

const toAcknowledgedWrites = (writes: readonly Access[]): readonly VisibleWrite[] =>
  writes.map((write) => ({
    write,
    since: write.returned,
    reason: 'this was acknowledged before the read began',
  }))

/** With R + W > N, a read reflects every write that was acknowledged before the read began. */
export const quorumReadsSeeQuorumWrites: Property = createNoStaleReadsProperty(
  'quorum reads see quorum writes',
  ({ writes }) => toAcknowledgedWrites(writes),
)

/** A second quorum read returns nothing older than the first, even where the write has failed. */
export const monotonicQuorumReads: Property = createNoStaleReadsProperty(
  'monotonic quorum reads',
  (key) => {
    const writes = new Map(key.writes.map((write) => [write.value, write]))
    return key.reads.flatMap(({ process, value, returned }) => {
      const write = writes.get(value)
      return write === undefined
        ? []
        : [{ write, since: returned, reason: `${process} had read this before` }]
    })
  },
)

/** A read never returns data that an earlier acknowledged delete removed. */
export const deletedDataStaysDeleted: Property = createNoStaleReadsProperty(
  'deleted data stays deleted',
  ({ writes }) => toAcknowledgedWrites(writes.filter(({ value }) => value === 'null')),
)

/** Strips the `#n` suffix that a client's process name gets after it abandons an operation. */
const getClientName = (process: string) => process.replace(/#\d+$/, '')

/**
 * Strict linearizability (Aguilera & Frølund, "Strict linearizability and the power of aborting",
 * 2003): an abandoned write that a later read missed never appears. Plain linearizability would
 * treat it as still in flight. Assumes unique values, and client timeouts longer than the
 * coordinators'.
 */
export const missedWritesNeverAppear: Property = createHistoryProperty(
  'what was missed never appears',
  (history) => {
    const violations: string[] = []
    let checkedCount = 0
    for (const { writes, reads } of groupByKey(history))
      for (const write of writes) {
        if (write.returned !== Infinity) continue
        const abandonedAt = history.find(
          ({ process, invoked }) =>
            invoked > write.invoked && getClientName(process) === getClientName(write.process),
        )?.invoked
        const missed = reads.find(
          ({ invoked, value }) => invoked > (abandonedAt ?? Infinity) && value !== write.value,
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
    const verdict = violations.length > 0 ? 'invalid' : checkedCount > 0 ? 'valid' : 'unknown'
    return { verdict, messages: violations.slice(0, 3) }
  },
)

/** No replica overwrites a newer write with an older one. Assumes unique values. */
export const newerWritesStay: Property = alwaysWithMemory(
  'a newer write stays',
  cassandra,
  (): { written: Record<string, number>; held: Record<string, string> } => ({
    written: {},
    held: {},
  }),
  ({ written, held }, { rows }, { id }) => {
    for (const [key, { cells }] of Object.entries(rows))
      for (const [column, { value, timestamp }] of Object.entries(cells)) {
        if (value === null) continue
        const write = fingerprint([key, column, value])
        const cellId = fingerprint([id, key, column])
        written[write] ??= timestamp
        const before = held[cellId]
        held[cellId] = write
        if (before !== undefined && written[before]! > written[write]!)
          return `${id} had ${before}, and now has ${write}, which was written earlier`
      }
    return true
  },
)
