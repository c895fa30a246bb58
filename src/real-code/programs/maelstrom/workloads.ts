// Maelstrom's workloads: the operations that clients send, and the property that each checks.

import type { ConsistencyModel } from '../../../simulator/checkers/isolation/consistency-model.ts'
import { casRegister } from '../../../simulator/checkers/models/cas-register.ts'
import { fromKeys, sumBy } from '../../../simulator/data/collections.ts'
import type { Random } from '../../../simulator/kernel/random.ts'
import type { Wait } from '../../../simulator/node/context.ts'
import { linearizable } from '../../../simulator/properties/history/linearizable.ts'
import { serializable } from '../../../simulator/properties/history/serializable.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import {
  countersAddUp,
  echoesMatch,
  type Input,
  idsAreUnique,
  logsAreIntact,
  respondsAfterRecovery,
  setsAreComplete,
} from './properties.ts'
import { type Body, codes } from './protocol.ts'
import { everyKindSucceeds } from './success.ts'

/** A field that a response must have, and its validator. */
type ExpectedField = readonly [
  field: string,
  description: string,
  isValid: (value: unknown) => boolean,
]

/** A client's session with its node. */
export interface Session {
  /** The next offset to read in each log. */
  offsets: Record<string, number>
  /** For each log, the offset after this client's last acknowledged message. */
  readonly acknowledged: Record<string, number>
  /**
   * Sends a request and returns the expected field of the response. An error response or a timeout
   * ends the operation.
   */
  request(body: Body, expected?: ExpectedField): Wait<unknown>
}

/** A Maelstrom workload: its operations, their messages and the property that must hold. */
export interface Workload {
  /** @param nextUniqueValue returns a number that is unique across all clients */
  next(random: Random, nextUniqueValue: () => number): Input
  /** The operation sent to each node after the recovery period. */
  readonly last: Input
  /** Performs an operation and returns its output. */
  perform(input: Input, session: Session): Wait<unknown>
  /**
   * Maps an error code to an output, if it represents one: for example, a missing key reads as
   * `null`.
   */
  mapError?(input: Input, code: unknown): unknown
  /** How many offsets the client has yet to poll to reach its own messages. */
  countUnread?(session: Session): number
  createProperty(level: ConsistencyModel): Property
  /** Whether some nodes may reject all requests, as followers do. */
  readonly mayRefuse?: true
}

const anyField = (field: string): ExpectedField => [
  field,
  'any value',
  (value) => value !== undefined,
]
const integerField = (field: string): ExpectedField => [field, 'a whole number', Number.isInteger]
const isListOfTuples = (tupleLength: number) => (value: unknown) =>
  Array.isArray(value) && value.every((item) => item?.length === tupleLength)
const isRecordOf = (isValid: (value: unknown) => boolean) => (value: unknown) =>
  Object(value) === value && Object.values(value as object).every(isValid)

const read = { f: 'read' }

function createSetWorkload(type: string, element: string, elements: string): Workload {
  return {
    next: (random, nextUniqueValue) =>
      // `chance(1, 2)` is true with probability 1/2.
      random.chance(1, 2) ? { f: 'add', value: nextUniqueValue() } : read,
    last: read,
    perform: ({ f, value }, { request }) =>
      f === 'add'
        ? request({ type, [element]: value })
        : request({ type: f }, [elements, 'a list', Array.isArray]),
    createProperty: () => setsAreComplete,
  }
}

function createCounterWorkload(minDelta: number): Workload {
  return {
    next: (random) => (random.chance(2, 3) ? { f: 'add', value: random.int(minDelta, 5) } : read),
    last: read,
    perform: ({ f, value }, { request }) =>
      f === 'add'
        ? request({ type: f, delta: value })
        : request({ type: f }, integerField('value')),
    createProperty: () => countersAddUp,
  }
}

const keys = [0, 1, 2]

function createTransactionWorkload(kind: 'list-append' | 'rw-register', write: string): Workload {
  return {
    next: (random, nextUniqueValue) => ({
      f: 'txn',
      value: Array.from({ length: random.int(1, 4) }, () =>
        random.chance(1, 2)
          ? ['r', random.pick(keys), null]
          : [write, random.pick(keys), nextUniqueValue()],
      ),
    }),
    last: { f: 'txn', value: keys.map((key) => ['r', key, null]) },
    perform: ({ value }, { request }) =>
      request({ type: 'txn', txn: value }, ['txn', 'a list of [f, key, value]', isListOfTuples(3)]),
    createProperty: (level) => serializable(kind, { level, initial: null }),
    mayRefuse: true,
  }
}

const logs = keys.map(String)
const poll = { f: 'poll', value: [['poll']] }

