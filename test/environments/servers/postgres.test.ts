import knex from 'knex'
import { always, clog, constant, crash, ms, seconds, wipe } from 'lightcone'
import { postgres } from 'lightcone/databases'
import { allowRealServers, simulated } from 'lightcone/inline'
import pg from 'pg'
import postgresJs from 'postgres'
import { describe, expect, it } from 'vitest'
import { connect, schema, startPlainPostgres } from './plain-servers.mjs'

allowRealServers()

const db = await postgres({
  async setup(url) {
    const sql = postgresJs(url, { onnotice() {} })
    await sql.unsafe(`${schema};
      create extension pgcrypto; create extension "uuid-ossp";
      create table events (at timestamptz default current_timestamp, id uuid default uuid_generate_v4());
      create function stamp() returns timestamptz language plpgsql as $$begin return current_timestamp; end$$;
      create function subscribe() returns void language plpgsql as $$begin listen news; end$$;
      create role tenant login; alter role tenant set lock_timeout = '3s';
      grant all on accounts to tenant; alter table accounts enable row level security;
      create policy own on accounts to tenant using (id = 1)`)
    await sql.end()
  },
})

/** Runs one seed, which `simulated` repeats and compares. */
const run = (body, options = {}) =>
  simulated({ seed: 1, corpus: false, budget: ms(1), until: seconds(600), ...options }, (sim) => {
    sim.node('db', db)
    return body(sim)
  })
const open = (user = 'app') => connect({ connectionString: `postgres://${user}@db/app` })
const readCode = (query) => query.then(() => 'ok').catch(({ code }) => code)

describe('time and randomness', () => {
  it('are virtual in keywords, defaults, functions and extensions', () =>
    run(async (sim) => {
      const client = await open()
      await sim.sleep(seconds(300))
      await client.query('insert into events default values')
      const { rows } =
        await client.query(`select at, stamp(), current_timestamp(0), clock_timestamp(),
        /* current_date /* ' */ */ 'current_date' as text, $x$current_date$x$ as "current_date", id,
        age(timestamp '2024-12-31')::text, gen_random_uuid(), gen_random_bytes(20), random(),
        crypt('a', gen_salt('bf')), pg_backend_pid(), localtime from events`)
      for (const name of ['at', 'stamp', 'current_timestamp', 'clock_timestamp'])
        expect(Math.abs(rows[0][name] - Date.now())).toBeLessThan(1_000)
      expect(rows[0]).toMatchObject({
        text: 'current_date',
        current_date: 'current_date',
        age: '1 day',
      })
      expect(rows[0].gen_random_bytes).toHaveLength(20)
    }))

  it('keep now() fixed during a transaction', () =>
    run(async (sim) => {
      const client = await open()
      await client.query('begin')
      await sim.sleep(seconds(5))
      const { rows } = await client.query(
        'select extract(epoch from clock_timestamp() - now())::int as age',
      )
      expect(rows).toEqual([{ age: 5 }])
    }))
})

it.each([
  "select ('now'::text)::timestamp(6) with time zone = now()",
  "select 'now()' = now() and 'now' = localtime and 'now' = current_time and 'now' = localtimestamp",
  "select '{yesterday,today}' = array[current_date - 1, current_date]",
  "select timestamp 'tomorrow 10:00' = '2025-01-02 10:00'",
  { text: 'select $1 = now() and length($2) = 3', values: ['now', 'now'] },
  "create type urgency as enum ('now'); select json_build_object('now', 1) ->> 'now' = '1'",
  'create table q as select 1 as lock_timeout; update q set lock_timeout = 5 returning lock_timeout = 5',
  'select setseed(0); insert into events default values; select setseed(0); select id <> gen_random_uuid() from events',
  'create table t as select generate_series(1, 99) n; select count(*) < 99, sum(n) from t tablesample bernoulli (50)',
  'select true, (select json_agg(d order by oid) from pg_database d), json_agg(c) from pg_class c',
  'create role staff; grant staff to tenant; alter role tenant set work_mem = 99; select true',
])('is true in every run: %s', (query) =>
  run(async () => {
    const { rows } = [await (await open()).query(query)].flat().at(-1)
    expect(Object.values(rows[0])[0]).toBe(true)
  }),
)

