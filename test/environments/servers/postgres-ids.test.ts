import { crash, deploy, ms, seconds } from 'lightcone'
import { postgres } from 'lightcone/databases'
import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { connect } from './plain-servers.mjs'

const db = await postgres({
  setup: `create table events (name text, tx xid8 default pg_current_xact_id());
    insert into events values ('setup');
    create unlogged table jobs (id serial); insert into jobs default values;
    create role tenant login`,
})

/** Runs one seed, which `simulated` repeats and compares. */
const run = (body) =>
  simulated({ seed: 1, corpus: false, budget: ms(1), until: seconds(60) }, (sim) => {
    sim.node('db', db)
    return body(sim)
  })

/** Returns a function that gives all values of a query's result in one array. */
async function open(user = 'app') {
  const client = await connect({ connectionString: `postgres://${user}@db/app` })
  return async (text) => (await client.query({ text, rowMode: 'array' })).rows.flat()
}

it('process ids agree in functions and views', () =>
  run(async (sim) => {
    const [holder, waiter] = [await open('tenant'), await open()]
    await holder('select pg_advisory_lock(7)')
    const waiting = waiter('select pg_backend_pid(), pg_advisory_lock(7)')
    await sim.sleep(seconds(1))
    const locks = "select pid, granted from pg_locks where locktype = 'advisory'"
    expect(await holder(locks)).toEqual([1, true, 2, false])
    expect(await holder(`${locks} and pid = pg_backend_pid()`)).toEqual([1, true])
    const blockers = 'select pid, pg_blocking_pids(pid) from pg_stat_activity'
    expect(await holder(`${blockers} order by pid`)).toEqual([1, [], 2, [1]])
    await holder('select pg_advisory_unlock(7)')
    expect(await waiting).toEqual([2, ''])
  }))

it('transaction ids agree in columns, snapshots and views', () =>
  run(async () => {
    const [slow, fast] = [await open(), await open()]
    await slow('begin')
    expect(await slow('select txid_current_if_assigned()')).toEqual([null])
    const [id] = await slow("insert into events values ('slow') returning tx")
    expect(id).toBe('1000001')
    await fast("insert into events values ('fast')")
    expect(await fast('select txid_current_snapshot()')).toEqual([`${id}:1000003:${id}`])
    expect(
      await fast(`select backend_xid, transactionid, age(backend_xid), pg_xact_status('${id}')
        from pg_stat_activity join pg_locks using (pid) where locktype = 'transactionid'`),
    ).toEqual([id, id, 2, 'in progress'])
    const settled =
      'select name from events where tx < pg_snapshot_xmin(pg_current_snapshot()) order by tx'
    expect(await fast(settled)).toEqual(['setup'])
    await slow('commit')
    expect(await fast(settled)).toEqual(['setup', 'slow', 'fast'])
    expect(await fast('select distinct pg_xact_status(tx) from events')).toEqual(['committed'])
  }))

it.each([
  ['a crash empties', () => crash('db', { lasts: seconds(1) }), [1]],
  ['a clean shutdown keeps', () => deploy('db'), [1, 2]],
])('%s unlogged tables and their sequences', (_, createFault, ids) =>
  run(async (sim) => {
    await sim.inject(createFault())
    await sim.sleep(seconds(40))
    const sql = await open()
    await sql('insert into jobs default values')
    expect(await sql('select id from jobs')).toEqual(ids)
    expect(await sql('select name from events')).toEqual(['setup'])
  }),
)
