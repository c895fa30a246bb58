import { readUptime } from '../../../../protocols/problems/uptime.ts'
import {
  createThinkTimeSampler,
  type PaceOptions,
  paceShape,
} from '../../../../protocols/problems/workloads/pace.ts'
import { sortBy } from '../../../../simulator/data/collections.ts'
import { type Micros, ms } from '../../../../simulator/kernel/time.ts'
import type { Caller } from '../../../../simulator/node/context.ts'
import * as is from '../../../../simulator/options/checks.ts'
import { withoutUndefined } from '../../../../simulator/options/defaults.ts'
import { invalid } from '../../../../simulator/options/messages.ts'
import { maxCachedBatches } from '../log/producers.ts'
import { checkName } from '../partitions.ts'
import type { Acks, Response } from '../requests.ts'
import {
  anyBroker,
  type Ctx,
  createClientState,
  type KafkaClientOptions,
  sendRequest,
} from './calls.ts'
import { commonClientShape, defineClient } from './client.ts'
import {
  choosePartition,
  defaultSenderSettings,
  drain,
  getQueue,
  handleProduceResponse,
  type QueuedRecord,
  type Sender,
  type SenderSettings,
} from './sender.ts'

/** A record and its send time in µs. */
export interface PlannedRecord {
  readonly at: Micros
  readonly key?: string
  readonly value: unknown
}

/**
 * Options of `kafkaProducer`. The producer is open-loop: it sends on schedule regardless of
 * responses.
 */
export interface KafkaProducerOptions extends KafkaClientOptions, PaceOptions {
  readonly topic: string
  /**
   * The number of records to generate with unique values, or the records themselves.
   * @defaultValue 20
   */
  readonly records?: number | readonly PlannedRecord[]
  /**
   * Number of distinct random keys. By default records have no key and are partitioned round-robin.
   */
  readonly keys?: number
  /**
   * Required acknowledgements.
   * @defaultValue `'all'`
   */
  readonly acks?: Acks
  /**
   * `enable.idempotence`.
   * @defaultValue true if `acks` and `maxInFlight` allow it
   */
  readonly idempotence?: boolean
  /**
   * Maximum retries of a batch.
   * @defaultValue unlimited
   */
  readonly retries?: number
  /**
   * Maximum batches in flight per partition.
   * @defaultValue 5
   */
  readonly maxInFlight?: number
  /**
   * Maximum records per batch.
   * @defaultValue 100
   */
  readonly batchSize?: number
  /**
   * `linger.ms`: how long a record waits for a batch to fill, in µs.
   * @defaultValue 0
   */
  readonly linger?: Micros
  /**
   * A metric name prefix. If set, records `<measure> latency` and, while sending, `<measure>
   * throughput` in records per second.
   */
  readonly measure?: string
}

type Settings = Omit<KafkaProducerOptions, keyof SenderSettings> & SenderSettings

/**
 * Identifies a queued record: its id in the checked operation history, and the node that awaits the
 * result.
 */
interface SendContext {
  /** How far the record's timestamp is ahead of the uptime, by which latency is measured. */
  readonly clockOffset?: Micros
  readonly operation: number
  readonly caller: Caller | null
}

/** State of a Kafka producer. */
export interface KafkaProducer extends Sender<SendContext> {
  /** How many records of the `records` option have been queued for sending. */
  begun: number
  /** Whether all of them have been queued. */
  isThrough: boolean
  /** Number of records that are neither acknowledged nor failed. */
  unsettled: number
  acknowledged: number
  /** The value of `acknowledged` at the last throughput sample. */
  measured: number
  /** `send` requests that arrived before the producer was ready; `null` once it is. */
  early: { readonly key: string | null; readonly value: unknown; readonly caller: Caller }[] | null
}

/** Maximum queued records per partition; further sends fail. */
const bufferSize = 10_000

const measureInterval = ms(250)

function resolveProducerOptions(options: KafkaProducerOptions): Settings {
  const where = 'kafkaProducer()'
  const settings = {
    ...defaultSenderSettings,
    ...withoutUndefined(
      is.options<typeof options>(
        {
          topic: checkName,
          records: is.either(Array.isArray, is.anything, is.size({ min: 0 })),
          keys: is.integer(),
          acks: is.oneOf([0, 1, 'all']),
          idempotence: is.boolean(),
          retries: is.integer({ min: 0 }),
          maxInFlight: is.integer(),
          batchSize: is.integer(),
          linger: is.time({ min: 0 }),
          measure: is.string(),
          ...paceShape,
          ...commonClientShape,
        },
        ['topic'],
      )(options, where),
    ),
  }
  // Called only to validate the pacing options.
  createThinkTimeSampler(settings)
  const { records, acks, maxInFlight } = settings
  if (typeof records === 'object')
    for (const record of records)
      is.options<typeof record>({ at: is.time({ min: 0 }), key: is.string(), value: is.anything }, [
        'at',
        'value',
      ])(record, `a record of ${where}`)
  const supportsIdempotence = acks === 'all' && maxInFlight <= maxCachedBatches
  if (settings.idempotence && !supportsIdempotence)
    throw invalid(
      `Expected ${where} with idempotence to have acks: 'all' and a maxInFlight of at most ${maxCachedBatches}, got ${acks} and ${maxInFlight}.`,
    )
  return { idempotence: supportsIdempotence, ...settings }
}

/**
 * A Kafka producer. It sends the records of its `records` option and any that other nodes pass to
 * it in `send` messages. When embedded in another node as a part, it sends only what that parent
 * passes to it, and replies to each `send`.
 */
