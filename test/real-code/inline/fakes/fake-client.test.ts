import { hostname } from 'node:os'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import type { Sim } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { catchFailure, runOnce } from '../run-once.ts'
import { Store } from './stores.ts'

class Account {
  balance = 10
  withdraw(): void {
    this.balance--
  }
}

class Money {
  readonly #cents = 5
  equals(other: Money): boolean {
    return this.#cents === other.#cents
  }
}

/** Stores a value, and reads it twice. */
async function readTwice<Value>(sim: Sim, value: Value): Promise<[Value, Value]> {
  const store = sim.fake('db', new Store<Value>())
  await store.put('a', value)
  return [await store.get('a'), await store.get('a')]
}

test.for<[string, object]>([
  ['a record with a symbol', { tags: ['a'], [Symbol('greater')]: 1n }],
  ['a Date', new Date(5)],
  ['a Buffer', Buffer.from('a')],
  ['a Map', new Map([['a', new Set([1])]])],
  ['an instance', new Account()],
])('%s is copied with its class', ([, value]) =>
  runOnce(async (sim) => {
    const [first, second] = await readTwice(sim, { value })
    expect(first.value).toStrictEqual(value)
    expect(new Set([value, first.value, second.value]).size).toBe(3)
  }),
)

test.for<[string, object]>([
  ['a URL', new URL('http://a')],
  ['a frozen instance', Object.freeze(new Account())],
  ['a frozen instance with private fields', Object.freeze(new Money())],
])('%s is shared', ([, value]) =>
  runOnce(async (sim) => expect((await readTwice(sim, value))[1]).toBe(value)),
)

test('arguments are copied at the call, and get what the fake assigns to them with the reply', () =>
  runOnce(async (sim) => {
    const db = sim.fake('db', { insert: async (row: object) => Object.assign(row, { id: 7 }) })
    const row = { count: 1 }
    const inserted = db.insert(row)
    row.count++
    expect(await inserted).toEqual({ count: 1, id: 7 })
    expect(row).toEqual({ count: 2, id: 7 })
  }))

test('classes, new objects with private fields, and streams work as without a node', () =>
  runOnce(async (sim) => {
    const db = sim.fake('db', {
      find: async (type: unknown) => ({ isAccount: type === Account, price: new Money() }),
      download: async () => ({ body: Readable.from(['a']) }),
    })
    expect((await db.find(Account)).isAccount).toBe(true)
    expect(new Money().equals((await db.find(Account)).price)).toBe(true)
    expect(await text((await db.download()).body)).toBe('a')
  }))

test("a synchronous method runs at once on the fake's node, and its result is copied", () =>
  runOnce(async (sim) => {
    const store = sim.fake('db', Object.assign(new Store<number[]>(), { hostname }))
    await store.put('a', [1])
    store.peek('a')!.push(2)
    expect([store.peek('a'), store.hostname()]).toEqual([[1], 'db'])
    expect(store).toBeInstanceOf(Store)
  }))

const outside = new Store()
let outsideCount = 0
let firstClient: Store | undefined

test.for<[string, string, (sim: Sim) => unknown]>([
  ['a fake from outside the body', 'same object in two runs', (sim) => sim.fake('db', outside)],
  [
    'a new fake around old data',
    'two different runs',
    (sim) => sim.fake('db', { next: async () => ++outsideCount }).next(),
  ],
  ['a string as a fake', 'an object with async methods', (sim) => sim.fake('db', 'a' as never)],
  ['a promise as a fake', 'got a promise', (sim) => sim.fake('db', Promise.resolve({}))],
  ['a factory as a fake', 'call it', (sim) => sim.fake('db', () => new Store())],
  ['a fake in sim.node', 'sim.fake', (sim) => sim.node('db', new Store() as never)],
  ['a wrong option', 'error', (sim) => sim.fake('db', {}, { error: new Error() as never })],
  [
    'a late fake',
    "sim.fake('db') was called after",
    (sim) => sim.sleep(1).then(() => sim.fake('db', {})),
  ],
  ['a message to a fake', 'which is a fake', (sim) => sim.fake('db', {}) && sim.call('db', 'a')],
  [
    'a promise as an argument',
    'db.put() got a promise',
    (sim) => readTwice(sim, [Promise.resolve()]),
  ],
  ['a wrong list of local methods', 'local', (sim) => sim.fake('db', {}, { local: 'a' as never })],
  [
    'a promise with further methods',
    'db.find() returned a promise with further methods',
    (sim) => sim.fake('db', { find: () => Object.assign(Promise.resolve(), { lean() {} }) }).find(),
  ],
  [
    'a call in an invariant',
    'db.get() was called in sim.until or sim.always',
    (sim) => {
      const store = sim.fake('db', new Store())
      sim.always(() => expect(store.get('a')).not.toBe(1))
    },
  ],
  [
    'the client of an earlier run',
    'db.get() was called after its run',
    (sim) => {
      const store = sim.fake('db', new Store())
      firstClient ??= store
      return firstClient.get('a')
    },
  ],
])('%s is refused', async ([, advice, body]) => {
  const error = await catchFailure(runOnce(body))
  expect([error.name, error.message]).toEqual(['UsageError', expect.stringContaining(advice)])
})
