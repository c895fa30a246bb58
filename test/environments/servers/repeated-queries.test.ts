import { always, seconds } from 'lightcone'
import { postgres } from 'lightcone/databases'
import { simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { connect } from './plain-servers.mjs'

const db = await postgres({
  setup: `create table items (id int);
    create function guarded() returns timestamptz language plpgsql
      as 'begin return now(); exception when others then return null; end';
    create view clock as select guarded()`,
})

const run = (body, options = {}) =>
  simulated({ seed: 1, corpus: false, diagnostics: 'error', ...options }, async (sim) => {
    sim.node('db', db)
    await body(sim, await connect({ host: 'db' }))
  })

it('a repeated query agrees with a new one after every event', () =>
  run(async (sim, client) => {
    let count = 0
    for (const sql of ['select * from items', 'select * from clock'])
      sim.always(() => expect(db.query(sql).splice(0)).toEqual(db.query(`${sql} as t${count++}`)))
    await client.query('insert into items values (1)')
    const before = db.query('select * from clock')
    await sim.sleep(seconds(1))
    expect(db.query('select * from clock')).not.toEqual(before)
  }))

it('outside a condition, every query reaches the server', () =>
  simulated({ seed: 1, corpus: false, deepHash: false }, (sim) => {
    sim.node('db', db)
    expect(db.query('select random()')).not.toEqual(db.query('select random()'))
  }))

describe('an invariant whose table stays locked', () => {
  const isEmpty = () => db.query('select from items').length === 0
  const insert = 'insert into items values (1)'

  /** The table is never readable after the writer's statement, since the lock is first in line. */
  const lockBehind = (ending) => async (sim, writer) => {
    const locker = await connect({ host: 'db' })
    await writer.query(`begin; ${insert}`)
    const locked = locker.query(`begin; lock table items; ${insert}`)
    await sim.sleep(seconds(1))
    await writer.query(ending)
    await locked
  }

  it.each([
    [
      'sim.always',
      (body) =>
        run((sim, client) => {
          sim.always(() => isEmpty() || 'no item exists')
          return body(sim, client)
        }),
    ],
    ['holds', (body) => run(body, { holds: [always('no item exists', db, isEmpty)] })],
  ])('is checked on the committed rows at the end, in %s', async (_, check) => {
    await expect(check(lockBehind('commit'))).rejects.toThrow('no item exists')
    await check(lockBehind('rollback'))
  })
})
