import { setField } from '../../../data/kind.ts'
import type { Micros } from '../../../kernel/time.ts'
import type { NodeId } from '../../../node/context.ts'
import type { NodeFactory } from '../../../node/definition.ts'
import * as is from '../../../options/checks.ts'
import { withoutUndefined } from '../../../options/defaults.ts'
import { invalid } from '../../../options/messages.ts'
import { assignorBugs, type KafkaBug, selectKafkaRules } from '../bugs.ts'
import { checkName } from '../names.ts'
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
  /** An application node to which all `records` are forwarded. */
  readonly forwardTo?: NodeId
  /** Records the metric `<measure> end to end`: the age of records on arrival. */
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
        processing: is.time(undefined, 0),
        stopAt: is.time(undefined, 0),
        forwardTo: is.string(),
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
  return { protocol: 'eager', ...parsed, rules: selectKafkaRules(bug) }
}

/** A Kafka consumer, standalone or in a group. */
export const kafkaConsumer: NodeFactory<KafkaConsumer, KafkaConsumerOptions> = defineClient<
  KafkaConsumer,
  KafkaConsumerOptions,
  Settings
>('kafka-consumer', {
  settings: resolveConsumerOptions,
  initial: ({ topics, group, offsetReset, isolation }) => ({
    ...createMemberState(),
    topics,
    readsCommitted: isolation === 'read_committed',
    consumed: 0,
    table: group === undefined && offsetReset !== 'latest' ? {} : null,
  }),
  ready(state, ctx) {
    const { topics, group, stopAt, fetchFrom } = ctx.options
    if (fetchFrom !== undefined) is.oneOf(state.brokers)(fetchFrom, `fetchFrom of ${ctx.self}`)
    const partitions = listTopicPartitions(state, topics, ctx)
    // Reset the assignment in the history, so that rereading after a crash is not reported as going
    // backwards.
    ctx.complete(ctx.invoke({ f: 'assign', value: [] }))
    ctx.complete(ctx.invoke({ f: group === undefined ? 'assign' : 'subscribe', value: partitions }))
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
  timeout: {
    heartbeat: sendHeartbeat,
    poll: (state, ctx, partition) => poll(state, partition, ctx),
    stop: leaveGroup,
  },
})

function consume(
  state: KafkaConsumer,
  partition: string,
  records: readonly ConsumedRecord[],
  ctx: Ctx<Settings>,
): void {
  if (records.length === 0) return
  const { processing = 0, forwardTo, measure } = ctx.options
  ctx.complete(ctx.invoke({ f: 'poll', value: [['poll']] }), [toHistoryPoll(partition, records)])
  state.consumed += records.length
  if (state.membership !== null) state.uncommitted[partition] = getOffsetToCommit(state, partition)
  for (const { key, value, timestamp } of records) {
    if (measure !== undefined) ctx.measure(`${measure} end to end`, ctx.now - timestamp, 'µs')
    if (key === null || state.table === null) continue
    const table = (state.table[partition] ??= {})
    if (value === null) delete table[key]
    else setField(table, key, value)
  }
  if (forwardTo !== undefined) ctx.send(forwardTo, { type: 'records', partition, records })
  if (processing === 0) poll(state, partition, ctx)
  else ctx.after(processing, 'poll', partition)
}
