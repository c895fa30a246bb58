import { setField } from '../../../../simulator/data/kind.ts'
import { type Micros, seconds } from '../../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import { getParentAddress } from '../../../../simulator/node/parts/part-context.ts'
import * as is from '../../../../simulator/options/checks.ts'
import { withoutUndefined } from '../../../../simulator/options/defaults.ts'
import { invalid } from '../../../../simulator/options/messages.ts'
import { assignorBugs, type KafkaBug, selectKafkaRules } from '../bugs.ts'
import { checkName } from '../partitions.ts'
import type { ConsumedRecord, GroupProtocol } from '../requests.ts'
import type { Ctx, KafkaClientOptions } from './calls.ts'
import { commonClientShape, defineClient, listTopicPartitions } from './client.ts'
import {
  checkGroupProtocol,
  createMemberState,
  handleGroupResponse,
  joinAsNewMember,
  leaveGroup,
  type Member,
  type MemberSettings,
  sendHeartbeat,
} from './member.ts'
import {
  assignPartitions,
  getOffsetToCommit,
  handleReadResponse,
  type KafkaReadingOptions,
  poll,
  toHistoryPoll,
} from './reader.ts'

/** Options of `kafkaConsumer`. */
export interface KafkaConsumerOptions extends KafkaClientOptions, KafkaReadingOptions {
  readonly topics: readonly string[]
  /**
   * The rebalance protocol, which must be the same for all members of a group.
   * @defaultValue `'eager'`
   */
  readonly protocol?: GroupProtocol
  /**
   * Time to process the records of one fetch, in µs.
   * @defaultValue 0
   */
  readonly processing?: Micros
  /**
   * Time in µs at which the consumer commits its offsets and leaves.
   * @defaultValue never
   */
  readonly stopAt?: Micros
  /**
   * An application node that gets all `records` at least once. It must reply `recordsProcessed`:
   * until then the records are resent every second, their offset is not committed, and their
   * partition delivers no more. A consumer that is a part (embedded in another node) needs no
   * `deliverTo`, because it gives its records to that parent node.
   */
  readonly deliverTo?: NodeId
  /**
   * For a part: commit the offset of `records`, and fetch more from their partition, only after the
   * parent has sent `recordsProcessed`.
   * @defaultValue false
   */
  readonly manualAck?: boolean
  /**
   * A metric name prefix. If set, records `<measure> end to end`: the age of records on arrival.
   */
  readonly measure?: string
  /** A planted bug of the cooperative assignor, by its name in `kafkaBugs`. */
  readonly bug?: KafkaBug
}

/** State of a Kafka consumer. */
export interface KafkaConsumer extends Member {
  readonly topics: readonly string[]
  readonly readsCommitted: boolean
  /** Number of records consumed since the last start. */
  consumed: number
  /**
   * The latest value of each key, by partition. `null` unless the consumer has no group and reads
   * from the start.
   */
  readonly table: Record<string, Record<string, unknown>> | null
}

type Settings = KafkaConsumerOptions & MemberSettings

function resolveConsumerOptions(options: KafkaConsumerOptions): Settings {
  const { bug, ...parsed } = withoutUndefined(
    is.options<typeof options>(
      {
        topics: is.list(checkName, { min: 1, distinct: true }),
        group: checkName,
        protocol: checkGroupProtocol,
        isolation: is.oneOf(['read_uncommitted', 'read_committed']),
        offsetReset: is.oneOf(['earliest', 'latest']),
        maxPollRecords: is.integer(),
        fetchFrom: is.string(),
        processing: is.time({ min: 0 }),
        stopAt: is.time({ min: 0 }),
        deliverTo: is.string(),
        manualAck: is.boolean(),
        measure: is.string(),
        bug: is.oneOf(assignorBugs),
        ...commonClientShape,
      },
      ['topics'],
    )(options, 'kafkaConsumer()'),
  )
  if (parsed.protocol !== undefined && parsed.group === undefined)
    throw invalid(
      `Expected kafkaConsumer({ protocol: '${parsed.protocol}' }) to have a group, such as group: 'billing', got none.`,
    )
  const { deliverTo } = parsed
  if (deliverTo !== undefined && parsed.manualAck === false)
    throw invalid(
      `Expected kafkaConsumer({ deliverTo: '${deliverTo}' }) not to have manualAck: false, because it always waits for recordsProcessed.`,
    )
  const delivery = deliverTo === undefined ? {} : { manualAck: true }
  return { protocol: 'eager', ...parsed, ...delivery, rules: selectKafkaRules(bug) }
}

/** How long forwarded records wait for `recordsProcessed` before they are sent again. */
const resendInterval = seconds(1)

/**
 * A Kafka consumer, standalone or in a group. When embedded in another node as a part, it passes
 * `records` to the parent's `answered` handler before it commits their offset, so each record is
 * delivered at least once.
 */
