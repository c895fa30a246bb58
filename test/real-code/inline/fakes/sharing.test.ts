import { EventEmitter } from 'node:events'
import { races } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { describe, expect, test } from 'vitest'
import { catchFailure, listWarnings, runOnce } from '../run-once.ts'
import { drops, retry, Store, search, sleep } from './stores.ts'
import { ArrowCounter, AsyncCounter, Counter, PrivateCounter } from './value-kinds.ts'

type Row = Readonly<Counter>
type Repository = { save(row: Row): Promise<unknown> }

const undelivered = 'no call delivered that change'
const warning = [expect.stringMatching(/^shared-with-fake:/)]

async function changeAfterSave(db: Repository): Promise<void> {
  const row = new PrivateCounter()
  await db.save(row)
  row.increment()
}

test('an unsaved change is refused if a variable holds the row, and the fake gave it an id', async () => {
  const test = runOnce((sim) => {
    const rows: Row[] = []
    const save = async (row: Row) => Object.assign(row, { id: rows.push(row) }).id
    return changeAfterSave(sim.fake('db', { save }))
  })
  await expect(test).rejects.toThrow(undelivered)
})

test.for<[string, (sim: Sim, counts: number[]) => Repository]>([
  ['stores a copy', (_, counts) => ({ save: async ({ count }) => counts.push(count) })],
  ['uses sim', (sim) => ({ save: async () => sim.sleep(1) })],
])('a row may change if the fake only %s', async ([, create]) => {
  expect(await listWarnings((sim) => changeAfterSave(sim.fake('db', create(sim, []))))).toEqual([])
})

test.for(['before', 'after'])(
  'an unsaved change is refused if a WeakMap holds the row, and is found %s its key',
  async (order) => {
    const createBody = (copy: (row: Row) => Row) => (sim: Sim) => {
      const store = new WeakMap<object, Row[]>()
      const tenants = [[{}]]
      const repository = {
        async save(row: Row) {
          store.set(order === 'before' ? tenants[0]![0]! : repository, [copy(row)])
        },
      }
      return changeAfterSave(sim.fake('db', repository))
    }
    await expect(runOnce(createBody((row) => row))).rejects.toThrow(undelivered)
    expect(await listWarnings(createBody(() => new PrivateCounter()))).toEqual([])
  },
)

test('a row may change if it is only a key of a WeakMap', async () => {
  const body = (sim: Sim) => {
    const versions = new WeakMap<Row, object>()
    return changeAfterSave(
      sim.fake('db', { save: async (row: Row) => versions.set(row, { row }).has(row) }),
    )
  }
  expect(await listWarnings(body)).toEqual([])
})

const ignoreFailedSave = (Entity: new () => Row) => async (sim: Sim) => {
  const db = sim.fake('db', new Store<Row>())
  const mailer = sim.fake('mailer', { async send(_: Row) {} })
  const row = new Entity()
  await retry(() => db.put('a', row))
  row.increment()
  await db.put('a', row).catch(() => {})
  await sim.endFaults()
  await mailer.send(row)
  expect((await db.get('a')).count).toBe(1)
}

test('a lost save is refused, even if another fake gets the row', () =>
  expect(search(drops, ignoreFailedSave(PrivateCounter))).rejects.toThrow(undelivered))

test('the lost save of an entity with an async method fails, also in a replay', {
  tags: 'slow',
}, async () => {
  const body = ignoreFailedSave(AsyncCounter)
  const { name, hash, plan } = Object(await catchFailure(search(drops, body)))
  expect(name).toBe('AssertionError')
  const replay = simulated({ corpus: false, budget: 0, faults: [drops], plan }, body)
  expect((await catchFailure(replay)).hash).toBe(hash)
})

class AsyncMutator {
  count = 0
  async increment() {
    this.count++
  }
}

function createClosureCounter(): Row {
  let count = 0
  return Object.freeze({
    get count() {
      return count
    },
    increment: () => count++,
  })
}

const editSeeded =
  (create: () => Row, isSaved: boolean, local: string[] = []) =>
  async (sim: Sim) => {
    const store = new Store<Row>()
    const db = sim.fake('db', store, { local })
    await store.put('a', create())
    const row = await db.get('a')
    await row.increment()
    if (isSaved) await db.put('a', row)
    expect((await db.get('a')).count).toBe(1)
  }

