import { execFileSync } from 'node:child_process'
import { postgres } from 'lightcone/databases'
import { allowRealServers, simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { connect, startPlainPostgres } from './plain-servers.mjs'

allowRealServers()

const text = "it's; é\n\\.\ncurrent_date"

async function createDump() {
  const plain = await startPlainPostgres()
  try {
    const admin = await connect(plain.config)
    for (const sql of [
      'create role shop login',
      'create role reader',
      'create database shop owner shop',
    ])
      await admin.query(sql)
    const client = await connect({ ...plain.config, user: 'shop', database: 'shop' })
    await client.query(`create extension pgcrypto; alter database shop set work_mem = '7MB';
      create table notes (id serial primary key, text text, day date default current_date);
      grant select on notes to reader`)
    await client.query('insert into notes (text) values ($1)', [text])
    const args = ['--create', '-h', plain.config.host, '-p', '5432', '-U', 'postgres', 'shop']
    return execFileSync('pg_dump', args, { encoding: 'utf8' })
  } finally {
    await plain.stop()
  }
}

it('loads the output of pg_dump, with its owners, grants and settings', async () => {
  // With the byte order mark and the line ends of a checkout on Windows.
  const db = await postgres({ setup: `\ufeff${await createDump()}`.replaceAll('\n', '\r\n') })
  await simulated({ seed: 1, corpus: false }, async (sim) => {
    sim.node('db', db)
    const [owner, reader] = await Promise.all(
      ['shop', 'reader'].map((user) => connect({ host: 'db', database: 'shop', user })),
    )
    expect((await reader.query('select text from notes')).rows).toEqual([{ text }])
    await expect(reader.query('delete from notes')).rejects.toMatchObject({ code: '42501' })
    await owner.query('create table other (); comment on database shop is null')
    const { rows } = await owner.query(
      "insert into notes default values returning id, day::text, current_setting('work_mem') as memory",
    )
    expect(rows).toEqual([{ id: 2, day: '2025-01-01', memory: '7MB' }])
  })
})

it('gives a function the clock of the runs, and serves psql in the chosen locale', async () => {
  const db = await postgres({
    locale: 'C.UTF-8',
    async setup(connectionString) {
      const input = 'create table jobs (at timestamptz);\ncopy jobs from stdin;\nnow\n\\.\n'
      execFileSync('psql', ['-X', connectionString], { input })
      const client = await connect({ connectionString })
      await client.query('insert into jobs values ($1), ($2)', [new Date(), new Date(Date.now())])
      await client.end()
    },
  })
  expect(db.query("select from jobs where at = now() and 'É' ilike 'é'")).toHaveLength(3)
  expect(Date.now()).toBeGreaterThan(Date.UTC(2025, 1))
})