export const kafkaProducer = defineClient<
  KafkaProducer,
  KafkaProducerOptions,
  Settings,
  PlannedRecord
>('kafka-producer', {
  settings: resolveProducerOptions,
  initial: () => ({
    ...createClientState(),
    producer: null,
    queues: {},
    // Counter for round-robin partitioning.
    turn: 0,
    begun: 0,
    isThrough: false,
    unsettled: 0,
    acknowledged: 0,
    measured: 0,
    early: [],
  }),
  persistent: ['begun'],
  // Generates the workload before the run; handlers read it as `ctx.operations`.
  operations({ records = 20, keys, startAt = 0, ...pace }, random, { self }): PlannedRecord[] {
    if (typeof records === 'object') return sortBy(records, ({ at }) => at)
    const pause = createThinkTimeSampler(pace)
    let at = startAt
    return Array.from({ length: records }, (_, index) => ({
      at: (at += pause(random)),
      ...(keys && { key: `k${random.int(1, keys)}` }),
      value: `${self}.${index + 1}`,
    }))
  },
  ready: (state, ctx) =>
    ctx.options.idempotence
      ? sendRequest(state, anyBroker, 'id', { type: 'initProducerId' }, ctx)
      : startSending(state, ctx),
  answered(state, pending, response, ctx) {
    if (response.type === 'producerId') {
      state.producer = response.producer
      startSending(state, ctx)
      return
    }
    const batch = handleProduceResponse(state, pending, response, ctx)
    if (batch !== null)
      reportResults(state, pending.partition, batch.parcels, response, batch.isInDoubt, ctx)
  },
  on: {
    send(state, { key = null, value }, ctx) {
      if (state.early === null) send(state, key, value, ctx.caller, ctx)
      else state.early.push({ key, value, caller: ctx.caller })
    },
  },
  timeout: {
    next(state, ctx) {
      const { key = null, value } = ctx.operations[state.begun++] as PlannedRecord
      send(state, key, value, null, ctx)
      scheduleNextRecord(state, ctx)
    },
    linger: (state, ctx, partition) => drain(state, partition, ctx),
    measure(state, ctx) {
      if (state.isThrough && ctx.operations.length > 0) return
      ctx.measure(
        `${ctx.options.measure} throughput`,
        ((state.acknowledged - state.measured) * 1_000_000) / measureInterval,
      )
      state.measured = state.acknowledged
      ctx.after(measureInterval, 'measure')
    },
  },
})

function startSending(state: KafkaProducer, ctx: Ctx<Settings>): void {
  for (const { key, value, caller } of state.early!) send(state, key, value, caller, ctx)
  state.early = null
  if (ctx.options.measure !== undefined) ctx.after(measureInterval, 'measure')
  scheduleNextRecord(state, ctx)
}

function scheduleNextRecord(state: KafkaProducer, ctx: Ctx<Settings>): void {
  const next = ctx.operations[state.begun] as PlannedRecord | undefined
  if (next === undefined) state.isThrough = true
  else ctx.after(Math.max(0, next.at - ctx.now), 'next')
}

function send(
  state: KafkaProducer,
  key: string | null,
  value: unknown,
  caller: Caller | null,
  ctx: Ctx<Settings>,
): void {
  const { topic, linger = 0, batchSize, measure } = ctx.options
  const partition = choosePartition(state, topic, key, ctx)
  const { waiting } = getQueue(state, partition)
  // Records the send in the operation history, in Jepsen's format (`f` is the operation).
  const operation = ctx.invoke({ f: 'send', value: [['send', partition, value]] })
  const clockOffset = measure === undefined ? 0 : ctx.now - readUptime(ctx)
  const queued = {
    record: { key, value, timestamp: ctx.now },
    tag: { operation, caller, ...(clockOffset !== 0 && { clockOffset }) },
  }
  state.unsettled++
  if (waiting.length >= bufferSize)
    reportResults(
      state,
      partition,
      [queued],
      { type: 'refused', error: 'bufferExhausted' },
      false,
      ctx,
    )
  else if (waiting.push(queued) >= batchSize || linger === 0) drain(state, partition, ctx)
  else if (waiting.length === 1) ctx.after(linger, 'linger', partition)
}

/**
 * Reports results to the history and to callers. With acks 0 a record counts as sent at once, and
 * its operation stays open in the history.
 */
function reportResults(
  state: KafkaProducer,
  partition: string,
  records: readonly QueuedRecord<SendContext>[],
  response: Response,
  isInDoubt: boolean,
  ctx: Ctx<Settings>,
): void {
  const { measure } = ctx.options
  state.unsettled -= records.length
  for (const [index, { record, tag }] of records.entries()) {
    if (response.type === 'refused') {
      if (!isInDoubt) ctx.fail(tag.operation, response.error)
      if (tag.caller !== null)
        ctx.replyTo(tag.caller, { type: 'notSent', error: response.error, isInDoubt })
      continue
    }
    const offset = response.type === 'produced' ? response.baseOffset + index : null
    state.acknowledged++
    if (offset !== null) ctx.complete(tag.operation, [['send', partition, [offset, record.value]]])
    if (tag.caller !== null) ctx.replyTo(tag.caller, { type: 'sent', partition, offset })
    if (measure !== undefined)
      ctx.measure(
        `${measure} latency`,
        readUptime(ctx) + (tag.clockOffset ?? 0) - record.timestamp,
        'µs',
      )
  }
}