test.for<[string, () => Row]>([
  ['an arrow function', () => new ArrowCounter()],
  ['an async method', () => new AsyncCounter()],
  ['a closure', createClosureCounter],
])('a seeded row with %s must be saved', async ([, create]) => {
  const forget = async (sim: Sim) => {
    const row = create()
    const loaded = await sim.fake('db', { find: async () => row, async save() {} }).find()
    loaded.increment()
  }
  await expect(runOnce(forget)).rejects.toThrow(undelivered)
  await runOnce(editSeeded(create, true))
})

test('an async method that changes a stored row gets a warning, and needs a save if it is local', async () => {
  const create = () => new AsyncMutator()
  expect(await listWarnings(editSeeded(create, false))).toEqual(warning)
  await expect(runOnce(editSeeded(create, false, ['increment']))).rejects.toThrow('delivered')
})

test('a row that is passed back gets a warning or is copied, whatever the names of the methods', async () => {
  const passBack = (create: () => Row, storedCount: number) => async (sim: Sim) => {
    const stored = create()
    const db = sim.fake('db', { take: async () => stored, async give(_: Row) {} })
    const row = await db.take()
    await row.increment()
    await db.give(row)
    expect(stored.count).toBe(storedCount)
  }
  expect(await listWarnings(passBack(createClosureCounter, 1))).toEqual(warning)
  expect(await listWarnings(passBack(() => new AsyncMutator(), 0))).toEqual([])
})

test.for([
  [AsyncMutator, 'expected 1 to be 2'],
  [AsyncCounter, 'expected 1 to be 2'],
  [ArrowCounter, 'before any call had delivered it'],
  [PrivateCounter, 'before any call had delivered it'],
] as const)(
  'a lost update of a seeded %o does not pass',
  { tags: 'slow' },
  async ([Entity, message]) => {
    const test = search(races(), async (sim) => {
      const store = new Store<Row>()
      const db = sim.fake('db', store)
      await store.put('a', new Entity())
      const add = async () => {
        const row = await db.get('a')
        await row.increment()
        await db.put('a', row)
      }
      await Promise.all([add(), add()])
      expect(store.peek('a')!.count).toBe(2)
    })
    await expect(test).rejects.toThrow(message)
  },
)

class Aggregate {
  #events = ['created']
  record(): void {
    this.#events.push('changed')
  }
  pullEvents(): string[] {
    return this.#events.splice(0)
  }
}

async function readSeeded<Value>(sim: Sim, row: Value): Promise<Value> {
  return sim.fake('db', { get: async () => row }).get()
}

test.for<[string, (sim: Sim) => unknown]>([
  [
    'an assignment to a seeded row',
    async (sim) => (await readSeeded(sim, new ArrowCounter())).count++,
  ],
  [
    'a nested change to a seeded row',
    async (sim) => (await readSeeded(sim, new Aggregate())).record(),
  ],
  [
    'emptying the list of a loaded row',
    async (sim) => (await readSeeded(sim, new Aggregate())).pullEvents(),
  ],
  [
    'a change while the save is in flight',
    async (sim) => {
      const row = new PrivateCounter()
      const db = sim.fake('db', new Store<Row>())
      await db.put('a', row)
      row.increment()
      await Promise.all([db.put('a', row), row.increment()])
    },
  ],
  [
    'a change to a loaded row that the fake also changes',
    async (sim) => {
      const store = new Store<Row>()
      const db = sim.fake(
        'db',
        Object.assign(store, { add: async () => store.peek('a')!.increment() }),
      )
      await db.put('a', new PrivateCounter())
      await db.add()
      const row = await db.get('a')
      row.increment()
    },
  ],
])('%s is refused without a further call', ([, body]) =>
  expect(runOnce(body)).rejects.toThrow(undelivered),
)

test("an entity's async method does not change the stored row", () =>
  runOnce(async (sim) => {
    class Order {
      isPaid = false
      async pay() {
        this.isPaid = true
      }
    }
    const db = sim.fake('db', new Store<Order>())
    await db.put('a', new Order())
    await (await db.get('a')).pay()
    expect((await db.get('a')).isPaid).toBe(false)
  }))