const kafka: Workload = {
  next(random, nextUniqueValue) {
    // An empty `assign` resets the client's position in the checker. The client resumes from the
    // committed offsets.
    if (random.chance(1, 10)) return { f: 'assign', value: [] }
    return random.chance(1, 2)
      ? { f: 'send', value: [['send', random.pick(logs), nextUniqueValue()]] }
      : poll
  },
  last: poll,
  *perform({ f, value }, session) {
    const { request } = session
    if (f === 'send') {
      const [[, key, msg]] = value as [['send', string, unknown]]
      const offset = (yield* request({ type: 'send', key, msg }, integerField('offset'))) as number
      session.acknowledged[key] = Math.max(session.acknowledged[key] ?? 0, offset + 1)
      return [['send', key, [offset, msg]]]
    }
    if (f === 'assign') {
      const committed = yield* request({ type: 'list_committed_offsets', keys: logs }, [
        'offsets',
        'offsets by key',
        isRecordOf(Number.isInteger),
      ])
      session.offsets = { ...(committed as object) }
      return undefined
    }
    const offsets = fromKeys(logs, (log) => session.offsets[log] ?? 0)
    const polled = yield* request({ type: 'poll', offsets }, [
      'msgs',
      'lists of [offset, message] by key',
      isRecordOf(isListOfTuples(2)),
    ])
    const lastPolledOffsets = Object.entries(polled as Record<string, [number][]>).flatMap(
      ([log, records]) => records.slice(-1).map(([offset]) => [log, offset] as const),
    )
    // Records are committed by the next poll, because only then are they in the history.
    const processed = Object.entries(session.offsets).flatMap(([log, offset]) =>
      offset > 0 ? [[log, offset - 1]] : [],
    )
    if (processed.length > 0)
      yield* request({ type: 'commit_offsets', offsets: Object.fromEntries(processed) })
    for (const [log, offset] of lastPolledOffsets) session.offsets[log] = offset + 1
    return [['poll', polled]]
  },
  createProperty: () => logsAreIntact,
  countUnread: ({ offsets, acknowledged }) =>
    sumBy(logs, (log) => Math.max(0, (acknowledged[log] ?? 0) - (offsets[log] ?? 0))),
  mayRefuse: true,
}

const linearizableKeys: Workload = {
  next(random) {
    const key = random.pick(keys)
    const value = random.int(0, 4)
    const next = random.int(0, 4)
    return random.pick([
      { f: 'read', key },
      { f: 'write', key, value },
      { f: 'cas', key, value: [value, next] },
    ])
  },
  last: { f: 'read', key: 0 },
  perform({ f: type, key, value }, { request }) {
    if (type === 'read') return request({ type, key }, anyField('value'))
    return request(
      Array.isArray(value) ? { type, key, from: value[0], to: value[1] } : { type, key, value },
    )
  },
  mapError: ({ f }, code) => (f === 'read' && code === codes.keyDoesNotExist ? null : undefined),
  createProperty: () => linearizable(casRegister()),
  mayRefuse: true,
}

/** The names of Maelstrom's workloads. */
export type MaelstromWorkload =
  | 'echo'
  | 'unique-ids'
  | 'broadcast'
  | 'g-set'
  | 'g-counter'
  | 'pn-counter'
  | 'kafka'
  | 'lin-kv'
  | 'txn-list-append'
  | 'txn-rw-register'

export const workloads: Readonly<Record<MaelstromWorkload, Workload>> = {
  echo: {
    next: (_, nextUniqueValue) => ({ f: 'echo', value: `echo ${nextUniqueValue()}` }),
    last: { f: 'echo', value: 'the end' },
    perform: ({ value }, { request }) => request({ type: 'echo', echo: value }, anyField('echo')),
    createProperty: () => echoesMatch,
  },
  'unique-ids': {
    next: () => ({ f: 'generate' }),
    last: { f: 'generate' },
    perform: (_, { request }) => request({ type: 'generate' }, anyField('id')),
    createProperty: () => idsAreUnique,
  },
  broadcast: createSetWorkload('broadcast', 'message', 'messages'),
  'g-set': createSetWorkload('add', 'element', 'value'),
  'g-counter': createCounterWorkload(0),
  'pn-counter': createCounterWorkload(-5),
  kafka,
  'lin-kv': linearizableKeys,
  'txn-list-append': createTransactionWorkload('list-append', 'append'),
  'txn-rw-register': createTransactionWorkload('rw-register', 'w'),
}

export function createProperties(
  { createProperty, mayRefuse }: Workload,
  level: ConsistencyModel,
): [Property, Property, Property] {
  return [
    createProperty(level),
    respondsAfterRecovery(mayRefuse ? 'some' : 'every'),
    everyKindSucceeds,
  ]
}