export const kafkaConsumer = defineClient<KafkaConsumer, KafkaConsumerOptions, Settings>(
  'kafka-consumer',
  {
    settings: resolveConsumerOptions,
    initial: ({ topics, group, offsetReset, isolation }) => ({
      ...createMemberState(),
      topics,
      readsCommitted: isolation === 'read_committed',
      consumed: 0,
      table: group === undefined && offsetReset !== 'latest' ? {} : null,
    }),
    ready(state, ctx) {
      const { topics, group, stopAt, fetchFrom, deliverTo, manualAck } = ctx.options
      // `clientId` distinguishes consumers that are embedded in the same node.
      if (getParentAddress(ctx) !== null) state.clientId = state.correlation
      else if (manualAck && deliverTo === undefined)
        throw invalid(
          `Expected ${ctx.self}, a kafkaConsumer({ manualAck }), to be a part or to have deliverTo, so that someone can acknowledge its records.`,
        )
      if (fetchFrom !== undefined) is.oneOf(state.brokers)(fetchFrom, `fetchFrom of ${ctx.self}`)
      const partitions = listTopicPartitions(state, topics, ctx)
      // Reset the assignment in the operation history (Jepsen's format; `f` is the operation), so
      // that rereading after a crash is not reported as going backwards.
      ctx.complete(ctx.invoke({ f: 'assign', value: [] }))
      ctx.complete(
        ctx.invoke({ f: group === undefined ? 'assign' : 'subscribe', value: partitions }),
      )
      if (group === undefined) assignPartitions(state, partitions, ctx)
      else joinAsNewMember(state, ctx)
      if (stopAt !== undefined) ctx.after(Math.max(0, stopAt - ctx.now), 'stop')
    },
    /** Handles the response to a request. Its `slot` names the request's purpose. */
    answered(state, pending, response, ctx) {
      if (pending.slot === 'read')
        consume(state, pending.partition, handleReadResponse(state, pending, response, ctx), ctx)
      else handleGroupResponse(state, pending, response, ctx)
    },
    on: {
      recordsProcessed(state, { partition, offset }, ctx) {
        const pending = state.unacknowledged?.[partition]
        // A duplicate, or the partition has been revoked and its next owner reads the records again.
        if (pending === undefined || pending.records.at(-1)!.offset !== offset) return
        delete state.unacknowledged![partition]
        ctx.cancel('resend', partition)
        if (state.membership !== null) state.uncommitted[partition] = pending.reached
        pollAfterProcessing(state, partition, ctx)
      },
    },
    timeout: {
      resend({ unacknowledged }, ctx, partition) {
        const pending = unacknowledged?.[partition]
        if (pending !== undefined) deliver(partition, pending.records, ctx)
      },
      heartbeat: sendHeartbeat,
      poll: (state, ctx, partition) => poll(state, partition, ctx),
      stop: leaveGroup,
    },
  },
)

function consume(
  state: KafkaConsumer,
  partition: string,
  records: readonly ConsumedRecord[],
  ctx: Ctx<Settings>,
): void {
  if (records.length === 0) return
  const { topics, manualAck, measure } = ctx.options
  // The history gives a node a new process name when its operations overlap, as those of a parent
  // and its parts may. Record the subscription again, so that the checker knows that this process
  // is in a group and may skip records that other members read.
  if (state.clientId !== undefined && state.membership !== null)
    ctx.complete(ctx.invoke({ f: 'subscribe', value: listTopicPartitions(state, topics, ctx) }))
  ctx.complete(ctx.invoke({ f: 'poll', value: [['poll']] }), [toHistoryPoll(partition, records)])
  state.consumed += records.length
  const offsetToCommit = getOffsetToCommit(state, partition)
  if (manualAck)
    state.unacknowledged = {
      ...state.unacknowledged,
      [partition]: { records, reached: offsetToCommit },
    }
  else if (state.membership !== null) state.uncommitted[partition] = offsetToCommit
  for (const { key, value, timestamp } of records) {
    if (measure !== undefined) ctx.measure(`${measure} end to end`, ctx.now - timestamp, 'µs')
    if (key === null || state.table === null) continue
    const table = (state.table[partition] ??= {})
    if (value === null) delete table[key]
    else setField(table, key, value)
  }
  deliver(partition, records, ctx)
  if (!manualAck) pollAfterProcessing(state, partition, ctx)
}

/** Hands records to the application: the `deliverTo` node, or else the parent. */
function deliver(partition: string, records: readonly ConsumedRecord[], ctx: Ctx<Settings>): void {
  const { deliverTo } = ctx.options
  const message = { type: 'records', partition, records } as const
  const parent = getParentAddress(ctx)
  if (deliverTo !== undefined) {
    ctx.send(deliverTo, message)
    ctx.after(resendInterval, 'resend', partition)
  } else if (parent !== null) ctx.replyTo(parent, message)
}

function pollAfterProcessing(state: KafkaConsumer, partition: string, ctx: Ctx<Settings>): void {
  const { processing = 0 } = ctx.options
  if (processing === 0) poll(state, partition, ctx)
  else ctx.after(processing, 'poll', partition)
}
