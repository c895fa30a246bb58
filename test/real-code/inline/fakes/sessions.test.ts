import { crash, kill, seconds, serviceFaults } from 'lightcone'
import { expect, test } from 'vitest'
import { runOnce } from '../run-once.ts'
import { addPairs, drops, search, sleep, wholePairs } from './stores.ts'

test('a transaction on a connection survives all faults', { tags: 'slow' }, () =>
  search(serviceFaults(), async (sim) => {
    const rows = await addPairs(sim, async (pool, work) => {
      const connection = await pool.getConnection()
      try {
        await work(connection)
        await connection.commit()
      } catch (error) {
        await connection.rollback()
        throw error
      } finally {
        connection.release()
      }
    })
    expect(rows.join()).toMatch(wholePairs)
  }),
)

test.for(['release', 'commit'])('a session that %s has ended is not disposed of', (method) =>
  runOnce(async (sim) => {
    const disposed: string[] = []
    const db = sim.fake('db', {
      open: async (name: string): Promise<Record<PropertyKey, () => unknown>> => ({
        [method]: async () => {},
        [Symbol.dispose]: () => disposed.push(name),
      }),
    })
    const api = sim.node('api', () => Promise.all([db.open('ended'), db.open('open')]))
    await api.run(([session]) => session[method]!())
    await sim.inject(kill('api'))
    await sim.sleep(seconds(2))
    expect(disposed).toEqual(['open'])
  }),
)

test('a lost session fails the calls that get it as an argument, and is disposed of before it ends', () =>
  runOnce(async (sim) => {
    const steps: string[] = []
    const db = sim.fake('db', {
      startSession: () => ({
        endSession: () => steps.push('end'),
        [Symbol.dispose]: () => steps.push('dispose'),
      }),
      insert: async (_options: object) => 'inserted',
    })
    const session = db.startSession()
    await db.insert({ session })
    await sim.inject(crash('db', { lasts: seconds(1) }))
    await sim.sleep(seconds(2))
    await expect(db.insert({ session })).rejects.toThrow('The connection to db failed')
    expect(await db.insert({})).toBe('inserted')
    session.endSession()
    await sim.sleep(1)
    expect(steps).toEqual(['dispose', 'end'])
  }))

test('the loss of a connection that the fake cannot clean up is refused', async () => {
  const test = search(drops, async (sim) => {
    const pool = sim.fake('db', { connect: async () => ({ async query() {}, release() {} }) })
    await pool.connect().catch(() => {})
    await sim.endFaults()
  })
  await expect(test).rejects.toThrow(/db\.connect\(\) returned.*\[Symbol\.dispose\]/)
})

test.for(['synchronous', 'async'])(
  'a %s release that an error skips is found, and its fix passes',
  { tags: 'slow' },
  async (kind) => {
    const run = (isFixed: boolean) =>
      search(serviceFaults(), async (sim) => {
        let usedCount = 0
        const release = kind === 'async' ? async () => usedCount-- : () => usedCount--
        const pool = sim.fake('db', {
          async connect() {
            usedCount++
            await sleep(100)
            return { async query() {}, release, [Symbol.dispose]() {} }
          },
        })
        const query = async () => {
          const connection = await pool.connect()
          await connection.query().catch((error) => (isFixed ? sleep(10) : Promise.reject(error)))
          await connection.release()
        }
        await sim
          .node('api', () => {})
          .run(query)
          .catch(() => {})
        await sim.endFaults()
        expect(usedCount).toBe(0)
      })
    await expect(run(false)).rejects.toThrow('1 to be +0')
    await run(true)
  },
)

test.for([
  ['release', 'lost', 'release broken'],
  ['destroy', 'lost', 'destroy broken'],
  ['end', 'lost', 'end broken'],
  [Symbol.asyncDispose, 'lost', 'asyncDispose'],
  [Symbol.dispose, 'lost', 'release'],
  [Symbol.dispose, 'open', 'release'],
] as const)('%s on a connection that is %s ends with "%s"', ([method, state, closing]) =>
  runOnce(async (sim) => {
    const steps: string[] = []
    const pool = sim.fake('db', {
      connect: async () => ({
        release: (reason = '') => steps.push(`release ${reason}`.trim()),
        destroy: (reason: string) => steps.push(`destroy ${reason}`),
        async end(reason: string) {
          steps.push(`end ${reason}`)
          throw new Error('already closed')
        },
        [Symbol.asyncDispose]: async () => steps.push('asyncDispose'),
        [Symbol.dispose]: () => steps.push('dispose'),
      }),
    })
    const connection = await pool.connect()
    if (state === 'lost') await sim.inject(crash('db', { lasts: seconds(1) }))
    await sim.sleep(seconds(2))
    const result = connection[method]('broken')
    if (method === 'end' || method === Symbol.asyncDispose)
      await expect(result).rejects.toThrow('The connection to db failed')
    if (state === 'lost') await sim.sleep(1)
    expect(steps).toEqual(['dispose', closing])
  }),
)

test('a closing method that is running when its connection is lost is not called again', () =>
  runOnce(async (sim) => {
    let count = 0
    const end = async () => {
      count++
      await sleep(2_000)
    }
    const pool = sim.fake('db', { connect: async () => ({ end, [Symbol.dispose]() {} }) })
    const ended = (await pool.connect()).end().catch(() => 'failed')
    await sim.until(() => count > 0)
    await sim.inject(crash('db', { lasts: seconds(1) }))
    await sim.sleep(seconds(3))
    expect([await ended, count]).toEqual(['failed', 1])
  }))

test('await using does not release a lost connection that its disposal has released', () =>
  runOnce(async (sim) => {
    let count = 0
    const connect = async () => ({
      [Symbol.dispose]: () => count++,
      [Symbol.asyncDispose]: async () => count++,
    })
    const connection = await sim.fake('db', { connect }).connect()
    await sim.inject(crash('db', { lasts: seconds(1) }))
    await connection[Symbol.asyncDispose]().catch(() => {})
    await sim.sleep(seconds(2))
    expect(count).toBe(1)
  }))