it('gives ascending UUIDs of version 7', ({ skip }) => {
  skip(
    db.query("select from pg_proc where proname = 'uuidv7'").length === 0,
    'Needs PostgreSQL 18.',
  )
  return run(async () => {
    const { rows } = await (await open()).query(`select array_agg(n order by id) as list,
      uuid_extract_timestamp(uuidv7('1 day'))::date::text as day
      from (select n, uuidv7() as id from generate_series(1, 6) n) t`)
    expect(rows).toEqual([{ list: [1, 2, 3, 4, 5, 6], day: '2025-01-02' }])
  })
})

describe('two clients that send the same query', () => {
  const insert = "insert into jobs select 'a' where not exists (select from jobs)"

  it.each([
    ['create table if not exists boot ()', '23505'],
    ['create schema if not exists s; create table if not exists s.t ()', '23505'],
    [`do $$begin ${insert}; end$$`, 2],
    [`begin; ${insert}; commit`, 2],
    [`set local lock_timeout = 99; ${insert} -- last`, 2],
    [`lock table jobs; ${insert}`, 1],
  ])('overlap in %s, with the result %s', (sql, expected) =>
    run(
      async () => {
        const clients = await Promise.all([open(), open()])
        const codes = await Promise.all(clients.map((client) => readCode(client.query(sql))))
        expect(codes.find((code) => code !== 'ok') ?? db.query('table jobs').length).toBe(expected)
      },
      { network: { latency: constant(ms(1)) } },
    ),
  )
})

describe('timeouts', () => {
  it.each([
    ["set lock_timeout = '2s'", '55P03', 2],
    ["select set_config('statement_timeout', '4000', false)", '57014', 4],
    ["set lock_timeout = '2s'; reset lock_timeout", 'ok', 10],
    ["begin; set lock_timeout = '2s'; rollback", 'ok', 10],
    ["begin; set local lock_timeout = '2s'; commit", 'ok', 10],
    ['tenant', '55P03', 3],
  ])('after %s, a waiter gets %s in %i s', (sql, code, duration) =>
    run(async () => {
      const [holder, waiter] = [await open(), await open(sql === 'tenant' ? sql : 'app')]
      await holder.query('begin; update accounts set balance = 1')
      if (sql !== 'tenant') await waiter.query(sql)
      setTimeout(() => holder.query('commit'), 10_000).unref()
      const start = Date.now()
      expect(await readCode(waiter.query('update accounts set balance = 2'))).toBe(code)
      expect(Math.round((Date.now() - start) / 1_000)).toBe(duration)
    }),
  )

  it('end a session that is idle in a transaction', () =>
    run(async () => {
      const client = await connect({ host: 'db', idle_in_transaction_session_timeout: 5_000 })
      await client.query('begin; update accounts set balance = 1')
      expect((await new Promise((resolve) => client.once('error', resolve))).code).toBe('25P03')
      expect(db.query('select sum(balance) from accounts')).toEqual([{ sum: 0 }])
    }))
})

