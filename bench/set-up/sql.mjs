import { races } from 'lightcone'
import { postgres } from 'lightcone/databases'
import pg from 'pg'
import { expect, test } from 'vitest'
import { measureSimulated } from './meter.mjs'

const untouchedTables = Array.from(
  { length: Number(process.env.TABLES) },
  (_, index) => `create table t${index} (id serial primary key, name text unique, owner int);
    create index on t${index} (owner);`,
)
const db = await postgres({
  setup: `${untouchedTables.join('')}
    create table accounts (id int primary key, balance int); insert into accounts values (1, 100)`,
})

async function withdraw(amount) {
  const client = new pg.Client({ host: 'db', user: 'postgres' })
  await client.connect()
  await client.query('begin')
  const { rows } = await client.query('select balance from accounts where id = 1 for update')
  await client.query('update accounts set balance = $1 where id = 1', [rows[0].balance - amount])
  await client.query('commit')
  await client.end()
}

test('no withdrawal is lost', () =>
  measureSimulated({ faults: [races()] }, async (sim) => {
    sim.node('db', db)
    await Promise.all([withdraw(10), withdraw(20)])
    expect(db.query('select balance from accounts')).toEqual([{ balance: 70 }])
  }))
