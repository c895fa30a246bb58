import { appendTo, getOrCreate } from '../../../../../simulator/data/collections.ts'
import { equal } from '../../../../../simulator/data/equal.ts'
import type { CheckResult } from '../../../../../simulator/properties/property.ts'
import type { Entry, ProducerStamp } from '../../log/log.ts'
import type { Messages } from '../../messages.ts'
import { getTopicSettings, type Settings } from '../../options.ts'
import type { Response } from '../../requests.ts'
import { type CommitTracker, formatEntry } from '../commit-tracker.ts'
import type { ApiChecker, Exchange } from './checker.ts'

interface ProducerHistory {
  epoch: number
  nextSequence: number
  /** The records that the producer's next marker decides. */
  undecided: Entry[]
}

/** Checks writes and reads: sequence numbers, acknowledgements and the contents of fetches. */
export function createRecordChecker(tracker: CommitTracker, settings: Settings): ApiChecker {
  /** By partition and producer id. */
  const producers = new Map<string, ProducerHistory>()
  /** The committed marker of each transactional record. */
  const outcomes = new Map<Entry, Entry['kind']>()
  /** By partition and key: the records, of which compaction retains the last. */
  const versions = new Map<string, Entry[]>()

  function checkEntry(partition: string, entry: Entry): CheckResult {
    const { stamp, kind, key, offset, baseOffset } = entry
    if (key !== null && getTopicSettings(settings, partition).cleanupPolicy === 'compact')
      appendTo(versions, `${partition} ${key}`, entry)
    if (stamp === null) return true
    const { producerId, producerEpoch, sequence, count } = stamp
    const producer = getOrCreate(producers, `${partition} ${producerId}`, () => ({
      epoch: -1,
      nextSequence: 0,
      undecided: [],
    }))
    // A marker starts a new epoch.
    if (producerEpoch < producer.epoch + (kind === 'data' ? 0 : 1))
      return `${partition} has ${formatEntry(entry)} from the outdated epoch ${producerEpoch} of producer ${producerId}`
    if (producerEpoch > producer.epoch) producer.nextSequence = 0
    producer.epoch = producerEpoch
    if (kind !== 'data')
      for (const record of producer.undecided.splice(0)) outcomes.set(record, kind)
    else if (stamp.isTransactional) producer.undecided.push(entry)
    if (offset !== baseOffset) return true
    const expected = producer.nextSequence
    producer.nextSequence += count
    return (
      sequence === expected ||
      `${partition} has ${formatEntry(entry)} with sequence number ${sequence} instead of ${expected}`
    )
  }

  function checkRequest(request: Exchange['request']): CheckResult {
    if (request.type !== 'fetch') return true
    const { partition, leaderEpoch } = request.header
    const { offset } = request.position
    const committed = tracker.committed(partition)
    if (offset > committed.length)
      return `fetches ${partition} from the uncommitted offset ${offset}`
    return (
      (committed[offset - 1]?.epoch ?? 0) <= leaderEpoch ||
      `fetches ${partition} in leader epoch ${leaderEpoch}, which ended before offset ${offset}`
    )
  }

  function checkResponse({ request, response, broker }: Exchange): CheckResult {
    const { partition } = request.header
    const log = broker.logs[partition]
    const committed = tracker.committed(partition)
    if (request.type === 'produce') {
      if (response.type === 'produced') {
        const stored = request.acks === 'all' ? committed : log!.entries
        return checkAcknowledgement(request, response.baseOffset, stored)
      }
      if (response.type !== 'refused' || response.error !== 'outOfOrderSequence') return true
      return (
        !log!.entries.some(({ stamp }) => isSameBatch(stamp, request.stamp!)) ||
        `refused a batch that ${partition} already has as out of order`
      )
    }
    if (response.type === 'offsetRange') {
      if (log!.highWatermark < log!.epochs.at(-1)!.startOffset)
        return `listed offsets of ${partition} before it knew what its predecessor had committed`
      return response.latest <= committed.length || `listed an uncommitted offset of ${partition}`
    }
    if (request.type !== 'fetch') return true
    if (response.type === 'fetched') return checkFetch(request, response)
    if (response.type === 'truncated') return `reported committed records of ${partition} as lost`
    return (
      response.type !== 'refused' ||
      response.error !== 'offsetOutOfRange' ||
      request.position.offset < log!.start.offset ||
      `reported offset ${request.position.offset} of ${partition} as out of range`
    )
  }

  /** A fetch returns exactly the visible records between its position and the next one. */
  function checkFetch(
    { position, readsCommitted, header: { partition } }: Messages['fetch'],
    { records, next }: Extract<Response, { type: 'fetched' }>,
  ): CheckResult {
    const committed = tracker.committed(partition)
    if (next.offset > committed.length) return `served uncommitted records of ${partition}`
    let count = 0
    for (const entry of committed.slice(position.offset, next.offset)) {
      if (entry.kind !== 'data') continue
      const outcome = entry.stamp?.isTransactional ? outcomes.get(entry) : 'commit'
      const isServed = records[count]?.offset === entry.offset
      if (readsCommitted && outcome === undefined)
        return `went past ${formatEntry(entry)} of ${partition}, whose transaction is open`
      if (!isServed) {
        if ((readsCommitted && outcome === 'abort') || mayBeCompacted(partition, entry)) continue
        return `skipped ${formatEntry(entry)} of ${partition}`
      }
      if (readsCommitted && outcome === 'abort')
        return `served the aborted ${formatEntry(entry)} of ${partition}`
      if (!equal(records[count++]!.value, entry.value))
        return `served another value instead of ${formatEntry(entry)} of ${partition}`
    }
    return count === records.length || `served records of ${partition} that were not requested`
  }

  function mayBeCompacted(partition: string, entry: Entry): boolean {
    if (getTopicSettings(settings, partition).cleanupPolicy !== 'compact') return false
    if (entry.value === null || outcomes.get(entry) === 'abort') return true
    const latest = versions
      .get(`${partition} ${entry.key}`)
      ?.findLast((other) => !other.stamp?.isTransactional || outcomes.get(other) === 'commit')
    return entry.key !== null && (latest?.offset ?? -1) > entry.offset
  }

  return { checkEntry, checkRequest, checkResponse }
}

const isSameBatch = (stored: ProducerStamp | null, sent: ProducerStamp) =>
  stored?.producerId === sent.producerId &&
  stored.producerEpoch === sent.producerEpoch &&
  stored.sequence === sent.sequence

/** `stored` are the entries that the producer's `acks` require the batch to be among. */
function checkAcknowledgement(
  { records, header }: Messages['produce'],
  baseOffset: number,
  stored: readonly Entry[],
): CheckResult {
  // The batch is at or near the end, so search from there.
  const first = stored.findLastIndex(({ offset }) => offset === baseOffset)
  return (
    (first >= 0 &&
      records.every(({ value }, index) => equal(stored[first + index]?.value, value))) ||
    `acknowledged a batch at offset ${baseOffset} of ${header.partition} before it was stored there as acks requires`
  )
}
