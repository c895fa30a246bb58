// Service code for inline tests. `bug` switches on one mistake.
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import Redis from 'ioredis'
import pg from 'pg'

export const schema = `
  create table accounts (id int primary key, balance int not null);
  create table payments (id serial primary key, job text, amount int, at timestamptz default current_timestamp);
  create table reports (id int primary key, fence int not null, version int not null);
  insert into accounts values (1, 0); insert into reports values (1, 0, 0)`

export class Billing {
  constructor({ postgresUrl, redisUrl, bug }) {
    this.bug = bug
    this.pool = new pg.Pool({ connectionString: postgresUrl }).on('error', () => {})
    this.redis = new Redis(redisUrl, { lazyConnect: true, maxRetriesPerRequest: null }).on(
      'error',
      () => {},
    )
  }

  async transaction(work) {
    for (; ; await sleep(50)) {
      const client = await this.pool.connect().catch(() => null)
      if (client === null) continue
      try {
        await client.on('error', ignore).query('begin')
        await work(client)
        await client.query('commit')
        return client.off('error', ignore).release()
      } catch (error) {
        client.release(error)
      }
    }
  }

  pay(job, amount) {
    return this.transaction(async (db) => {
      const lock = this.bug === 'lost-update' ? '' : 'for update'
      const { rows } = await db.query(`select balance from accounts where id = 1 ${lock}`)
      if (
        this.bug !== 'blind-retry' &&
        (await db.query('select from payments where job = $1', [job])).rowCount > 0
      )
        return
      await db.query('insert into payments (job, amount) values ($1, $2)', [job, amount])
      await db.query('update accounts set balance = $1 where id = 1', [rows[0].balance + amount])
    })
  }

  /** Adds 1 to a report's version under a Redis lock. A fencing token guards against its expiry. */
  async publish() {
    for (const token = randomUUID(); ; await sleep(20)) {
      if (!(await this.redis.set('lock', token, 'PX', 300, 'NX'))) continue
      const fence = await this.redis.incr('fence')
      const read = await this.pool.query(
        'update reports set fence = $1 where fence < $1 returning version',
        [fence],
      )
      const guard = this.bug === 'expired-lock' ? '$2 = $2' : 'fence = $2'
      await sleep(30)
      const write =
        read.rowCount &&
        (await this.pool.query(`update reports set version = $1 where ${guard}`, [
          read.rows[0].version + 1,
          fence,
        ]))
      await this.redis.eval(
        "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end",
        1,
        'lock',
        token,
      )
      if (write?.rowCount) return
    }
  }
}

function ignore() {}
