import { ms, wipe } from 'lightcone'
import { expect, it } from 'vitest'
import { hideCredentials } from '../../../src/simulator/trace/credentials.ts'
import { summarizeTest } from '../../failures/explain/inline-summary.ts'
import { catchFailure, runOnce } from '../../real-code/inline/run-once.ts'

const password = 'hunter'

class Client {
  options = { unusualName: password }
  isOpen = false
  async connect() {}
}

class Api {
  #apiKey = password
  async get() {
    return this.#apiKey.length
  }
}

class Store {
  rows: unknown[] = []
  configure(_settings: unknown) {
    return this
  }
  async put(row: unknown) {
    this.rows.push(row)
    return row
  }
}

it.each<[string, () => object]>([
  ['a client', () => new Client()],
  ['a private field', () => new Api()],
  ['a record with methods', () => ({ password, async query() {} })],
  ['settings', () => ({ config: { token: password } })],
  ['a URL', () => ({ url: `redis://:${password}@cache` })],
  ['a long URL', () => ({ url: `postgres://app:${password.repeat(9)}@db/${'orders'.repeat(9)}` })],
])('no part of a report has the credential in %s', { tags: 'slow' }, async (_, create) => {
  const body = async (sim) => {
    const db = sim.fake('db', new Store())
    const app = sim.node('app', () => ({ ...create(), options: { secret: '' } }))
    const value = create()
    await app.run(async (state) => {
      state.client = value
      state.options.secret = password
      await db.configure(value).put(value)
      return value
    })
    expect.fail()
  }
  const { message } = await catchFailure(runOnce(body, { full: true }))
  expect(message).toContain('app calls db: configure(')
  expect(message).not.toContain(password)
})

it.each([
  ['a field', 'user', (text) => ({ password: text })],
  ['a field of an instance', 'user', (text) => Object.assign(new Store(), { password: text })],
  ['the key of a map', 'user', (text) => new Map([['password', text]])],
  ['its key', 'password', (text) => text],
  ['a URL', 'url', (text) => `redis://:${text}@cache`],
])('a saved value has no credential that is recognized by %s', async (_, key, create) => {
  const body = async (sim) => {
    sim.node('app', async (node) => {
      node.save(key, create(password))
      await sim.sleep(ms(1))
      node.save(key, create(`${password}2`))
    })
    await sim.sleep(ms(5))
    await sim.inject(wipe('app'))
    expect.fail()
  }
  const { message } = await catchFailure(runOnce(body, { full: true }))
  expect(message).toContain(`saved.${key}`)
  expect(message).not.toContain(password)
})

it('a client is printed by its class and its changes, and an entity by its fields', {
  tags: 'slow',
}, async () => {
  class Order {
    total = 5
    async save() {}
  }
  const summary = await summarizeTest(async (sim) => {
    const db = sim.fake('db', new Store())
    const app = sim.node('app', () => ({ client: null }))
    await app.run((state) => Object.assign(state, { client: new Client() }))
    await app.run(({ client }) => Object.assign(client, { isOpen: true }))
    await db.put(new Order())
    expect.fail()
  })
  expect(summary).toContain('client: null → "<Client>"')
  expect(summary).toContain('client.isOpen: false → true')
  expect(summary).toContain('rows + {total: 5}')
})

it('a row keeps its other fields, and shows whether its password has changed', () => {
  const row = { id: 'u1', token: 't1', key: 'k', site: 'http://web:80/@me', password: 'old' }
  const hidden = hideCredentials(row)
  expect(hidden).toEqual({ ...row, password: expect.stringMatching(/^<secret \w+>$/) })
  expect(hideCredentials({ ...row, password: 'new' })).not.toEqual(hidden)
  expect(hideCredentials(hidden)).toEqual(hidden)
})

it("an access token is hidden anywhere, and a lock's token nowhere", () => {
  const options = { fencingToken: '34', lock_token: 'a', pageToken: 'b' }
  expect(hideCredentials({ options, access_token: password })).toEqual({
    options,
    access_token: expect.stringContaining('<secret'),
  })
})

it('credentials are found in collections, also in cyclic ones', () => {
  const list: unknown[] = [new Set([new Map([['DB_PASSWORD', password]])])]
  list.push(list)
  const hidden = new Map([['DB_PASSWORD', expect.stringContaining('<secret')]])
  expect(hideCredentials(list)).toEqual([new Set([hidden]), '…'])
})
