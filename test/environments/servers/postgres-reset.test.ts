// Compares the reset that reuses files with the full copy, to which it falls back.

import { appendFileSync, lstatSync, mkdirSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { crash, deploy, ms, seconds, wipe } from 'lightcone'
import { postgres } from 'lightcone/databases'
import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { connect } from './plain-servers.mjs'

const tables = ['plain', 'unlogged', 'elsewhere']
const columns = '(id serial primary key, n int, note text)'
const schema = [
  'set allow_in_place_tablespaces = on',
  "create tablespace other location ''",
  `create table plain ${columns}; create unlogged table unlogged ${columns};
    create table elsewhere ${columns} tablespace other;
    create sequence counter cache 5; create type mood as enum ('calm'); create role tenant`,
  ...tables.map((table) => `insert into ${table} (n) select generate_series(1, 300)`),
]

const listStatements = (table: string, n: number) => [
  `insert into ${table} (n) values (${n}) returning id, ctid`,
  `insert into ${table} (note) select string_agg(md5(g::text), '') from generate_series(1, 400) g`,
  `update ${table} set n = n + 1 where id = ${n} returning ctid`,
  `delete from ${table} where id > ${n}`,
  `select id from ${table} where id = ${n} for update`,
  `truncate ${table} restart identity`,
  `select nextval('counter'), nextval('${table}_id_seq')`,
  `select setval('${table}_id_seq', ${1000 + n})`,
  `alter sequence counter restart with ${n}`,
  `alter table ${table} add column extra int default ${n}`,
  `alter table ${table} alter n type bigint`,
  `alter table ${table} set ${n % 2 ? 'logged' : 'unlogged'}`,
  `alter table ${table} set tablespace ${n % 2 ? 'other' : 'pg_default'}`,
  `create index on ${table} (n)`,
  `drop table ${table}; create table ${table} ${columns}`,
  `create ${n % 2 ? 'temporary' : ''} table added as table ${table}`,
  `alter type mood add value 'level ${n}'`,
  `grant select on ${table} to tenant; create role visitor`,
  `alter database app set work_mem = '${n}MB'`,
  'alter database app set tablespace other',
  `select lo_from_bytea(${n}, 'data')`,
  `vacuum analyze ${table}`,
  `vacuum full ${table}`,
  // This also replaces the files that map and cache the catalogs.
  'vacuum full pg_class',
  // Larger than the server's buffers, so that it writes out the changes of other tables.
  `create unlogged table filler (text text) with (fillfactor = 10);
    insert into filler select repeat('x', 900) from generate_series(1, 2500)`,
  'checkpoint',
  'begin',
  'commit',
  'rollback',
]

const stateQueries = [
  ...tables.map((table) => `select md5(string_agg(ctid || t::text, '')) from ${table} t`),
  'select sequencename, last_value from pg_sequences order by 1',
  `select relname, relnatts, relpersistence, reltuples, relacl, pg_relation_size(oid)
    from pg_class where relnamespace = 'public'::regnamespace order by 1`,
  `select enum_range(null::mood), current_setting('work_mem'), (select count(*) from pg_roles),
    (select count(*) from pg_largeobject)`,
]

const runFolder = 'base/16384'
const differingFilesSql = `select name from pg_database, concat('base/', oid) folder,
    lateral (select pg_ls_dir(folder) union select pg_ls_dir('${runFolder}')) files (name)
  where datname = 'lightcone_setup'
    and pg_read_binary_file(folder || '/' || name, 0, 1e7::int, true)
      is distinct from pg_read_binary_file('${runFolder}/' || name, 0, 1e7::int, true)`

async function startServer() {
  let folder = ''
  const db = await postgres({
    async setup(url) {
      folder = dirname(new URL(url).searchParams.get('host')!)
      const client = await connect({ connectionString: url })
      for (const sql of schema) await client.query(sql)
      await client.end()
    },
  })
  const reusesFiles = () => lstatSync(`${folder}/data/${runFolder}`).isSymbolicLink()
  return { db, folder, reusesFiles }
}

/** Returns a function that gives the rows of a statement, or the code of its error. */
async function open() {
  const client = await connect({ host: 'db', user: 'postgres', lock_timeout: 100 })
  return (text: string) =>
    client.query({ text, rowMode: 'array' }).then(
      ({ rows }) => rows,
      ({ code }) => code,
    )
}

async function readState() {
  const query = await open()
  const results: unknown[] = []
  for (const sql of stateQueries) results.push(await query(sql))
  return results
}

/** Returns all results and hashes. Runs may end with open transactions. */
async function runGeneratedStatements({ db }, seeds: number) {
  const results: unknown[] = []
  let firstState: unknown[] | undefined
  const draw = (count: number) => Math.floor(Math.random() * count)
  const pick = (items) => items[draw(items.length)]
  const options = { seeds, corpus: false as const, budget: ms(1), until: seconds(2000) }
  const runs = await simulated(options, async (sim) => {
    sim.node('db', db)
    expect(db.query(differingFilesSql)).toEqual([])
    const sizes = `select distinct pg_database_size(name) from unnest('{app,lightcone_setup}'::name[]) name`
    expect(db.query(sizes)).toHaveLength(1)
    const state = await readState()
    firstState ??= state
    expect(state).toEqual(firstState)
    let sessions = [await open(), await open()]
    for (let left = draw(25); left >= 0; left--)
      if (draw(12) > 0) {
        const sql = pick(listStatements(pick(tables), 1 + draw(300)))
        results.push([sql, await pick(sessions)(sql)])
      } else {
        const lasts = seconds(1)
        await sim.inject(pick([crash('db', { lasts }), wipe('db', { lasts }), deploy('db')]))
        await sim.sleep(seconds(40))
        sessions = [await open(), await open()]
      }
    results.push(await readState())
  })
  expect(firstState).toEqual(stateQueries.map(() => expect.any(Array)))
  return { results, hashes: runs.map(({ hash }) => hash) }
}

it('generated statements and crashes give the same runs as on full copies', async () => {
  const [reusing, copying] = [await startServer(), await startServer()]
  writeFileSync(`${copying.folder}/data/lightcone_run`, 'This takes the name of the folder.')
  const seeds = Number(process.env.LIGHTCONE_RESET_SEEDS ?? 30)
  expect(await runGeneratedStatements(reusing, seeds)).toEqual(
    await runGeneratedStatements(copying, seeds),
  )
  expect([reusing.reusesFiles(), copying.reusesFiles()]).toEqual([true, false])
})

it('a reset notices a new size without a new time, and an error leads to full copies', async () => {
  const server = await startServer()
  const before = await runGeneratedStatements(server, 2)
  const path = `${server.folder}/data/${runFolder}/PG_VERSION`
  const { atime, mtime } = lstatSync(path)
  appendFileSync(path, '\n')
  utimesSync(path, atime, mtime)
  await runGeneratedStatements(server, 1)
  expect(server.reusesFiles()).toBe(true)
  mkdirSync(`${server.folder}/data/${runFolder}/not-a-file`)
  expect(await runGeneratedStatements(server, 2)).toEqual(before)
  expect(server.reusesFiles()).toBe(false)
})

it.each([
  ['ignore writes', "'2000-01-01 UTC'"],
  ['cannot be set', 'now()'],
])('modification times that %s lead to full copies', async (_, time) => {
  const server = await startServer()
  const client = await connect({ host: server.folder, user: 'postgres', database: 'template1' })
  await client.query(`alter function pg_stat_file(text) rename to real_stat_file;
    create function pg_catalog.pg_stat_file(text, out size int8, out modification timestamptz)
      language sql as $$ select size, ${time}::timestamptz from real_stat_file($1) $$`)
  await client.end()
  await runGeneratedStatements(server, 2)
  expect(server.reusesFiles()).toBe(false)
})
