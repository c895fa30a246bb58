import { appendBatch, onceCommitted } from '../broker/leading.ts'
import { type Ctx, hosted, isLed, isUnderMinIsr, type KafkaBroker, type Led } from '../broker/state.ts'
import type { Messages } from '../messages.ts'
import { transactionPartition } from '../partitions.ts'
import { apply, type Transaction } from './state.ts'
import { coordinatorOf, refuse, stampFor, write } from './writing.ts'

const unborn: Transaction = {
  producerEpoch: -1,
  status: 'complete',
  commits: false,
  partitions: [],
  isSameProducer: false,
}

const transactionOf = (at: Led, id: string): Transaction => coordinatorOf(at).transactions[id] ?? unborn

function update(at: Led, id: string, change: Partial<Transaction>, ctx: Ctx): void {
  write(at, [[`transaction ${id}`, { ...transactionOf(at, id), ...change }]], ctx)
}

export function initTransactions(
  at: Led,
  { producerId, header }: Messages['initTransactions'],
  ctx: Ctx,
): void {
  const known = transactionOf(at, producerId)
  if (known.status === 'prepared') {
    refuse(at, header, 'concurrentTransactions', ctx)
    return
  }
  if (known === unborn || ctx.options.rules.fencesProducers)
    decide(at, producerId, { commits: false, isSameProducer: false }, ctx)
  const { producerEpoch } = transactionOf(at, producerId)
  onceCommitted(at, { type: 'producerId', producer: { producerId, producerEpoch }, header }, ctx)
}

export function addPartitionsToTxn(
  at: Led,
  { producer, partitions, header }: Messages['addPartitionsToTxn'],
  ctx: Ctx,
): void {
  const known = transactionOf(at, producer.producerId)
  if (producer.producerEpoch !== known.producerEpoch) refuse(at, header, 'invalidProducerEpoch', ctx)
  else if (known.status === 'prepared') refuse(at, header, 'concurrentTransactions', ctx)
  else {
    if (known.status === 'complete') startTimeout(at, producer.producerId, ctx)
    update(
      at,
      producer.producerId,
      {
        status: 'ongoing',
        partitions: [...new Set([...known.partitions, ...partitions])],
        isSameProducer: false,
      },
      ctx,
    )
    onceCommitted(at, { type: 'done', header }, ctx)
  }
}

export function endTxn(at: Led, { producer, commits, header }: Messages['endTxn'], ctx: Ctx): void {
  const { producerId } = producer
  const before = transactionOf(at, producerId)
  if (producer.producerEpoch === before.producerEpoch) {
    if (before.status === 'prepared') {
      refuse(at, header, 'concurrentTransactions', ctx)
      return
    }
    decide(at, producerId, { commits, isSameProducer: true }, ctx)
  }
  const { producerEpoch, isSameProducer, commits: isCommitted } = transactionOf(at, producerId)
  if (isSameProducer && producerEpoch === producer.producerEpoch + 1)
    onceCommitted(at, { type: 'txnEnded', producer: { producerId, producerEpoch }, isCommitted, header }, ctx)
  else refuse(at, header, 'producerFenced', ctx)
}

/** Every end takes a new epoch, so that nothing late of one transaction gets into the next (KIP-890). */
function decide(
  at: Led,
  id: string,
  outcome: Pick<Transaction, 'commits' | 'isSameProducer'>,
  ctx: Ctx,
): void {
  const { producerEpoch, partitions } = transactionOf(at, id)
  update(
    at,
    id,
    { ...outcome, producerEpoch: producerEpoch + 1, status: partitions.length > 0 ? 'prepared' : 'complete' },
    ctx,
  )
  sendMarkers(at, id, ctx)
}

function sendMarkers(at: Led, producerId: string, ctx: Ctx): void {
  const { status, producerEpoch, commits } = transactionOf(at, producerId)
  if (status !== 'prepared') return
  for (const partition of coordinatorOf(at).unmarked[producerId]!) {
    const node = at.broker.image.partitions[partition]?.leader
    if (node)
      onceCommitted(
        at,
        { type: 'writeTxnMarker', partition, producer: { producerId, producerEpoch }, commits },
        ctx,
        { node, call: 0 },
      )
  }
  ctx.after(ctx.options.heartbeatInterval, 'transaction', `${at.partition} ${producerId}`)
}

/** At the leader of a partition that took part. A marker that comes again must not end the producer's next transaction. */
export function writeTxnMarker(
  broker: KafkaBroker,
  { partition, producer, commits }: Messages['writeTxnMarker'],
  ctx: Ctx,
): void {
  const at = hosted(broker, partition)
  if (!isLed(at) || isUnderMinIsr(at)) return
  if (producer.producerEpoch > (at.log.producers.byId[producer.producerId]?.epoch ?? -1)) {
    const [marker] = appendBatch(
      at,
      [{ key: null, value: null, timestamp: ctx.now }],
      stampFor(producer),
      commits ? 'commit' : 'abort',
      ctx,
    )
    if (at.role.coordinator !== null) apply(at.role.coordinator, marker!)
  }
  onceCommitted(at, { type: 'txnMarkerWritten', partition, producer }, ctx)
}

export function txnMarkerWritten(
  broker: KafkaBroker,
  { partition, producer }: Messages['txnMarkerWritten'],
  ctx: Ctx,
): void {
  const { producerId } = producer
  const at = hosted(broker, transactionPartition(producerId))
  if (!isLed(at)) return
  const { status, producerEpoch } = transactionOf(at, producerId)
  if (status !== 'prepared' || producerEpoch !== producer.producerEpoch) return
  const { unmarked } = coordinatorOf(at)
  unmarked[producerId] = unmarked[producerId]!.filter((other) => other !== partition)
  if (unmarked[producerId].length === 0) update(at, producerId, { status: 'complete', partitions: [] }, ctx)
}

function startTimeout(at: Led, id: string, ctx: Ctx): void {
  ctx.after(ctx.options.transactionTimeout, 'transaction', `${at.partition} ${id}`)
}

/** A transaction has been open for too long, or its markers have been out. */
export function pressTransaction(at: Led, ctx: Ctx, id: string): void {
  if (transactionOf(at, id).status === 'ongoing') {
    ctx.note('a transaction times out')
    decide(at, id, { commits: false, isSameProducer: true }, ctx)
  } else sendMarkers(at, id, ctx)
}

export function resumeTransactions(at: Led, ctx: Ctx): void {
  for (const [id, { status }] of Object.entries(coordinatorOf(at).transactions))
    if (status === 'ongoing') startTimeout(at, id, ctx)
    else sendMarkers(at, id, ctx)
}
