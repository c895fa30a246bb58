import { type Micros, ms } from '../../../kernel/time.ts'
import type { Caller } from '../../../node/context.ts'
import type { NodeFactory } from '../../../node/definition.ts'
import * as is from '../../../options/checks.ts'
import { withoutUndefined } from '../../../options/defaults.ts'
import { invalid } from '../../../options/messages.ts'
import { type PaceOptions, paceShape, pauseDrawer } from '../../../workloads/pace.ts'
import { batchesRemembered } from '../log/producers.ts'
import { checkName } from '../names.ts'
import type { Acks, Response } from '../requests.ts'
import { anyBroker, type Ctx, call, type KafkaClientOptions, newClient } from './calls.ts'
import { defineClient, ofEveryClient } from './client.ts'
import {
  drain,
  type Parcel,
  partitionOf,
  queueOf,
  type Sender,
  type SenderSettings,
  settled,
  usualSending,
} from './sender.ts'

/** A record, and when it is sent, µs. */
export interface PlannedRecord {
  readonly at: Micros
  readonly key?: string
  readonly value: unknown
}

/** What a producer sends, and how. It keeps its pace whether or not answers come. */
export interface KafkaProducerOptions extends KafkaClientOptions, PaceOptions {
  readonly topic: string
  /** How many records, each with a value of its own, or the records themselves; 20 unless told. */
  readonly records?: number | readonly PlannedRecord[]
  /** Among how many keys they are drawn; unless told they have none, and go to the partitions in turn. */
  readonly keys?: number
  /** `all` unless told. */
  readonly acks?: Acks
  /** `enable.idempotence`; on unless told, if `acks` and `maxInFlight` allow it. */
  readonly idempotence?: boolean
  /** How often a batch goes again; without end unless told. */
  readonly retries?: number
  /** How many batches of a partition are under way at once; 5 unless told. */
  readonly maxInFlight?: number
  /** How many records a batch has at most; 100 unless told. */
  readonly batchSize?: number
  /** `linger.ms`: for how long a record waits for others, µs; not at all unless told. */
  readonly linger?: Micros
  /** Measures `<measure> latency`, and `<measure> throughput` in records a second for as long as it sends. */
  readonly measure?: string
}

type Settings = Omit<KafkaProducerOptions, keyof SenderSettings> & SenderSettings

interface Tag {
  readonly operation: number
  readonly caller: Caller | null
}

/** A producer. */
export interface KafkaProducer extends Sender<Tag> {
  /** How many of its records it has begun to send. */
  begun: number
  isThrough: boolean
  unsettled: number
  acknowledged: number
  /** How many were acknowledged when throughput was last measured. */
  measured: number
  /** What other nodes have asked it to send before it could; `null` once it can. */
  early: { readonly key: string | null; readonly value: unknown; readonly caller: Caller }[] | null
}

/** How many records may wait for a partition; further ones fail. */
const bufferSize = 10_000

const measureEvery = ms(250)

function resolveProducerOptions(options: KafkaProducerOptions): Settings {
  const where = 'kafkaProducer()'
  const settings = {
    ...usualSending,
    ...withoutUndefined(
      is.options<typeof options>(
        {
          topic: checkName,
          records: is.either(Array.isArray, is.anything, is.integer(undefined, 0)),
          keys: is.integer(),
          acks: is.oneOf([0, 1, 'all']),
          idempotence: is.boolean(),
          retries: is.integer(undefined, 0),
          maxInFlight: is.integer(),
          batchSize: is.integer(),
          linger: is.time(undefined, 0),
          measure: is.string(),
          ...paceShape,
          ...ofEveryClient,
        },
        ['topic'],
      )(options, where),
    ),
  }
  pauseDrawer(settings)
  const { records, acks, maxInFlight } = settings
  if (typeof records === 'object')
    for (const record of records)
      withoutUndefined(
        is.options<typeof record>({ at: is.time(undefined, 0), key: is.string(), value: is.anything }, [
          'at',
          'value',
        ])(record, `a record of ${where}`),
      )
  const isPossible = acks === 'all' && maxInFlight <= batchesRemembered
  if (settings.idempotence && !isPossible)
    throw invalid(
      `Expected ${where} with idempotence to have acks: 'all' and a maxInFlight of at most ${batchesRemembered}, got ${acks} and ${maxInFlight}.`,
    )
  return { idempotence: isPossible, ...settings }
}

