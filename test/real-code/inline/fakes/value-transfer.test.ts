import type { Sim } from 'lightcone/inline'
import { describe, expect, test } from 'vitest'
import { listWarnings } from '../run-once.ts'
import { valueKinds } from './value-kinds.ts'

class Cell {
  row = undefined as never
  async put(row: never) {
    this.row = row
  }
  async get() {
    return this.row
  }
  async lend(work: (row: never) => unknown) {
    await work(this.row)
  }
  async compute(work: () => unknown) {
    this.row = (await work()) as never
  }
  async populate(holder: object) {
    Object.assign(holder, { row: this.row })
  }
}

type Way = (db: Cell, value: never, change: (value: never) => void) => Promise<unknown>

const failAfter = (change: (value: never) => void) => async (row: never) => {
  change(row)
  throw new Error('not acknowledged')
}

/** Each passes a stored value, and has the service change it without a call that delivers it. */
const ways: Record<string, Way> = {
  'an argument': async (_, value, change) => change(value),
  'a result': async (db, _, change) => change(await db.get()),
  "an async callback's argument": (db, _, change) => db.lend(failAfter(change)).catch(() => {}),
  'the argument of a callback that returns a promise': (db, _, change) =>
    db.lend((row) => failAfter(change)(row)).catch(() => {}),
  "a callback's result": async (_, value, change) => change(value),
  'an assigned field': async (db, _, change) => {
    const holder = { row: undefined as never }
    await db.populate(holder)
    change(holder.row)
  },
}

describe.for(valueKinds)('$name', ({ passing, create, increment, read }) => {
  function createBody(way: string, isSaved: boolean) {
    return async (sim: Sim) => {
      const cell = new Cell()
      const db = sim.fake('db', cell)
      let value = create() as never
      await (way === "a callback's result" ? db.compute(async () => value) : db.put(value))
      await ways[way]!(db, value, (row) => {
        increment(row)
        value = row
      })
      if (isSaved) await db.put(value)
      expect(read(cell.row)).toBe(isSaved || passing === 'shared' ? 1 : 0)
    }
  }
  const warnings = passing === 'shared' ? [expect.stringMatching(/^shared-with-fake:db\//)] : []

  test.for(Object.keys(ways))('as %s never passes with an unsaved change', async (way) => {
    const result = listWarnings(createBody(way, false))
    if (passing === 'shared') await expect(result).rejects.toThrow('no call delivered that change')
    else expect(await result).toEqual([])
  })

  test.for(Object.keys(ways))('as %s can be changed and saved', async (way) => {
    expect(await listWarnings(createBody(way, true))).toEqual(warnings)
  })

  test('can be edited by a callback that returns', async () => {
    const body = async (sim: Sim) => {
      const cell = new Cell()
      const db = sim.fake('db', cell)
      await db.put(create() as never)
      await db.lend(async (row) => {
        increment(row)
      })
      expect(read(cell.row)).toBe(1)
    }
    expect(await listWarnings(body)).toEqual(warnings)
  })
})
