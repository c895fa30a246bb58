// Kafka properties that are checked on the clients' history of sends and polls. A record's `log` is
// its partition.

import { toIdentity as toComparable } from '../../../../simulator/checkers/isolation/transaction.ts'
import {
  type ObservedRecord,
  parseLogOperations,
  type SendOrPoll,
} from '../../../../simulator/checkers/logs/operations.ts'
import { countBy, getOrCreate } from '../../../../simulator/data/collections.ts'
import * as is from '../../../../simulator/options/checks.ts'
import {
  createHistoryProperty,
  type HistoryCheckResult,
} from '../../../../simulator/properties/history/history-property.ts'
import type { Property } from '../../../../simulator/properties/property.ts'
import type { KafkaPipeline } from '../clients/processor.ts'
import { getTopicName } from '../partitions.ts'

const createInvalidResult = (message: string): HistoryCheckResult => ({
  verdict: 'invalid',
  messages: [message],
})

const validIf = (hadCasesToCheck: boolean): HistoryCheckResult => ({
  verdict: hadCasesToCheck ? 'valid' : 'unknown',
  messages: [],
})

const describeRecord = ({ log, value }: ObservedRecord) => `${value} of ${log}`

/**
 * A producer's records appear in a partition in send order, even with several batches in flight.
 */
export const producerOrder = createHistoryProperty('order of a producer', (history) => {
  const latest = new Map<string, ObservedRecord>()
  for (const [index, { sends }] of parseLogOperations(history).entries())
    for (const sent of sends) {
      if (sent.offset === null) continue
      // Concurrent operations of one producer have separate process names, `producer#n`.
      const [producer] = history[index]!.process.split('#')
      const previous = latest.get(`${producer} ${sent.log}`)
      if (previous !== undefined && previous.offset! >= sent.offset)
        return createInvalidResult(
          `${producer} sent ${describeRecord(sent)} after ${previous.value}, but their offsets are ${sent.offset} and ${previous.offset}.`,
        )
      latest.set(`${producer} ${sent.log}`, sent)
    }
  return validIf(latest.size > 0)
})

/**
 * Once any record of a transaction has been read, its other records precede everything sent later,
 * so no consumer reads a later record and misses them. Assumes `read_committed` consumers that read
 * uncleaned logs from the start.
 */
export const atomicTransactions = createHistoryProperty('atomic transactions', (history) => {
  const operations = parseLogOperations(history)
  const firstPollByRecord = new Map<string, number>()
  for (const [index, { polls }] of operations.entries())
    for (const received of polls.flat())
      getOrCreate(firstPollByRecord, describeRecord(received), () => index)
  const sendCounts = countBy(
    operations.flatMap(({ sends }) => sends),
    describeRecord,
  )
  // If a value was resent after an abort, it is unknown which send was read.
  const isUniquelyRead = (sent: ObservedRecord) =>
    sendCounts.get(describeRecord(sent)) === 1 && firstPollByRecord.has(describeRecord(sent))
  const lastReadSendByPartition = new Map<string, number>()
  for (const [index, { sends }] of operations.entries())
    for (const sent of sends) if (isUniquelyRead(sent)) lastReadSendByPartition.set(sent.log, index)
  let hadCasesToCheck = false
  for (const [index, { sends }] of operations.entries()) {
    const received = sends.length > 1 ? sends.find(isUniquelyRead) : undefined
    if (received === undefined) continue
    hadCasesToCheck = true
    const missed = sends.find(
      (sent) =>
        !firstPollByRecord.has(describeRecord(sent)) &&
        (lastReadSendByPartition.get(sent.log) ?? -1) >
          firstPollByRecord.get(describeRecord(received))!,
    )
    if (missed !== undefined)
      return createInvalidResult(
        `Of operation ${index} (process ${history[index]!.process}), ${describeRecord(received)} was read, and ${describeRecord(missed)} was skipped.`,
      )
  }
  return validIf(hadCasesToCheck)
})

const checkPipeline = is.options<KafkaPipeline>(
  { from: is.name(), to: is.name(), transform: is.callback() },
  ['from', 'to'],
)

/**
 * By the end of the run, consumers of `to` have read exactly one result for each record that `from`
 * acknowledged.
 */
export function exactlyOnce(pipeline: KafkaPipeline): Property {
  const { from, to, transform = (value) => value } = checkPipeline(pipeline, 'exactlyOnce()')
  return createHistoryProperty('exactly once', (history, wasRunCutShort) => {
    // By expected output value: how often it must (`min`) and may (`max`) be read, and where it
    // was.
    const results = new Map<unknown, { min: number; max: number; locations: Set<string> }>()
    const getTally = (value: unknown) =>
      getOrCreate(results, value, () => ({ min: 0, max: 0, locations: new Set<string>() }))
    for (const [index, { sends, polls }] of parseLogOperations(history).entries()) {
      for (const { log, value, offset } of polls.flat())
        if (getTopicName(log) === to) getTally(value).locations.add(`${offset} of ${log}`)
      const { input, outcome } = history[index]!
      if (sends.length === 0 || outcome === 'failed') continue
      for (const [f, log, value] of (input as { readonly value: readonly SendOrPoll[] }).value) {
        if (f !== 'send' || getTopicName(String(log)) !== from) continue
        const result = getTally(toComparable(transform(value)))
        result.max++
        if (outcome === 'ok') result.min++
      }
    }
    for (const [value, { min, max, locations }] of results)
      if ((locations.size < min && !wasRunCutShort) || locations.size > max)
        return createInvalidResult(
          `${max} of the records of ${from} should produce ${value}, which was read ${locations.size === 0 ? `nowhere in ${to}` : `at ${[...locations].join(' and ')}`}.`,
        )
    return validIf(results.size > 0)
  })
}