/** A producer of records of its own, and of those that other nodes `send` it. */
export const kafkaProducer: NodeFactory<KafkaProducer, KafkaProducerOptions> = defineClient<
  KafkaProducer,
  KafkaProducerOptions,
  Settings
>('kafka-producer', {
  settings: resolveProducerOptions,
  initial: () => ({
    ...newClient(),
    producer: null,
    queues: {},
    turn: 0,
    begun: 0,
    isThrough: false,
    unsettled: 0,
    acknowledged: 0,
    measured: 0,
    early: [],
  }),
  persistent: ['begun'],
  operations({ records = 20, keys, startAt = 0, ...pace }, random, { self }): PlannedRecord[] {
    if (typeof records === 'object') return [...records].sort((a, b) => a.at - b.at)
    const pause = pauseDrawer(pace)
    let at = startAt
    return Array.from({ length: records }, (_, place) => ({
      at: (at += pause(random)),
      ...(keys && { key: `k${random.int(1, keys)}` }),
      value: `${self}.${place + 1}`,
    }))
  },
  ready: (state, ctx) =>
    ctx.options.idempotence
      ? call(state, anyBroker, 'id', { type: 'initProducerId' }, ctx)
      : begin(state, ctx),
  answered(state, made, response, ctx) {
    if (response.type === 'producerId') {
      state.producer = response.producer
      begin(state, ctx)
      return
    }
    const batch = settled(state, made, response, ctx)
    if (batch !== null) report(state, made.partition, batch.parcels, response, batch.isInDoubt, ctx)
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
      awaitNext(state, ctx)
    },
    linger: (state, ctx, partition) => drain(state, partition, ctx),
    measure(state, ctx) {
      if (state.isThrough && ctx.operations.length > 0) return
      ctx.measure(
        `${ctx.options.measure} throughput`,
        ((state.acknowledged - state.measured) * 1_000_000) / measureEvery,
      )
      state.measured = state.acknowledged
      ctx.after(measureEvery, 'measure')
    },
  },
})

function begin(state: KafkaProducer, ctx: Ctx<Settings>): void {
  for (const { key, value, caller } of state.early!) send(state, key, value, caller, ctx)
  state.early = null
  if (ctx.options.measure !== undefined) ctx.after(measureEvery, 'measure')
  awaitNext(state, ctx)
}

function awaitNext(state: KafkaProducer, ctx: Ctx<Settings>): void {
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
  const { topic, linger = 0, batchSize } = ctx.options
  const partition = partitionOf(state, topic, key, ctx)
  const { waiting } = queueOf(state, partition)
  const operation = ctx.invoke({ f: 'send', value: [['send', partition, value]] })
  const parcel = { record: { key, value, timestamp: ctx.now }, tag: { operation, caller } }
  state.unsettled++
  if (waiting.length >= bufferSize)
    report(state, partition, [parcel], { type: 'refused', error: 'bufferExhausted' }, false, ctx)
  else if (waiting.push(parcel) >= batchSize || linger === 0) drain(state, partition, ctx)
  else if (waiting.length === 1) ctx.after(linger, 'linger', partition)
}

/** With acks 0 a record counts as sent when it has left, and the history does not know what became of it. */
function report(
  state: KafkaProducer,
  partition: string,
  parcels: readonly Parcel<Tag>[],
  response: Response,
  isInDoubt: boolean,
  ctx: Ctx<Settings>,
): void {
  const { measure } = ctx.options
  state.unsettled -= parcels.length
  for (const [place, { record, tag }] of parcels.entries()) {
    if (response.type === 'refused') {
      if (!isInDoubt) ctx.fail(tag.operation, response.error)
      if (tag.caller !== null) ctx.replyTo(tag.caller, { type: 'notSent', error: response.error, isInDoubt })
      continue
    }
    const offset = response.type === 'produced' ? response.baseOffset + place : null
    state.acknowledged++
    if (offset !== null) ctx.complete(tag.operation, [['send', partition, [offset, record.value]]])
    if (tag.caller !== null) ctx.replyTo(tag.caller, { type: 'sent', partition, offset })
    if (measure !== undefined) ctx.measure(`${measure} latency`, ctx.now - record.timestamp, 'µs')
  }
}
