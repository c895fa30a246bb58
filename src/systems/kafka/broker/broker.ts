import { defineNode } from '../../../node/define-node.ts'
import { ignore } from '../../../node/ignore.ts'
import { endInitialDelay, groupHeartbeat, joinGroup, syncGroup } from '../coordinators/classic-groups.ts'
import { consumerGroupHeartbeat } from '../coordinators/consumer-groups.ts'
import { commitOffsets, expireMember, fetchOffsets, leaveGroup } from '../coordinators/groups.ts'
import {
  addPartitionsToTxn,
  endTxn,
  initTransactions,
  pressTransaction,
  txnMarkerWritten,
  writeTxnMarker,
} from '../coordinators/transactions.ts'
import { compact, deleteBefore } from '../log/cleaner.ts'
import { flush, recover } from '../log/partition-log.ts'
import type { Message, Messages } from '../messages.ts'
import { emptyImage } from '../metadata.ts'
import { type Settings, topicWith } from '../options.ts'
import { isInternal } from '../partitions.ts'
import type { Header } from '../requests.ts'
import { answersOfLeaders, askLeader } from './following.ts'
import { adopt, sendProposal, shrinkIsr } from './isr.ts'
import { answerFollower, offsetForLeaderEpoch, produce, replicaFetch } from './leading.ts'
import { fetchMetadata, heartbeat, metadataFetched, notController, tryNextController } from './lifecycle.ts'
import { answerReader, fetch, listOffsets } from './reading.ts'
import {
  type Ctx,
  hosted,
  isFollowed,
  isLed,
  isUnderMinIsr,
  type KafkaBroker,
  type Led,
  timers,
} from './state.ts'

/** A handler of what clients ask of a partition's leader, which for an internal topic is a coordinator. */
function asLeader<Asked extends { readonly header: Header }>(
  handle: (at: Led, request: Asked, ctx: Ctx) => void,
) {
  return (state: KafkaBroker, request: Asked, ctx: Ctx): void => {
    const { header } = request
    const at = hosted(state, header.partition)
    if (!isLed(at) || at.replica.metadata.leaderEpoch !== header.leaderEpoch)
      ctx.reply({ type: 'refused', error: 'notLeader', header })
    else if (at.role.coordinator !== null && isUnderMinIsr(at))
      ctx.reply({ type: 'refused', error: 'notEnoughReplicas', header })
    else handle(at, request, ctx)
  }
}

/** A handler of a leader's timer, whose key is the partition and further names. */
function whileLeader(handle: (at: Led, ctx: Ctx, ...names: string[]) => void) {
  return (state: KafkaBroker, ctx: Ctx, key: string): void => {
    const [partition, ...names] = key.split(' ')
    const at = hosted(state, partition!)
    if (isLed(at)) handle(at, ctx, ...names)
  }
}

