// The transaction coordinator: two-phase commit that logs the outcome, then writes a marker to each
// partition.

import { without } from '../../../../protocols/problems/node-lists.ts'
import { appendBatch, replyWhenCommitted } from '../broker/leader.ts'
import {
  asLeader,
  type Ctx,
  getLocalPartition,
  type Handlers,
  isLeader,
  isUnderMinIsr,
  type LeaderPartition,
} from '../broker/state.ts'
import { getTransactionPartition } from '../partitions.ts'
import {
  appendAndApply,
  createCoordinatorBatchHeader,
  getCoordinator,
  refuse,
} from './coordinator-log.ts'
import { applyCoordinatorEntry, type Transaction } from './state.ts'

const initialTransaction: Transaction = {
  producerEpoch: -1,
  status: 'complete',
  commits: false,
  partitions: [],
  isSameProducer: false,
}

const getTransaction = (local: LeaderPartition, id: string): Transaction =>
  getCoordinator(local).transactions[id] ?? initialTransaction

function updateTransaction(
  local: LeaderPartition,
  id: string,
  change: Partial<Transaction>,
  ctx: Ctx,
): void {
  appendAndApply(local, [[`transaction ${id}`, { ...getTransaction(local, id), ...change }]], ctx)
}

export const transactionHandlers = {
  initTransactions: asLeader((local, { producerId, header }, ctx) => {
    const current = getTransaction(local, producerId)
    if (current.status === 'prepared') {
      refuse(local, header, 'concurrentTransactions', ctx)
      return
    }
    if (current === initialTransaction || ctx.options.rules.fencesProducers)
      decideOutcome(local, producerId, { commits: false, isSameProducer: false }, ctx)
    const { producerEpoch } = getTransaction(local, producerId)
    replyWhenCommitted(
      local,
      { type: 'producerId', producer: { producerId, producerEpoch }, header },
      ctx,
    )
  }),
  addPartitionsToTxn: asLeader((local, { producer, partitions, header }, ctx) => {
    const current = getTransaction(local, producer.producerId)
    if (producer.producerEpoch !== current.producerEpoch)
      refuse(local, header, 'invalidProducerEpoch', ctx)
    else if (current.status === 'prepared') refuse(local, header, 'concurrentTransactions', ctx)
    else {
      if (current.status === 'complete') startTimeout(local, producer.producerId, ctx)
      updateTransaction(
        local,
        producer.producerId,
        {
          status: 'ongoing',
          partitions: [...new Set([...current.partitions, ...partitions])],
          isSameProducer: false,
        },
        ctx,
      )
      replyWhenCommitted(local, { type: 'done', header }, ctx)
    }
  }),
  endTxn: asLeader((local, { producer, commits, header }, ctx) => {
    const { producerId } = producer
    const before = getTransaction(local, producerId)
    if (producer.producerEpoch === before.producerEpoch) {
      if (before.status === 'prepared') {
        refuse(local, header, 'concurrentTransactions', ctx)
        return
      }
      decideOutcome(local, producerId, { commits, isSameProducer: true }, ctx)
    }
    const {
      producerEpoch,
      isSameProducer,
      commits: isCommitted,
    } = getTransaction(local, producerId)
    if (isSameProducer && producerEpoch === producer.producerEpoch + 1)
      replyWhenCommitted(
        local,
        { type: 'txnEnded', producer: { producerId, producerEpoch }, isCommitted, header },
        ctx,
      )
    else refuse(local, header, 'producerFenced', ctx)
  }),
} satisfies Handlers

/**
 * Every transaction ends with an epoch bump, so that late requests cannot leak into the next one
 * (KIP-890).
 */
function decideOutcome(
  local: LeaderPartition,
  id: string,
  outcome: Pick<Transaction, 'commits' | 'isSameProducer'>,
  ctx: Ctx,
): void {
  const { producerEpoch, partitions } = getTransaction(local, id)
  updateTransaction(
    local,
    id,
    {
      ...outcome,
      producerEpoch: producerEpoch + 1,
      status: partitions.length > 0 ? 'prepared' : 'complete',
    },
    ctx,
  )
  sendMarkers(local, id, ctx)
}

/**
 * Sends the decided outcome to every partition that has not yet acknowledged it (`unmarked`), and
 * schedules a retry.
 */
function sendMarkers(local: LeaderPartition, producerId: string, ctx: Ctx): void {
  const { status, producerEpoch, commits } = getTransaction(local, producerId)
  if (status !== 'prepared') return
  for (const partition of getCoordinator(local).unmarked[producerId]!) {
    const node = local.broker.image.partitions[partition]?.leader
    if (node)
      replyWhenCommitted(
        local,
        { type: 'writeTxnMarker', partition, producer: { producerId, producerEpoch }, commits },
        ctx,
        // An address with no request id: the marker is a new message, not a reply.
        { node, call: 0 },
      )
  }
  ctx.after(ctx.options.heartbeatInterval, 'transaction', `${local.partition} ${producerId}`)
}

export const markerHandlers = {
  /**
   * Runs on the leader of a participating partition. A duplicate marker must not end the producer's
   * next transaction.
   */
  writeTxnMarker(broker, { partition, producer, commits }, ctx) {
    const local = getLocalPartition(broker, partition)
    if (!isLeader(local) || isUnderMinIsr(local)) return
    if (producer.producerEpoch > (local.log.producers.byId[producer.producerId]?.epoch ?? -1)) {
      const [marker] = appendBatch(
        local,
        [{ key: null, value: null, timestamp: ctx.now }],
        createCoordinatorBatchHeader(producer),
        commits ? 'commit' : 'abort',
        ctx,
      )
      if (local.role.coordinator !== null) applyCoordinatorEntry(local.role.coordinator, marker!)
    }
    replyWhenCommitted(local, { type: 'txnMarkerWritten', partition, producer }, ctx)
  },
  txnMarkerWritten(broker, { partition, producer }, ctx) {
    const { producerId } = producer
    const local = getLocalPartition(broker, getTransactionPartition(producerId))
    if (!isLeader(local)) return
    const { status, producerEpoch } = getTransaction(local, producerId)
    if (status !== 'prepared' || producerEpoch !== producer.producerEpoch) return
    const { unmarked } = getCoordinator(local)
    unmarked[producerId] = without(unmarked[producerId]!, partition)
    if (unmarked[producerId].length === 0)
      updateTransaction(local, producerId, { status: 'complete', partitions: [] }, ctx)
  },
} satisfies Handlers

function startTimeout(local: LeaderPartition, id: string, ctx: Ctx): void {
  ctx.after(ctx.options.transactionTimeout, 'transaction', `${local.partition} ${id}`)
}

/** Aborts a transaction that has been open too long, or resends its unacknowledged markers. */
export function handleTransactionTimeout(local: LeaderPartition, ctx: Ctx, id: string): void {
  if (getTransaction(local, id).status === 'ongoing') {
    ctx.note('a transaction times out')
    decideOutcome(local, id, { commits: false, isSameProducer: true }, ctx)
  } else sendMarkers(local, id, ctx)
}

export function resumeTransactions(local: LeaderPartition, ctx: Ctx): void {
  for (const [id, { status }] of Object.entries(getCoordinator(local).transactions))
    if (status === 'ongoing') startTimeout(local, id, ctx)
    else sendMarkers(local, id, ctx)
}
