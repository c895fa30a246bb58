import { races } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { listWarnings, runOnce } from '../run-once.ts'
import { drops, listCallNames, retry, search } from './stores.ts'

const addItems = (checksVersion: boolean) => async (sim: Sim) => {
  let row = { version: 0, items: [] as string[] }
  const carts = sim.fake('db', {
    find: async () => ({
      ...row,
      async save() {
        if (checksVersion && this.version !== row.version) return false
        row = { version: this.version + 1, items: this.items }
        return true
      },
    }),
  })
  const add = async (item: string) => {
    const cart = await carts.find()
    cart.items.push(item)
    if (!(await cart.save())) await add(item)
    cart.items.push('unsaved')
  }
  await Promise.all([add('a'), add('b')])
  expect(row.items.toSorted()).toEqual(['a', 'b'])
}

test("a document that has the stored row's list loses an update, unless it has a version", {
  tags: 'slow',
}, async () => {
  await expect(search(races(), addItems(false))).rejects.toThrow('to deeply equal')
  await search(races(), addItems(true))
  expect(await listWarnings(addItems(true))).toEqual([])
})

test("a document's methods and getters see its caller's changes, and the caller theirs", () =>
  runOnce(async (sim) => {
    const db = sim.fake('db', {
      async find() {
        const lines: { count: number }[] = []
        return {
          lines,
          get size() {
            return lines.length
          },
          add: async () => lines.push({ count: lines[0].count }),
        }
      },
    })
    const order = await db.find()
    const line = { count: 1 }
    const { lines } = order
    lines.push(line)
    expect(order.size).toBe(1)
    line.count++
    await order.add()
    expect(lines).toEqual([{ count: 2 }, { count: 2 }])
  }))

test('a job with methods is redelivered without the changes of its failed handler', () =>
  runOnce(async (sim) => {
    const job = { data: { to: ['a'] }, queue: { async touch() {} } }
    const queue = sim.fake('queue', {
      consume: async (handle: (each: typeof job) => unknown) => handle(job),
    })
    const failing = queue.consume(async ({ data, queue }) => {
      data.to.shift()
      await queue.touch()
      throw new Error('failed')
    })
    await expect(failing).rejects.toThrow('failed')
    expect(await queue.consume(async ({ data }) => data.to.shift())).toBe('a')
    expect(job.data.to).toEqual([])
  }))

test('a lost acknowledgement loses the changes to its job', { tags: 'slow' }, async () => {
  const test = search(drops, async (sim) => {
    const jobs = [{ isCharged: false }]
    const queue = sim.fake('queue', {
      async consume(handle: (job: (typeof jobs)[0]) => unknown) {
        for (; jobs.length > 0; jobs.shift()) await handle(jobs[0])
      },
    })
    let charges = 0
    await retry(() =>
      queue.consume(async (job) => {
        if (!job.isCharged) charges++
        job.isCharged = true
      }),
    )
    expect(charges).toBe(1)
  })
  await expect(test).rejects.toThrow('expected 2 to be 1')
})

class User {
  async checkPassword(): Promise<void> {}
  async rename(): Promise<void> {
    await this.save()
  }
  async save(): Promise<void> {}
}

test("a fault at a row's method comes with advice that works", { tags: 'slow' }, async () => {
  const logIn = (local: string[]) =>
    search(drops, async (sim) => {
      const users = sim.fake('db', { find: async () => new User() }, { local })
      await (await retry(() => users.find())).checkPassword()
    })
  await expect(logIn([])).rejects.toThrow("{ local: ['find.checkPassword'] }")
  await logIn(['find.checkPassword'])
})

test('a local method makes calls through this', async () => {
  const names = await listCallNames(async (sim) => {
    const users = sim.fake('db', { find: async () => new User() }, { local: ['rename'] })
    await (await users.find()).rename()
  })
  expect(names.filter((name) => name.startsWith('find.'))).toEqual(['find.save'])
})

test('a report names an edit that was lost with an error, and its advice works', async () => {
  const discardAndThrow = (createJob: () => { isDiscarded: boolean; discard?(): unknown }) =>
    runOnce(async (sim) => {
      const stored = createJob()
      const queue = sim.fake('queue', {
        run: async (handle: (job: typeof stored) => unknown) => handle(stored),
      })
      const failing = queue.run(async (job) => {
        if (job.discard) await job.discard()
        else job.isDiscarded = true
        throw new Error('failed')
      })
      await failing.catch(() => {})
      expect(stored.isDiscarded).toBe(true)
    })
  await expect(discardAndThrow(() => ({ isDiscarded: false }))).rejects.toThrow('and then threw')
  await discardAndThrow(() => ({
    isDiscarded: false,
    async discard() {
      this.isDiscarded = true
    },
  }))
})