test.for<[string, (sim: Sim) => unknown]>([
  [
    'pulling the events of a saved aggregate',
    async (sim) => {
      const row = new Aggregate()
      await sim.fake('db', new Store<Aggregate>()).put('a', row)
      row.pullEvents()
    },
  ],
  [
    'saving a row that another fake has recorded',
    async (sim) => {
      const [log, db] = ['log', 'db'].map((name) => sim.fake(name, new Store<Row>()))
      const row = new PrivateCounter()
      await log.put('a', row)
      row.increment()
      await db.put('a', row)
    },
  ],
  [
    'releasing a stored lock that is a plain object',
    async (sim) => {
      const stored = {
        isHeld: true,
        release() {
          this.isHeld = false
        },
      }
      const lock = await sim.fake('db', { find: async () => stored, async save() {} }).find()
      lock.release()
      expect(stored.isHeld).toBe(false)
    },
  ],
  [
    'ending a subscription that removes itself from a list',
    async (sim) => {
      const all = new Set<object>()
      const subscribe = async () => {
        const subscription = { end: (): boolean => all.delete(subscription) }
        all.add(subscription)
        return subscription
      }
      const subscription = await sim.fake('bus', { subscribe }).subscribe()
      subscription.end()
      expect(all.size).toBe(0)
    },
  ],
  [
    'cancelling a running method through a token from the fake',
    async (sim) => {
      const stored = new AsyncCounter()
      const queue = sim.fake('queue', {
        createToken: async () => stored,
        async poll(token: Row) {
          while (token.count === 0) await sleep(500)
        },
      })
      const token = await queue.createToken()
      setTimeout(() => token.increment(), 1_200)
      await queue.poll(token)
    },
  ],
  [
    'stopping a consumer that the fake drives',
    async (sim) => {
      const consumers: Counter[] = []
      const bus = sim.fake('bus', {
        subscribe: async (consumer: Counter) => consumers.push(consumer),
        publish: async () => consumers[0].increment(),
      })
      const consumer = new AsyncCounter()
      await bus.subscribe(consumer)
      await bus.publish()
      consumer.increment()
      expect(consumer.count).toBe(2)
    },
  ],
  ...[
    class {
      isStarted = false
      async handle() {
        return this.isStarted
      }
    },
    class {
      isStarted = false
      handle = async () => this.isStarted
    },
  ].map((Consumer, index): [string, (sim: Sim) => unknown] => [
    `starting a consumer whose handler is ${['a method', 'a field'][index]}`,
    async (sim) => {
      const consumer = new Consumer()
      const all: (typeof consumer)[] = []
      const bus = sim.fake('bus', {
        subscribe: async (each: (typeof all)[0]) => all.push(each),
        publish: async () => all[0].handle(),
      })
      await bus.subscribe(consumer)
      consumer.isStarted = true
      expect(await bus.publish()).toBe(true)
    },
  ]),
  [
    'acknowledging a message after its callback',
    async (sim) => {
      class Message extends Counter {
        ack() {
          this.increment()
        }
      }
      const message = new Message()
      const queue = sim.fake('queue', {
        consume: async (handle: (each: Message) => void) => handle(message),
      })
      const received: Message[] = []
      await queue.consume((each) => received.push(each))
      received[0].ack()
      expect(message.count).toBe(1)
    },
  ],
  [
    'filling a private cache, and marking a saved row as clean',
    async (sim) => {
      class Invoice {
        isDirty = true
        #total: number | undefined
        get total() {
          this.#total ??= 5
          return this.#total
        }
      }
      const invoice = new Invoice()
      await sim.fake('db', new Store<Invoice>()).put('a', invoice)
      invoice.isDirty = false
      expect(invoice.total).toBe(5)
    },
  ],
  [
    'releasing a stored lock',
    async (sim) => {
      class Lock extends PrivateCounter {
        release() {
          this.increment()
        }
      }
      const lock = await readSeeded(sim, new Lock())
      lock.release()
    },
  ],
  [
    'changing a registered service that has a client',
    async (sim) => {
      const registry = sim.fake('registry', new Store<Row>())
      const service = Object.assign(new PrivateCounter(), { registry })
      await registry.put('a', service)
      service.increment()
    },
  ],
  [
    'cancelling a running method through a token',
    async (sim) => {
      const tokens: Row[] = []
      const queue = sim.fake('queue', {
        async poll(token: Row) {
          for (tokens.push(token); token.count === 0;) await sleep(500)
        },
      })
      const token = new AsyncCounter()
      setTimeout(() => token.increment(), 1_200)
      await queue.poll(token)
    },
  ],
])('%s gets only a warning', async ([, body]) => expect(await listWarnings(body)).toEqual(warning))

