import { createRequire } from 'node:module'
import { minutes } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { betterSqlite3, drivers } from './drivers.mjs'
import { runSimulated, writeScript } from './programs.ts'

const run = (body: (sim: Sim) => unknown, seed = 1) =>
  simulated({ seed, corpus: false, until: minutes(10) }, async (sim) => {
    await body(sim)
  })

const value = (db, sql: string) => Object.values(db.prepare(sql).get())[0]

describe.each(drivers)('%s', (driver) => {
  const library = createRequire(import.meta.url)(driver === 'node:sqlite' ? driver : betterSqlite3)
  const open = () => new (library.DatabaseSync ?? library)(':memory:')

  it('has the virtual time in inline code', () =>
    run(async (sim) => {
      const db = open()
      db.exec(`create table t (n, a default current_timestamp, b default (unixepoch()));
        create view v as select datetime('now', '+1 day'); insert into t (n) values (1)`)
      await sim.sleep(minutes(2))
      db.exec('insert into t (n) values (2)')
      expect(db.prepare('select * from t').all().map(Object.values)).toEqual([
        [1, '2025-01-01 00:00:00', 1_735_689_600],
        [2, '2025-01-01 00:02:00', 1_735_689_720],
      ])
      expect(value(db, 'select * from v')).toBe('2025-01-02 00:02:00')
      const [row] = db.prepare("select strftime('%H:%M') as time").iterate()
      expect(row.time).toBe('00:02')
    }))

  it('has the real time in a shared connection only outside a run', async () => {
    const db = open()
    const read = db.prepare('select unixepoch() as now')
    await run(() => expect(read.get().now).toBe(1_735_689_600))
    const before = Math.floor(Date.now() / 1_000)
    expect(read.get().now).toBeGreaterThanOrEqual(before)
    expect(value(db, 'select length(randomblob(3))')).toBe(3)
  })

  it('draws random values from the seed', async () => {
    const draw = async (seed: number) => {
      let drawn: unknown
      await run(() => (drawn = value(open(), 'select random() || hex(randomblob(8))')), seed)
      return drawn
    }
    expect(await draw(1)).toBe(await draw(1))
    expect(await draw(1)).not.toBe(await draw(2))
  })

  it("keeps the user's own functions", () =>
    run(() => {
      const db = open()
      db.function('RANDOM', () => 4)
      expect(value(db, 'select random()')).toBe(4)
    }))

  it("rejects 'now' where SQLite does", async () => {
    const attempt = () => {
      const db = open()
      db.exec(
        "create table t (at check (at < date('now'))); create table u (at, day as (date(at)))",
      )
      const insert = db.prepare("insert into t values ('2020')")
      const scripts = [
        "insert into u values (date('now'))",
        "select 1; insert into t values ('2020')",
      ]
      return [() => insert.run(), ...scripts.map((sql) => () => db.exec(sql))].map((call) => {
        try {
          call()
          return null
        } catch ({ name, code, message }) {
          return [name, code, message]
        }
      })
    }
    const real = attempt()
    expect(real[0]![2]).toContain('non-deterministic')
    await run(() => expect(attempt()).toEqual(real))
  })

  it('has the virtual time after it is opened again', () =>
    run(() => {
      const db = open()
      db.exec('select 1')
      db.close()
      if (driver === 'node:sqlite') db.open()
      expect(value(driver === 'node:sqlite' ? db : open(), 'select date()')).toBe('2025-01-01')
    }))

  it('refuses local time in a program that is not in UTC', () => {
    const code = `log(value(new Database(':memory:'), "select time('now', 'localtime')"))`
    const script = writeScript(driver, code)
    expect(runSimulated(script, { env: { TZ: 'UTC' } })).toEqual(['"00:00:00"'])
    expect(() => runSimulated(script, { env: { TZ: 'Asia/Tokyo' } })).toThrow('Asia/Tokyo')
  })
})