describe('a server', () => {
  it('applies the row-level security of a role', () =>
    run(async () => {
      expect((await (await open('tenant')).query('select id from accounts')).rows).toEqual([
        { id: 1 },
      ])
    }))

  it('shows each client the database under its own name, also with TLS', () =>
    run(
      async () => {
        const names = ['shop', 'postgres', 'My "db"']
        const ssl = { rejectUnauthorized: false }
        const clients = await Promise.all(
          names.map((database) => connect({ host: 'db', database, ssl })),
        )
        const sql = 'select datname from pg_database where datname = current_database()'
        for (const [index, client] of clients.entries())
          expect((await client.query(sql)).rows).toEqual([{ datname: names[index] }])
      },
      { diagnostics: { 'not-simulated:database-names': 'off' } },
    ))

  it('reports that two databases of applications share their tables', async () => {
    const openAll = (names) =>
      run(() => Promise.all(names.map((database) => connect({ host: 'db', database }))))
    await expect(openAll(['orders', 'billing'])).rejects.toThrow('share their tables')
    await openAll(['postgres', 'stock', 'stock'])
  })

  it('notifies a client that listens through a function', () =>
    run(async (sim) => {
      const payloads = []
      const client = (await open()).on('notification', ({ payload }) => payloads.push(payload))
      await client.query('select subscribe()')
      await (await open()).query("notify news, 'a'")
      await sim.sleep(seconds(1))
      expect(payloads).toEqual(['a'])
    }))

  it('keeps the digits of a large integer in query()', () => {
    expect(db.query("select 9007199254740993 as a, 1.5 as b, '9007199254740993 ' as c")).toEqual([
      { a: '9007199254740993', b: 1.5, c: '9007199254740993 ' },
    ])
  })

  it('has invariants checked again when a table is no longer locked', async () => {
    const isEmpty = () => db.query('table jobs').length === 0
    const body = (end) => async (sim) => {
      sim.always(() => isEmpty() || 'a job exists')
      await (await open()).query(`begin; lock table jobs; insert into jobs values ('a'); ${end}`)
    }
    await run(body('rollback'), { holds: [always('no job exists', db, isEmpty)] })
    await expect(run(body('commit'))).rejects.toThrow('a job exists')
  })

  it('rolls back a query that a crash finds between two statements', () =>
    run(async (sim) => {
      readCode((await open()).query("insert into jobs values ('a');".repeat(200)))
      await sim.sleep(ms(30))
      await sim.inject(crash('db', { lasts: ms(1) }))
      await sim.sleep(seconds(1))
      expect(db.query('table jobs')).toEqual([])
    }))

  it('gives the results and errors of a plain server for queries that pause', async () => {
    const queries = [
      schema.replaceAll(/accounts|jobs/g, 'own_$&'),
      "insert into own_jobs values ('a'); select 1; select nothing",
      "insert into own_jobs values ('b'); commit; insert into own_jobs values ('c'); select 1 / 0",
      "insert into own_jobs values ('d'); commit; nonsense",
      'begin; set transaction isolation level serializable; select 1;; commit; -- end',
      'create function f() returns int begin atomic select 1; select case when true then 2 end; end; select f()',
      'create rule r as on delete to own_jobs do also (select 1; select 2); table own_jobs',
      'create index concurrently on own_jobs (name)',
      'select 1; create index concurrently on own_jobs (name)',
      'do $$begin update own_accounts set balance = 1; commit; end$$',
      'create procedure p(inout n int) language sql as $$select $1 + 1$$',
      'call p(1)',
      'prepare s(int) as select $1',
      'execute s(3)',
      "select date 'never'",
      "set statement_timeout = '5 seconds'",
      'set lock_timeout = -1',
    ]
    async function play(client) {
      const results = []
      for (const sql of queries)
        results.push(
          await client.query(sql).then(
            (result) => [result].flat().map(({ command, rows }) => [command, rows]),
            ({ code, message, position, where }) => [code, message, position, where],
          ),
        )
      return results
    }
    const plain = await startPlainPostgres()
    const expected = await play(await connect(plain.config)).finally(plain.stop)
    await run(async () => expect(await play(await open())).toEqual(expected))
  })

  it('keeps commits in a crash, and returns to its setup in a wipe', () =>
    run(async (sim) => {
      const client = await open()
      await client.query('update accounts set balance = 1')
      await client.query('begin; update accounts set balance = 2')
      for (const [fault, balance] of [
        [crash, 1],
        [wipe, 0],
      ]) {
        await sim.inject(fault('db', { lasts: ms(10) }))
        await sim.sleep(ms(20))
        expect(db.query('select balance from accounts where id = $1;', [1])).toEqual([{ balance }])
      }
    }))

  it('lets two statements outside transactions race', async () => {
    const insert = "insert into jobs select 'a' where not exists (select from jobs)"
    const body = async () => {
      const clients = await Promise.all([open(), open()])
      await Promise.all(clients.map((client) => client.query(insert)))
      expect(db.query('table jobs')).toHaveLength(1)
    }
    await expect(run(body, { seed: undefined, seeds: 60 })).rejects.toThrow('length of 1 but got 2')
  })

  it('serves postgres.js, with notifications and types that the run creates', () =>
    run(async (sim) => {
      await (await open()).query(
        "create type mood as enum ('ok'); create table moods (list mood[])",
      )
      const sql = postgresJs('postgres://app@db/app')
      const payloads = []
      await sql.listen('news', (payload) => payloads.push(payload))
      await sql.begin((sql) => [
        sql`insert into moods values ('{ok}')`,
        sql`select pg_notify('news', ${'é'})`,
      ])
      await sim.until(() => payloads.length > 0)
      expect([payloads, [...(await sql`table moods`)]]).toEqual([['é'], [{ list: ['ok'] }]])
    }))

  it('answers a long pipeline, which waits for a lock halfway', () =>
    run(async (sim) => {
      const holder = await open()
      await holder.query('begin; update accounts set balance = 1')
      const client = await open()
      const { connection } = client
      const text = 'x'.repeat(300_000)
      const lengths = []
      connection.removeAllListeners('dataRow').removeAllListeners('commandComplete')
      connection.removeAllListeners('parseComplete')
      connection.on('dataRow', ({ fields }) => lengths.push(fields[0].length))
      for (const end of ['', '', 'from accounts where id = 1 for update', '', '']) {
        connection.parse({ text: `select $1::text ${end}` })
        connection.bind({ values: [text] })
        connection.execute()
      }
      connection.sync()
      await sim.sleep(seconds(1))
      await holder.query('commit')
      await sim.until(() => lengths.length === 5)
      expect(lengths).toEqual(Array(5).fill(text.length))
    }))

  it('explains a delayed transaction that many others follow', async () => {
    const body = async (sim) => {
      const client = await open()
      await sim.inject(clog(['test'], ['db'], { lasts: ms(500) }))
      await client.query("insert into jobs values ('late')")
      for (let count = 0; count < 80; count++)
        await client.query(`insert into jobs values (${count})`)
      expect(db.query('table jobs')).toHaveLength(0)
    }
    await expect(run(body)).rejects.toThrow(/values \('late'\) \(delayed since .*\) → INSERT 1/)
  })

  it('applies a timeout that is named by a column in virtual time', () =>
    run(async () => {
      const client = await open()
      const ended = new Promise((resolve) => client.on('error', resolve))
      await client.query(
        "select set_config(name, '20s', false) from pg_settings where name = 'idle_session_timeout'",
      )
      expect(await ended).toMatchObject({ code: '57P05' })
    }))

  it('serves knex, with a large value', () =>
    run(async () => {
      const client = knex({ client: 'pg', connection: 'postgres://app@db/app' })
      const name = 'x'.repeat(400_000)
      await client.transaction((transaction) => transaction('jobs').insert({ name }))
      expect(await client('jobs').select()).toEqual([{ name }])
    }))
})