test('the fake and its synchronous callbacks may change a shared row', async () => {
  const body = async (sim: Sim) => {
    const row = new PrivateCounter()
    const db = sim.fake('db', {
      get: async () => row,
      add: async () => row.increment(),
      addNow: () => row.increment(),
      edit: async (change: (row: Row) => void) => change(row),
    })
    await db.get()
    await db.add()
    db.addNow()
    await db.edit((stored) => stored.increment())
    expect((await db.get()).count).toBe(3)
  }
  expect(await listWarnings(body)).toEqual([])
})

test('a stored client may get listeners, and create its parts on demand', async () => {
  class Client extends EventEmitter {
    readonly tables: Record<string, Store> = {}
    onclose = () => {}
    table(name: string): Store {
      this.tables[name] ??= new Store()
      return this.tables[name]
    }
  }
  const body = async (sim: Sim) => {
    const client = await readSeeded(sim, new Client())
    client.on('error', () => {}).onclose = () => {}
    await client.table('a').put('key', 1)
  }
  expect(await listWarnings(body)).toEqual([])
})

test('a failure that sharing may have caused has the warning', async () => {
  const test = runOnce(async (sim) => {
    const row = await readSeeded(sim, new PrivateCounter())
    row.increment()
    expect(row.count).toBe(0)
  })
  await expect(test).rejects.toThrow('[shared-with-fake:db/PrivateCounter]')
})

class Settable {
  #count = 0
  set count(count: number) {
    this.#count += count
  }
}

async function saveSettables(sim: Sim): Promise<Settable[]> {
  const rows = Array.from({ length: 10 }, () => new Settable())
  await sim.fake('db', new Store<Settable[]>()).put('a', rows)
  return rows
}

test('a change through a setter is refused for a recent row', async () => {
  const test = runOnce(async (sim) => Object.assign((await saveSettables(sim))[9], { count: 1 }))
  await expect(test).rejects.toThrow(undelivered)
})

test.for<[string, (sim: Sim) => unknown]>([
  [
    'who changed an old row through a setter',
    async (sim) => Object.assign((await saveSettables(sim))[0], { count: 1 }),
  ],
  [
    'whether a fake with many closures holds a row',
    (sim) => {
      const createTable = (rows: Row[] = []) => ({ save: async (row: Row) => rows.push(row) })
      return changeAfterSave(
        sim.fake(
          'db',
          Array.from({ length: 70 }, () => createTable()),
        )[69],
      )
    },
  ],
  [
    "whether an entity's closure has changed",
    async (sim) => {
      let count = 0
      const db = sim.fake('db', new Store<object>())
      await db.put('a', { increment: () => count++ })
      await db.get('a')
    },
  ],
  [
    'whether a row was held when it changed, after many that were not',
    async (sim) => {
      const db = sim.fake('db', Object.assign(new Store<Row>(), { async save() {} }))
      for (let count = 0; count < 10; count++) await changeAfterSave(db)
      const row = new PrivateCounter()
      await db.put('a', row)
      row.increment()
      await db.put('a', row)
    },
  ],
])('there is a warning if it is unknown %s', async ([, body]) =>
  expect(await listWarnings(body)).toEqual(warning),
)

test('the test may fill a table that the fake has returned', async () => {
  const body = async (sim: Sim) => {
    const table = new Store()
    const client = await readSeeded(sim, table)
    await table.put('a', 1)
    expect(await client.get('a')).toBe(1)
  }
  expect(await listWarnings(body)).toEqual([])
})

test('the test may fill such a table after its code has used it', async () => {
  const body = async (sim: Sim) => {
    const table = new Store()
    const client = await readSeeded(sim, table)
    await client.put('a', 1)
    expect(client.peek('a')).toBe(1)
    await table.put('a', 2)
    expect(await client.get('a')).toBe(2)
  }
  expect(await listWarnings(body)).toEqual([])
})

