import { serviceFaults } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { catchFailure, runOnce } from '../run-once.ts'
import { Database, listCallNames, search } from './stores.ts'

class PutCommand {
  readonly middleware = { add() {} }
  readonly input = { key: 'a' }
}

const method = async (..._args: unknown[]) => 1

async function callEachKind(sim: Sim): Promise<void> {
  // biome-ignore lint/suspicious/noThenProperty: a query builder
  const builder = { where: (_: object) => builder, then: (resolve: () => void) => resolve() }
  const db = sim.fake(
    'db',
    Object.freeze({
      user: { create: method },
      shards: [{ get: method }],
      collection: (_: string) => ({ findOne: method }),
      from: (_: string) => builder,
      send: method,
      connect: async () => ({ query: method }),
      async *scan() {
        yield 1
      },
    }),
  )
  const [sql, other] = [sim.fake('sql', method.bind(null)), sim.fake('other', new Database())]
  await db.user.create({ id: 1 })
  await Promise.all(db.shards.map((shard) => shard.get()))
  await db.collection('users').findOne({ id: 1 })
  await db.from('users').where({ id: 1 }).where({ age: 2 })
  await db.send(new PutCommand())
  await (await db.connect()).query('INSERT INTO `orders` VALUES (17)')
  for await (const row of db.scan()) expect(row).toBe(1)
  await sql`select`
  await other.transaction((tx) => tx.add('a'))
}

test('the names of calls, which saved failures store, have no values', async () => {
  expect(new Set(await listCallNames(callEachKind))).toEqual(
    new Set([
      'user.create',
      'shards.*.get',
      'collection.findOne',
      'from.where',
      'send PutCommand',
      'connect',
      'connect.query insert into orders',
      'scan.next',
      'call',
      'transaction',
      'transaction.add',
      'callback of transaction returns',
    ]),
  )
})

test('a report prints each call as its caller wrote it, with its line', {
  tags: 'slow',
}, async () => {
  const body = (sim: Sim) => callEachKind(sim).then(() => expect.unreachable())
  const { message } = await catchFailure(runOnce(body))
  for (const code of [
    'collection("users").findOne({id: 1}) → 1',
    'from("users").where({id: 1}).where({age: 2}) →',
    'send({PutCommand: {key: "a"}})',
    'add("a")',
  ])
    expect(
      message.split('\n').find((line) => line.includes(code)),
      message,
    ).toContain('call-messages.test.ts')
})

test('calls to different collections each get every fault', { tags: 'slow' }, async () => {
  const { callCoverage } = await search(serviceFaults({ kinds: ['delay'] }), async (sim) => {
    const db = sim.fake('db', { collection: (_: string) => ({ insertOne: method }) })
    for (const name of 'abcdef') expect(await db.collection(name).insertOne()).toBe(1)
  })
  expect(callCoverage!.singleFaults).toBe(callCoverage!.possibleFaults)
})

test('a key with control characters is escaped in the report, and keeps the hash of 0.6.0', async () => {
  const key = 'k\x1b[8m\x07\x9b\nz'
  const { hash, message } = await catchFailure(
    runOnce(async (sim) => {
      const db = sim.fake('db', { find: (_filter) => ({ update: async (row) => row }) })
      await db.find({ [key]: 1, nested: { [key]: key } }).update({ [key]: 2 })
      throw new Error('planted')
    }),
  )
  expect(hash).toBe('b9ee9e87374a8135')
  expect(message).toContain(String.raw`find({k\u001b[8m\u0007\u009b\nz: 1`)
  expect(message).not.toMatch(/(?!\n)\p{Cc}/u)
})
