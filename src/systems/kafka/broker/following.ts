import { commonEnd, endOf, lastEpoch } from '../log/log.ts'
import { appendAll, partitionLog, setHighWatermark, truncateTo } from '../log/partition-log.ts'
import type { FetchId, Messages } from '../messages.ts'
import { wakeReaders } from './reading.ts'
import { type Ctx, type Follower, type Hosted, hosted, isFollowed, type KafkaBroker } from './state.ts'

type Followed = Hosted<Follower>

/** A new epoch has begun. */
export function follow(at: Followed, hasSameLeader: boolean, ctx: Ctx): void {
  const { truncation, truncatesUnderSameLeader } = ctx.options.rules
  if (at.replica.metadata.leader === null) return
  if (truncation === 'toWatermark') dropFrom(at, at.log.highWatermark, ctx)
  else if (truncation !== 'onFetch')
    at.role.isTruncating = at.log.endOffset > 0 && (truncatesUnderSameLeader || !hasSameLeader)
  askLeader(at, ctx)
}

export function askLeader({ broker, partition, log, replica, role }: Followed, ctx: Ctx): void {
  const { leader, leaderEpoch } = replica.metadata
  if (leader === null) return
  role.serial = ++broker.serial
  const id = { partition, leaderEpoch, brokerEpoch: broker.brokerEpoch!, serial: role.serial }
  ctx.send(
    leader,
    role.isTruncating
      ? { type: 'offsetForLeaderEpoch', id, epoch: lastEpoch(log) }
      : { type: 'replicaFetch', id, end: endOf(log) },
  )
  ctx.after(ctx.options.fetchWait + ctx.options.heartbeatInterval, 'fetch', partition)
}

function dropFrom({ log }: Followed, offset: number, ctx: Ctx): void {
  if (offset < log.endOffset) ctx.note('a follower truncates')
  truncateTo(log, offset)
}

function takeWatermark(at: Followed, highWatermark: number, ctx: Ctx): void {
  setHighWatermark(at.log, highWatermark)
  wakeReaders(at, ctx)
}

/** The partition, if this is the request whose answer it waits for. */
function awaiting(broker: KafkaBroker, { partition, brokerEpoch, serial }: FetchId): Followed | null {
  const at = hosted(broker, partition)
  return isFollowed(at) && at.role.serial === serial && broker.brokerEpoch === brokerEpoch ? at : null
}

/** A handler of the leader's answer, after which the follower asks again. */
function answer<Answer extends { readonly id: FetchId }>(
  take: (at: Followed, answer: Answer, ctx: Ctx) => void,
) {
  return (broker: KafkaBroker, message: Answer, ctx: Ctx): void => {
    const at = awaiting(broker, message.id)
    if (at === null) return
    take(at, message, ctx)
    askLeader(at, ctx)
  }
}

export const answersOfLeaders = {
  replicaFetched: answer<Messages['replicaFetched']>((at, { entries, highWatermark }, ctx) => {
    appendAll(at.log, entries, ctx.options.flushInterval === 0)
    takeWatermark(at, highWatermark, ctx)
  }),
  divergingEpoch: answer<Messages['divergingEpoch']>((at, { end, highWatermark }, ctx) => {
    if (!ctx.options.rules.truncatesBeforeWatermark) takeWatermark(at, highWatermark, ctx)
    dropFrom(at, commonEnd(at.log, end), ctx)
  }),
  epochEnd: answer<Messages['epochEnd']>((at, { end }, ctx) => {
    const { log, role } = at
    const goesOn = end !== null && ctx.options.rules.truncation === 'askUntilCommon'
    dropFrom(at, goesOn ? commonEnd(log, end) : (end?.offset ?? log.highWatermark), ctx)
    role.isTruncating = goesOn && log.endOffset > 0 && lastEpoch(log) !== end.epoch
  }),
  logStart: answer<Messages['logStart']>(({ log }, { start, epochs }, ctx) => {
    ctx.note('a follower is behind all that is retained')
    Object.assign(log, partitionLog(start, epochs))
  }),
  fetchRefused(broker: KafkaBroker, { id }: Messages['fetchRefused'], ctx: Ctx): void {
    if (awaiting(broker, id) !== null) ctx.after(ctx.options.backoff, 'fetch', id.partition)
  },
}
