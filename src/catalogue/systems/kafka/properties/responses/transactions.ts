import { appendTo } from '../../../../../simulator/data/collections.ts'
import type { CheckResult } from '../../../../../simulator/properties/property.ts'
import type { Transaction } from '../../coordinators/state.ts'
import type { Entry } from '../../log/log.ts'
import type { Messages } from '../../messages.ts'
import { isInternal } from '../../partitions.ts'
import type { ProducerIdentity } from '../../requests.ts'
import { formatEntry } from '../commit-tracker.ts'
import type { Exchange } from './checker.ts'

const toKey = ({ producerId, producerEpoch }: ProducerIdentity) => `${producerId} ${producerEpoch}`

export interface TransactionChecker {
  readonly checkEntry: (partition: string, entry: Entry) => CheckResult
  /** Checks the messages between a coordinator and the leaders of the transaction's partitions. */
  readonly checkMarker: (marker: Messages['writeTxnMarker' | 'txnMarkerWritten']) => string | true
  readonly checkRequest: (request: Exchange['request']) => CheckResult
  readonly checkResponse: (exchange: Exchange) => CheckResult
}

/**
 * Checks two-phase commit: partitions are registered before they are written, the decision is
 * committed before any marker, and every marker before the transaction is complete.
 */
export function createTransactionChecker(): TransactionChecker {
  /** By transactional id: the last committed record. */
  const states = new Map<string, Transaction>()
  // The following are keyed by producer id and epoch. A decision starts a new epoch.
  const registrations = new Map<string, readonly string[]>()
  const decisions = new Map<string, Transaction>()
  /** The partitions whose marker is committed. */
  const marked = new Map<string, string[]>()
  const commitRequests = new Set<string>()
  const handedOut = new Set<string>()

  function checkEntry(partition: string, entry: Entry): CheckResult {
    const { stamp, kind, key, value } = entry
    if (isInternal(partition) && key?.startsWith('transaction '))
      return checkTransition(key.slice('transaction '.length), value as Transaction)
    if (!stamp?.isTransactional) return true
    if (kind !== 'data') {
      appendTo(marked, toKey(stamp), partition)
      return (
        decisions.get(toKey(stamp))?.commits === (kind === 'commit') ||
        `${partition} has ${formatEntry(entry)}, which is not the coordinator's decision`
      )
    }
    return (
      registrations.get(toKey(stamp))?.includes(partition) ||
      `${partition} has ${formatEntry(entry)}, but is not part of its transaction`
    )
  }

  function checkTransition(producerId: string, after: Transaction): CheckResult {
    const before = states.get(producerId)
    states.set(producerId, after)
    const { producerEpoch, status } = after
    const key = toKey({ producerId, producerEpoch })
    const subject = `the transaction of ${producerId} in epoch ${producerEpoch}`
    const isDecision = before?.status !== 'prepared' && status !== 'ongoing'
    if (producerEpoch !== (before?.producerEpoch ?? -1) + (isDecision ? 1 : 0))
      return `${subject} became ${status} after epoch ${before?.producerEpoch}`
    if (before?.status === 'prepared') {
      const unmarked = before.partitions.find((name) => !marked.get(key)?.includes(name))
      return (
        (status === 'complete' && after.commits === before.commits && unmarked === undefined) ||
        `${subject} became ${status} before all its markers were committed`
      )
    }
    const dropped = before?.partitions.find((name) => !after.partitions.includes(name))
    if (dropped !== undefined || (status === 'complete' && after.partitions.length > 0))
      return `${subject} will not write a marker to ${dropped ?? after.partitions[0]}`
    if (!isDecision) {
      registrations.set(key, after.partitions)
      return true
    }
    decisions.set(key, after)
    return (
      !after.commits ||
      commitRequests.has(toKey({ producerId, producerEpoch: producerEpoch - 1 })) ||
      `${subject} committed without a request from its producer`
    )
  }

  function checkMarker({
    type,
    partition,
    producer,
  }: Messages['writeTxnMarker' | 'txnMarkerWritten']) {
    if (type === 'writeTxnMarker')
      return (
        decisions.has(toKey(producer)) ||
        `sent a marker of ${producer.producerId} before the decision was committed`
      )
    return (
      marked.get(toKey(producer))?.includes(partition) ||
      `acknowledged a marker of ${producer.producerId} before it was committed in ${partition}`
    )
  }

  function checkRequest(request: Exchange['request']): CheckResult {
    if (request.type === 'endTxn' && request.commits) commitRequests.add(toKey(request.producer))
    return true
  }

  function checkResponse({ request, response }: Exchange): CheckResult {
    if (response.type === 'producerId') {
      const key = toKey(response.producer)
      if (handedOut.has(key)) return `handed out the producer id and epoch ${key} twice`
      handedOut.add(key)
      return (
        request.type !== 'initTransactions' ||
        decisions.has(key) ||
        `handed out the producer id and epoch ${key} before they were committed`
      )
    }
    if (request.type === 'addPartitionsToTxn' && response.type === 'done') {
      const registered = registrations.get(toKey(request.producer))
      return (
        request.partitions.every((partition) => registered?.includes(partition)) ||
        `acknowledged partitions that are not committed for the producer ${toKey(request.producer)}`
      )
    }
    if (request.type !== 'endTxn' || response.type !== 'txnEnded') return true
    const key = toKey(response.producer)
    const decision = decisions.get(key)
    if (response.producer.producerEpoch !== request.producer.producerEpoch + 1)
      return `ended a transaction of the fenced producer ${toKey(request.producer)}`
    if (decision?.isSameProducer === false) return `gave a fenced producer the epoch ${key}`
    return (
      decision?.commits === response.isCommitted ||
      `reported an outcome that is not committed to the producer ${key}`
    )
  }

  return { checkEntry, checkMarker, checkRequest, checkResponse }
}