export const broker = defineNode<KafkaBroker, Message, Settings, (typeof timers)[number]>('kafka-broker', {
  initial: ({ controllers }) => ({
    logs: {},
    replicas: {},
    incarnation: 0,
    brokerEpoch: null,
    controller: controllers[0]!,
    image: emptyImage(),
    metadataOffset: 0,
    serial: 0,
    visits: 0,
    visited: '',
  }),
  persistent: ['logs'],
  logs: ['logs.*.entries', 'logs.*.producers.aborted'],
  boot(state, ctx) {
    for (const log of Object.values(state.logs)) {
      if (log.flushedOffset < log.endOffset) ctx.note('a broker has lost the tail of a log')
      recover(log)
    }
    state.incarnation = ctx.random.int(1, 1_000_000_000)
    heartbeat(state, ctx)
    fetchMetadata(state, ctx)
    checkLag(state, ctx)
    if (ctx.options.flushInterval > 0) ctx.after(ctx.options.flushInterval, 'flush')
    ctx.after(ctx.options.cleanerInterval, 'clean')
  },
  on: {
    metadataFetched,
    notController,
    partitionAltered(state, message, ctx) {
      const at = hosted(state, message.partition)
      if (isLed(at)) adopt(at, message.state, ctx)
    },
    replicaFetch,
    offsetForLeaderEpoch,
    ...answersOfLeaders,
    describeTopics(_state, { header }, ctx) {
      const { partitionCounts, fetchWait, groupHeartbeatInterval } = ctx.options
      ctx.reply({
        type: 'topics',
        partitionCounts,
        fetchWait,
        heartbeatInterval: groupHeartbeatInterval,
        header,
      })
    },
    findLeader,
    initProducerId(state, { header }, ctx) {
      if (state.brokerEpoch === null) ctx.reply({ type: 'refused', error: 'notLeader', header })
      else
        ctx.reply({
          type: 'producerId',
          producer: { producerId: `${state.brokerEpoch}:${++state.serial}`, producerEpoch: 0 },
          header,
        })
    },
    produce: asLeader(produce),
    fetch,
    listOffsets: asLeader(listOffsets),
    initTransactions: asLeader(initTransactions),
    addPartitionsToTxn: asLeader(addPartitionsToTxn),
    endTxn: asLeader(endTxn),
    writeTxnMarker,
    txnMarkerWritten,
    joinGroup: asLeader(joinGroup),
    syncGroup: asLeader(syncGroup),
    heartbeat: asLeader(groupHeartbeat),
    consumerGroupHeartbeat: asLeader(consumerGroupHeartbeat),
    leaveGroup: asLeader(leaveGroup),
    offsetCommit: asLeader(commitOffsets),
    txnOffsetCommit: asLeader(commitOffsets),
    offsetFetch: asLeader(fetchOffsets),
    disconnected: ignore,
  },
  timeout: {
    heartbeat,
    metadata: tryNextController,
    fetch(state, ctx, partition) {
      const at = hosted(state, partition)
      if (isFollowed(at)) askLeader(at, ctx)
    },
    fetchWait(state, ctx, key) {
      const space = key.indexOf(' ')
      const at = hosted(state, key.slice(0, space))
      const fetcher = key.slice(space + 1)
      if (at !== null) answerReader(at, fetcher, ctx)
      if (isLed(at)) answerFollower(at, fetcher, ctx)
    },
    alterPartition: whileLeader(sendProposal),
    lag: checkLag,
    flush(state, ctx) {
      for (const log of Object.values(state.logs)) flush(log)
      ctx.after(ctx.options.flushInterval, 'flush')
    },
    clean,
    transaction: whileLeader(pressTransaction),
    member: whileLeader(expireMember),
    rebalance: whileLeader(endInitialDelay),
  },
  steady: timers,
})

/** Of the 50 partitions of an internal topic, each is made when it is first asked for. */
function findLeader(
  { image, controller }: KafkaBroker,
  { partition }: Messages['findLeader'],
  ctx: Ctx,
): void {
  const state = image.partitions[partition]
  if (state !== undefined) ctx.reply({ type: 'leaderFound', partition, state })
  else if (isInternal(partition) && Object.keys(image.partitions).length > 0)
    ctx.send(controller, { type: 'createPartition', partition })
}

function checkLag(state: KafkaBroker, ctx: Ctx): void {
  for (const partition in state.replicas) {
    const at = hosted(state, partition)
    if (isLed(at)) shrinkIsr(at, ctx)
  }
  ctx.after(Math.ceil(ctx.options.replicaLagTime / 2), 'lag')
}

/** Each replica cleans its own log. */
function clean({ logs }: KafkaBroker, ctx: Ctx): void {
  const { now, options } = ctx
  for (const [partition, log] of Object.entries(logs)) {
    const { cleanupPolicy, retention, deleteRetention } = topicWith(options, partition)
    if (cleanupPolicy === 'delete') {
      if (deleteBefore(log, now - retention)) ctx.note('old records are deleted')
    } else if (compact(log, now, options.rules.deleteHorizon(now, deleteRetention)))
      ctx.note('a log is compacted')
  }
  ctx.after(options.cleanerInterval, 'clean')
}
