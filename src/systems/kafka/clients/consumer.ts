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
import { defineClient, ofEveryClient, partitionsOfAll } from './client.ts'
import {
  aProtocol,
  enter,
  groupAnswered,
  heartbeat,
  leave,
  type Member,
  type MemberSettings,
  newMember,
} from './member.ts'
import { type KafkaReadingOptions, offsetReached, poll, pollOf, readAnswered, take } from './reader.ts'

/** What a consumer reads, and with whom. */
export interface KafkaConsumerOptions extends KafkaClientOptions, KafkaReadingOptions {
  readonly topics: readonly string[]
  /** The same for all of a group; `eager` unless told. */
  readonly protocol?: GroupProtocol
  /** For how long it works on the records of a fetch, µs; no time unless told. */
  readonly processing?: Micros
  /** When it commits its offsets and leaves, µs; never unless told. */
  readonly stopAt?: Micros
  /** A node of your own that is sent all `records`. */
  readonly forwardTo?: NodeId
  /** Measures `<measure> end to end`: how old records are as it gets them. */
  readonly measure?: string
  /** A planted bug of the cooperative assignor, by its name in `kafkaBugs`. */
  readonly bug?: KafkaBug
}

/** A consumer. */
export interface KafkaConsumer extends Member {
  readonly topics: readonly string[]
  readonly readsCommitted: boolean
  /** How many records it has got since it started. */
  consumed: number
  /** By partition, the latest value of each key. Only one that is in no group and reads from the start keeps it. */
  readonly table: Record<string, Record<string, unknown>> | null
}

type Settings = KafkaConsumerOptions & MemberSettings

function resolveConsumerOptions(options: KafkaConsumerOptions): Settings {
  const { bug, ...given } = withoutUndefined(
    is.options<typeof options>(
      {
        topics: is.list(checkName, { min: 1, distinct: true }),
        group: checkName,
        protocol: aProtocol,
        isolation: is.oneOf(['read_uncommitted', 'read_committed']),
        offsetReset: is.oneOf(['earliest', 'latest']),
        maxPollRecords: is.integer(),
        fetchFrom: is.string(),
        processing: is.time(undefined, 0),
        stopAt: is.time(undefined, 0),
        forwardTo: is.string(),
        measure: is.string(),
        bug: is.oneOf(assignorBugs),
        ...ofEveryClient,
      },
      ['topics'],
    )(options, 'kafkaConsumer()'),
  )
  if (given.protocol !== undefined && given.group === undefined)
    throw invalid(
      `Expected kafkaConsumer({ protocol: '${given.protocol}' }) to have a group, such as group: 'billing', got none.`,
    )
  return { protocol: 'eager', ...given, rules: selectKafkaRules(bug) }
}

/** A consumer, alone or in a group. */
export const kafkaConsumer: NodeFactory<KafkaConsumer, KafkaConsumerOptions> = defineClient<
  KafkaConsumer,
  KafkaConsumerOptions,
  Settings
>('kafka-consumer', {
  settings: resolveConsumerOptions,
  initial: ({ topics, group, offsetReset, isolation }) => ({
    ...newMember(),
    topics,
    readsCommitted: isolation === 'read_committed',
    consumed: 0,
    table: group === undefined && offsetReset !== 'latest' ? {} : null,
  }),
  ready(state, ctx) {
    const { topics, group, stopAt, fetchFrom } = ctx.options
    if (fetchFrom !== undefined) is.oneOf(state.brokers)(fetchFrom, `fetchFrom of ${ctx.self}`)
    const partitions = partitionsOfAll(state, topics, ctx)
    // After a crash it begins anew, which is no step back.
    ctx.complete(ctx.invoke({ f: 'assign', value: [] }))
    ctx.complete(ctx.invoke({ f: group === undefined ? 'assign' : 'subscribe', value: partitions }))
    if (group === undefined) take(state, partitions, ctx)
    else enter(state, ctx)
    if (stopAt !== undefined) ctx.after(Math.max(0, stopAt - ctx.now), 'stop')
  },
  answered(state, made, response, ctx) {
    if (made.slot === 'read') consume(state, made.partition, readAnswered(state, made, response, ctx), ctx)
    else groupAnswered(state, made, response, ctx)
  },
  timeout: {
    heartbeat,
    poll: (state, ctx, partition) => poll(state, partition, ctx),
    stop: leave,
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
  ctx.complete(ctx.invoke({ f: 'poll', value: [['poll']] }), [pollOf(partition, records)])
  state.consumed += records.length
  if (state.membership !== null) state.uncommitted[partition] = offsetReached(state, partition)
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