const finishJob = (read: string, create: () => Row) => async (sim: Sim) => {
  const stored = create()
  const jobs = sim.fake('db', { [read]: async () => stored })
  const job = await jobs[read]()
  await job.increment()
  expect(stored.count).toBe(1)
}

describe.for(['findNext', 'claimNext'])('a result of %s', (read) => {
  test.for<[string, () => Row]>([
    ['AsyncCounter', () => new AsyncCounter()],
    ['ArrowCounter', () => new ArrowCounter()],
    ['Object', createClosureCounter],
  ])('that is an %s must be saved, unless the test declares a handle', async ([type, create]) => {
    const body = finishJob(read, create)
    const key = `shared-with-fake:db/${type}` as const
    const { message } = await catchFailure(runOnce(body))
    expect(message).toContain(undelivered)
    expect(message).toContain(`{ '${key}': 'off' }`)
    await runOnce(body, { diagnostics: { [key]: 'off' } })
    await runOnce(body, { diagnostics: { 'shared-with-fake': 'off' } })
    const other = runOnce(body, { diagnostics: { 'shared-with-fake:db/Lock': 'off' } })
    await expect(other).rejects.toThrow(undelivered)
  })

  test('that its async method changes gets a warning', async () => {
    expect(await listWarnings(finishJob(read, () => new AsyncMutator()))).toEqual(warning)
  })
})

test.for<[string, (order: { lines: number[]; list(): { items: number[] } }) => unknown]>([
  ['a getter', (order) => order.lines.push(1)],
  ['the result of a method', (order) => order.list().items.push(1)],
])("an unsaved change to a result's state through %s is refused", async ([, change]) => {
  class Lines {
    readonly items: number[] = []
  }
  const test = runOnce(async (sim) => {
    const lines = new Lines()
    const order = await readSeeded(sim, {
      get lines() {
        return lines.items
      },
      list: () => lines,
      count: () => lines.items.length,
    })
    order.count()
    change(order)
  })
  await expect(test).rejects.toThrow(undelivered)
})

function createAsyncList(): Row {
  const items: number[] = []
  return { count: 0, increment: async () => items.push(1) }
}

const forgetSave =
  (read: () => () => Row, wrap: <Fake extends object>(fake: Fake) => Fake) => async (sim: Sim) => {
    const getRow = read()
    const row = await sim.fake('db', wrap({ ofId: async () => getRow(), async add() {} })).ofId()
    await row.increment()
  }

test.for<[string, () => Row, <Fake extends object>(fake: Fake) => Fake]>([
  ['an async method that changes a list', createAsyncList, (fake) => fake],
  ['an async method, behind a proxy', () => new AsyncMutator(), (fake) => new Proxy(fake, {})],
  ['a closure, behind a proxy', createClosureCounter, (fake) => new Proxy(fake, {})],
  ['private fields, behind a proxy', () => new PrivateCounter(), (fake) => new Proxy(fake, {})],
  [
    "private fields, in a proxy's handler",
    () => new PrivateCounter(),
    (fake) => new Proxy({} as typeof fake, { get: (_, key) => Reflect.get(fake, key) }),
  ],
])('a changed row with %s gets a note, unless it is a copy', async ([, create, wrap]) => {
  const strict = { diagnostics: { 'unchecked-row': 'error' } } as const
  const readStored = () => {
    const stored = create()
    return () => stored
  }
  expect(await listWarnings(forgetSave(readStored, wrap))).toEqual([])
  await expect(runOnce(forgetSave(readStored, wrap), strict)).rejects.toThrow('[unchecked-row:db/')
  await runOnce(
    forgetSave(() => create, wrap),
    strict,
  )
})

test("a document's nested change does not reach a row behind a proxy", () =>
  runOnce(async (sim) => {
    const row = { tags: ['a'] }
    const db = sim.fake('db', new Proxy({ get: async () => ({ ...row, async validate() {} }) }, {}))
    const document = await db.get()
    document.tags.push('b')
    await document.validate()
    expect(row.tags).toEqual(['a'])
  }))