describe('what cannot be simulated', () => {
  it('includes a session that the real server ends, whose reason is reported', async () => {
    const sql = 'select real_pg_terminate_backend(real_pg_backend_pid())'
    await expect(run(async () => (await open()).query(sql).catch(() => {}))).rejects.toThrow(
      'due to administrator command',
    )
  })

  it.each([
    ['do $$begin perform pg_sleep(1); exception when others then null; end$$', 'pg_sleep()'],
    ['select from accounts where xmax = pg_current_xact_id()::xid', 'transaction ids'],
    ['select xmin from accounts', 'xmin'],
    ["select pg_sleep_for('1s')", 'pg_sleep_for()'],
    ['select from pg_stat_get_activity(pg_backend_pid())', 'pg_stat_get_activity()'],
    [{ text: "select set_config($1, '1s', false)", values: ['lock_timeout'] }, 'name is computed'],
    ['copy accounts to stdout', 'COPY'],
    ['create database other', 'CREATE DATABASE'],
    ['begin isolation level serializable read only deferrable', 'DEFERRABLE'],
  ])('is refused by name: %s', async (query, name) => {
    await expect(
      run(async () => (await open()).query(query).catch(() => {})),
    ).rejects.toMatchObject({
      code: 'unsupported-feature',
      message: expect.stringContaining(`${name} cannot be simulated`),
    })
  })

  it('does not include the text now', () =>
    run(async () => {
      const { rows } = await (await open()).query("select $1::text as a, 'today' as b", ['now'])
      expect(rows).toEqual([{ a: 'now', b: 'today' }])
    }))

  it('includes real state, whose statement is named', async () => {
    const sql = 'select backend_start from pg_stat_activity where datname = current_database()'
    await expect(run(async () => (await open()).query(sql))).rejects.toThrow(sql)
  })

  it('includes a write in query()', async () => {
    await expect(run(() => db.query('delete from jobs'))).rejects.toThrow(
      'one statement that reads',
    )
  })

  it('includes a pool that outlives a run, whose line is named', async () => {
    const pool = new pg.Pool({ host: 'db' }).on('error', () => {})
    await expect(run(() => pool.query('select 1'))).rejects.toThrow(/postgres\.test\.ts:\d+/)
  })
})

