// Compares what brokers tell their clients with the committed logs. The checkers derive producers,
// transactions and groups from committed entries alone, so a response that is early, stale or wrong
// is a violation when it is sent, even if it is lost or the entry is committed a moment later.

import type { CheckResult, WatchedNodes } from '../../../../../simulator/properties/property.ts'
import type { KafkaBroker } from '../../broker/state.ts'
import { anyBroker } from '../../clients/calls.ts'
import type { Message } from '../../messages.ts'
import type { Header, Response } from '../../requests.ts'
import {
  type CommitTracker,
  createMessageProperty,
  getSettings,
  type PropertyChecks,
} from '../commit-tracker.ts'
import type { ApiChecker, Exchange } from './checker.ts'
import { createGroupChecker } from './groups.ts'
import { createRecordChecker } from './records.ts'
import { createTransactionChecker } from './transactions.ts'

function createResponseChecks(tracker: CommitTracker): PropertyChecks {
  const { brokers } = tracker
  const [firstBroker] = brokers.values()
  const records = createRecordChecker(tracker, getSettings(firstBroker!))
  const transactions = createTransactionChecker()
  const checkers = [records, transactions, createGroupChecker()]
  /** By partition: how many committed entries the checkers have seen. */
  const checkedCounts = new Map<string, number>()
  /** The unanswered requests, by client and correlation id. */
  const requests = new Map<string, Pick<Exchange, 'request' | 'watermarkAtRequest'>>()

  function checkNewEntries(partition: string): CheckResult | null {
    const committed = tracker.committed(partition)
    const checkedCount = checkedCounts.get(partition) ?? 0
    if (checkedCount === committed.length) return null
    checkedCounts.set(partition, committed.length)
    for (let offset = checkedCount; offset < committed.length; offset++) {
      const entry = committed[offset]
      if (entry === undefined) return `offset ${offset} of ${partition} was removed uncommitted`
      const result = checkAll((checker) => checker.checkEntry(partition, entry))
      if (result !== true) return result
    }
    return true
  }

  function checkMessage(
    message: Message,
    sender: WatchedNodes[number],
    to: string,
  ): CheckResult | null {
    const isMarker = message.type === 'writeTxnMarker' || message.type === 'txnMarkerWritten'
    if (!isMarker && !isKafkaCall(message)) return null
    const broker = brokers.get(sender.id)
    if (broker === undefined) {
      const recipient = brokers.get(to)?.state
      if (recipient === undefined) return null
      const result = checkRequest(message as Exchange['request'], sender.id, recipient)
      return result === true || `${sender.id} ${result}`
    }
    // The handler that sends this message may also have committed the entries behind it.
    for (const partition of tracker.observe(sender)) {
      const result = checkNewEntries(partition)
      if (typeof result === 'string') return result
    }
    const result = isMarker
      ? transactions.checkMarker(message)
      : checkResponse(message as Response & { header: Header }, to, broker.state)
    return result === true || `${sender.id} ${result}`
  }

  function checkRequest(
    request: Exchange['request'],
    client: string,
    broker: KafkaBroker,
  ): CheckResult {
    const { partition, leaderEpoch, correlation } = request.header
    const replica = broker.replicas[partition]
    const leads = replica?.role.type === 'leader' && replica.metadata.leaderEpoch === leaderEpoch
    const watermarkAtRequest = leads ? broker.logs[partition]!.highWatermark : 0
    if (request.type !== 'produce' || request.acks !== 0)
      requests.set(`${client} ${correlation}`, { request, watermarkAtRequest })
    return checkAll((checker) => checker.checkRequest(request))
  }

  function checkResponse(
    response: Response & { readonly header: Header },
    client: string,
    broker: KafkaBroker,
  ): CheckResult {
    const { partition, leaderEpoch, correlation } = response.header
    const pending = requests.get(`${client} ${correlation}`)
    // The response to a duplicate.
    if (pending === undefined) return true
    requests.delete(`${client} ${correlation}`)
    // Only a fetch may wait through a change of leader. Other requests name no partition.
    const needsLeader =
      response.type !== 'refused' && response.type !== 'fetched' && partition !== anyBroker
    const replica = broker.replicas[partition]
    if (
      needsLeader &&
      (replica?.role.type !== 'leader' || replica.metadata.leaderEpoch !== leaderEpoch)
    )
      return `served a request for leader epoch ${leaderEpoch} of ${partition}, which it does not lead`
    const { request, watermarkAtRequest } = pending
    const exchange = { request, response, broker, watermarkAtRequest }
    return checkAll((checker) => checker.checkResponse(exchange))
  }

  function checkAll(check: (checker: ApiChecker) => CheckResult): CheckResult {
    for (const checker of checkers) {
      const result = check(checker)
      if (result !== true) return result
    }
    return true
  }

  return { partition: checkNewEntries, send: checkMessage }
}

/** Whether a message is a request of a Kafka client or its response. */
const isKafkaCall = (message: Message): boolean =>
  (message as { readonly header?: Partial<Header> }).header?.slot !== undefined

/**
 * Acknowledgements, fetches, transaction outcomes, assignments and offsets agree with the committed
 * logs, and the logs obey the rules of idempotence, transactions and groups.
 */
export const responsesMatchTheLog = createMessageProperty(
  'responses match the log',
  [],
  createResponseChecks,
)
