// What HDFS guarantees to readers, checked on the history of client operations. Records are
// compared by `fingerprint`, a canonical string form.

import type { History, Operation } from '../../../../simulator/checkers/history.ts'
import { appendTo, sortBy } from '../../../../simulator/data/collections.ts'
import { fingerprint } from '../../../../simulator/data/fingerprint.ts'
import { createHistoryProperty } from '../../../../simulator/properties/history/history-property.ts'
import type { Property } from '../../../../simulator/properties/property.ts'
import { shippedList } from '../../../../simulator/properties/shipped-list.ts'
import type { HdfsAnswer, HdfsRequest } from '../requests.ts'

type HdfsOperation = Operation<HdfsRequest, HdfsAnswer>

/** The history of one file. */
interface FileHistory {
  /** The invocations and the returns, in their order. */
  readonly events: readonly { readonly operation: HdfsOperation; readonly isReturn: boolean }[]
  /** The fingerprint of each record of the longest read. */
  readonly longest: readonly string[]
}

const fingerprintAll = (records: readonly unknown[]): string[] =>
  records.map((record) => fingerprint(record))

/**
 * The records returned by a whole-file read (empty if the file did not exist), or `null` for any
 * other operation.
 */
function getRecordsRead({ input, output }: HdfsOperation): readonly unknown[] | null {
  if (input.type !== 'read' || input.block !== undefined) return null
  if (output?.type === 'refused' && output.why === 'notFound') return []
  return output?.type === 'records' ? output.records : null
}

/**
 * Groups operations by path, skipping paths at or below one that is renamed, deleted or
 * overwritten.
 */
function groupByFile(history: History<HdfsRequest, HdfsAnswer>) {
  const files = new Map<string, HdfsOperation[]>()
  const changed = new Set<string>()
  for (const operation of history) {
    const { input } = operation
    if (!('path' in input)) continue
    if (input.type === 'rename') changed.add(input.path).add(input.to)
    if (input.type === 'delete' || ('overwrite' in input && input.overwrite))
      changed.add(input.path)
    appendTo(files, input.path, operation)
  }
  const isStable = (path: string): boolean =>
    path === '' || (!changed.has(path) && isStable(path.slice(0, path.lastIndexOf('/'))))
  return [...files].filter(([path]) => isStable(path))
}

function createPerFileProperty(
  name: string,
  check: (file: FileHistory) => string | null,
): Property {
  return createHistoryProperty(name, (history) => {
    const files = groupByFile(history as History<HdfsRequest, HdfsAnswer>).filter(
      ([, operations]) => operations.some(getRecordsRead),
    )
    const violations = files.flatMap(([path, operations]) => {
      const events = operations.flatMap((operation) => [
        { operation, isReturn: false, at: operation.invoked },
        ...(operation.returned === null
          ? []
          : [{ operation, isReturn: true, at: operation.returned }]),
      ])
      const longest = operations
        .map((operation) => getRecordsRead(operation) ?? [])
        .reduce((a, b) => (b.length > a.length ? b : a))
      const violation = check({
        events: sortBy(events, ({ at }) => at),
        longest: fingerprintAll(longest),
      })
      return violation === null ? [] : [`${path}: ${violation}`]
    })
    return {
      verdict: violations.length > 0 ? 'invalid' : files.length > 0 ? 'valid' : 'unknown',
      messages: violations,
    }
  })
}

const isDone = ({ input, output }: HdfsOperation, ...types: HdfsRequest['type'][]): boolean =>
  output?.type === 'done' && types.includes(input.type)

/**
 * Of any two reads of a file, one is a prefix of the other, and records that a reader has seen
 * persist once the file is closed. While it is open, an upstream DataNode may show fewer records
 * than a downstream one has shown.
 */
export const readConsistency = createPerFileProperty('read consistency', ({ events, longest }) => {
  let recordsSeenMax = 0
  let durableRecordCount = 0
  const recordsSeenAtInvocation = new Map<HdfsOperation, number>()
  for (const { operation, isReturn } of events) {
    const records = getRecordsRead(operation)
    if (isReturn) {
      recordsSeenMax = Math.max(recordsSeenMax, records?.length ?? 0)
      if (isDone(operation, 'close', 'append', 'recoverLease'))
        durableRecordCount = Math.max(durableRecordCount, recordsSeenAtInvocation.get(operation)!)
    } else if (records === null) recordsSeenAtInvocation.set(operation, recordsSeenMax)
    else {
      const position = fingerprintAll(records).findIndex(
        (record, index) => record !== longest[index],
      )
      if (position >= 0)
        return `${operation.process} reads ${fingerprint(records[position])} where another read has ${longest[position]}`
      if (records.length < durableRecordCount)
        return `${operation.process} no longer finds ${longest[records.length]}, which a reader had seen`
    }
  }
  return null
})

/** A read has every record whose `hflush`, `close` or `put` had returned before it began. */
export const flushedRecordsAreDurable = createPerFileProperty(
  'durability of hflushed bytes',
  ({ events, longest }) => {
    // `longest` holds the record fingerprints of the longest read of the file.
    const positions = new Map(
      longest.map((record, position) => [record, position] as const).reverse(),
    )
    const unflushed = new Map<string, (readonly unknown[])[]>()
    let lastFlushed = { position: -1, record: '' }
    for (const { operation, isReturn } of events) {
      const { process: user, input } = operation
      if (!isReturn) {
        const records = getRecordsRead(operation)
        if (records !== null && records.length <= lastFlushed.position)
          return `${user} does not find ${lastFlushed.record}, which was flushed`
        continue
      }
      if (isDone(operation, 'create', 'append', 'put')) unflushed.set(user, [])
      if ('records' in input && isDone(operation, 'write', 'put'))
        unflushed.get(user)?.push(input.records)
      if (!isDone(operation, 'hflush', 'close', 'put')) continue
      for (const record of fingerprintAll(unflushed.get(user)?.splice(0).flat() ?? [])) {
        const position = positions.get(record) ?? longest.length
        if (position > lastFlushed.position) lastFlushed = { position, record }
      }
    }
    return null
  },
)

/**
 * Records written under one lease appear contiguously, in order and once. Requires unique records.
 */
export const oneLeaseHolder = createPerFileProperty('one lease holder', ({ events, longest }) => {
  const lastWrittenByUser = new Map<string, string>()
  const predecessors = new Map<string, string | undefined>()
  for (const { operation, isReturn } of events) {
    const { process: user, input } = operation
    if (isReturn) continue
    if (isDone(operation, 'create', 'append', 'put')) lastWrittenByUser.delete(user)
    if (!('records' in input && isDone(operation, 'write', 'put'))) continue
    for (const record of fingerprintAll(input.records)) {
      if (predecessors.has(record)) return null
      predecessors.set(record, lastWrittenByUser.get(user))
      lastWrittenByUser.set(user, record)
    }
  }
  const found = new Set<string>()
  for (const [position, record] of longest.entries()) {
    const predecessor = predecessors.get(record)
    if (predecessors.has(record) && found.has(record)) return `${record} is there twice`
    if (predecessor !== undefined && predecessor !== longest[position - 1])
      return `${record} was written after ${predecessor}, but does not follow it in the file`
    found.add(record)
  }
  return null
})

/** The guarantees for readers, checked on the history of `hdfsUser`. */
export const hdfsReads: readonly Property[] = shippedList('hdfsReads', [
  readConsistency,
  flushedRecordsAreDurable,
  oneLeaseHolder,
])
