import { describe, expect, it } from 'vitest'
import {
  type FailureRecord,
  failureFormat,
  parseFailure,
} from '../../../../src/failures/replay/failure-record.ts'
import { formatFailureJson } from '../../../../src/platform/corpus/failure-json.ts'
import { encodeToken, parseToken } from '../../../../src/platform/corpus/token.ts'
import { fromJson, toJson } from '../../../../src/platform/runner/distributed/json-lines.ts'
import { pack, unpack } from '../../../../src/platform/runner/threads/thread-message.ts'
import { describeUnstorablePlan } from '../../../../src/simulator/simulation/scenario/plan-json.ts'

const createPlan = (...operations: unknown[]) => ({
  seed: '1',
  faults: [],
  conditions: [],
  operations: { client: operations },
})

const names = { engine: '1.0.0', scenario: 'store', property: 'safe', hash: 'abc' }

describe.for<[string, (failure: FailureRecord) => FailureRecord]>([
  ['a file', (failure) => parseFailure(formatFailureJson(failure), 'the file', Buffer)],
  ['a token', (failure) => parseToken(encodeToken(failure))],
  ['a job of the queue', (failure) => fromJson(toJson(failure))!],
  ['a message between threads', (failure) => unpack(structuredClone(pack(failure)))],
])('%s', ([, transfer]) => {
  const readBack = (...operations: unknown[]) =>
    transfer({ format: failureFormat, ...names, plan: createPlan(...operations) }).plan.operations
      .client!

  it('keeps what code can observe of an operation', () => {
    const record = Object.assign(Object.create(null), { $lightcone: 'x', key: Buffer.from('abc') })
    const operations = [{ record, absent: undefined, zero: -0, bytes: new Uint8Array([1]) }]
    const [stored] = readBack(...operations) as typeof operations
    expect(stored).toStrictEqual(operations[0])
    expect(Object.getPrototypeOf(stored!.record)).toBeNull()
    expect(stored!.record.key.toString()).toBe('abc')
  })

  it('keeps which objects are the same, also in a cycle', () => {
    const account: Record<string, unknown> = { balance: 1 }
    account.self = account
    const [first, second, third] = readBack({ account }, new Set([account]), {
      account: { balance: 1 },
    }) as [{ account: typeof account }, Set<unknown>, { account: object }]
    expect(second.has(first.account)).toBe(true)
    expect(first.account.self).toBe(first.account)
    expect(third.account).not.toBe(first.account)
  })
})

it.for<[string, unknown]>([
  ['an instance of Put', new (class Put {})()],
  ['an instance of Table', new (class Table extends Map {})()],
  ['an instance of RegExp', /a/],
  ['a function', { toJSON: () => 1 }],
  ['a symbol', new Map([[Symbol('key'), 1]])],
])('a plan with %s cannot be stored', ([part, input]) => {
  expect(describeUnstorablePlan(createPlan({ input }))).toContain(part)
})

it('a plan with built-in types can be stored', () => {
  const plan = createPlan(Buffer.from('a'), new Date(0), new Map([[1n, new Set()]]))
  expect(describeUnstorablePlan(plan)).toBeNull()
})