describe('a schedule of two sessions gives the results of a plain server', () => {
  const levels = ['read committed', 'repeatable read', 'serializable']
  const statements = (id, level) => [
    `begin isolation level ${level}`,
    `begin isolation level ${level}`,
    'commit',
    'rollback',
    'select * from accounts order by id',
    `select * from accounts where id = ${id} for update`,
    `select * from accounts order by id limit 1 for update skip locked`,
    `update accounts set balance = balance + 1 where id = ${id} returning *`,
    {
      text: 'update accounts set balance = (select sum(balance) from accounts) % 99 + $1 where id = $2',
      values: [1, id],
    },
    { text: 'insert into accounts values ($1, 0)', values: [id + 1] },
    `delete from accounts where id = 3`,
    'select 1 / 0',
  ]

  /** Gives each statement to a session that is not blocked. `isBlocked` waits until one is, or is done. */
  async function play(clients, isBlocked) {
    let state = 7
    const draw = (count) => (state = (state * 48_271) % 2_147_483_647) % count
    const pending = [null, null]
    const results = [[], []]
    for (let step = 0; step < 400; step++) {
      const choice = draw(2)
      const index = pending[choice] === null ? choice : 1 - choice
      const all = statements(1 + draw(2), levels[draw(3)])
      pending[index] = clients[index]
        .query(all[draw(all.length)])
        .then(
          ({ command, rowCount, rows }) => [command, rowCount, rows],
          ({ code, message }) => [code, message],
        )
        .then((result) => {
          results[index].push([step, ...result])
          pending[index] = null
        })
      for (const each of [index, 1 - index, index])
        while (pending[each] !== null && !(await isBlocked(each, pending)));
    }
    return results
  }

  it('with lock waits, deadlocks and serialization failures', async () => {
    const plain = await startPlainPostgres()
    let expected = []
    try {
      const [control, ...clients] = await Promise.all([0, 1, 2].map(() => connect(plain.config)))
      await control.query(schema)
      // After 1 ms a waiter has run the deadlock detector, and reports it.
      const waits = [false, false]
      for (const [index, client] of clients.entries())
        client.on('notice', ({ message }) => (waits[index] = /still waiting/.test(message)))
      expected = await play(clients, async (index) => {
        const { rows } = await control.query('select pg_blocking_pids($1) as pids', [
          clients[index].processID,
        ])
        return waits[index] && rows[0].pids.length > 0
      })
    } finally {
      await plain.stop()
    }
    expect(expected.flat(2)).toEqual(expect.arrayContaining(['40001', '23505', 'UPDATE']))
    await run(async (sim) => {
      const clients = [await open(), await open()]
      expect(await play(clients, () => sim.sleep(ms(50)).then(() => true))).toEqual(expected)
    })
  })

  it('with the last waiter as the victim of a deadlock', () =>
    run(async (sim) => {
      const [a, b] = [await open(), await open()]
      const update = (client, id) =>
        readCode(client.query(`begin; update accounts set balance = 1 where id = ${id}`))
      await Promise.all([update(a, 1), update(b, 2)])
      const first = update(a, 2)
      await sim.sleep(ms(50))
      expect([await update(b, 1), await first]).toEqual(['40P01', 'ok'])
    }))
})

it('a statement that fails before its Sync has released its locks before another session runs', () =>
  run(async (sim) => {
    const [holder, failing, ...waiters] = await Promise.all([1, 2, 3, 4, 5, 6].map(() => open()))
    const readTime = async (query) => (await query).rows[0].at
    await holder.query('select pg_advisory_lock(0)')
    // The server sends the error first, and needs real time to release so many locks.
    const sql = `do $$ begin
      perform pg_advisory_xact_lock(key) from generate_series(5000, 0, -1) key; raise 'late'; end $$`
    const failure = readCode(failing.query({ text: sql, queryMode: 'extended' }))
    await sim.sleep(ms(50))
    const resumed = waiters.map((waiter, index) =>
      readTime(
        waiter.query(`select pg_advisory_lock(${index + 1}), clock_timestamp()::text as at`),
      ),
    )
    await sim.sleep(ms(50))
    const at = await readTime(
      holder.query('select pg_advisory_unlock(0), clock_timestamp()::text as at'),
    )
    expect(await failure).toBe('P0001')
    expect(await Promise.all(resumed)).toEqual(waiters.map(() => at))
  }))
