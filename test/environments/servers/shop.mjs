// The test that `bench/jobs.mjs` measures: an API that stores orders in PostgreSQL, and a worker
// that gets them from a stream in Redis and charges a payment provider.

import { writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import express from 'express'
import Redis from 'ioredis'
import { seconds, serviceFaults } from 'lightcone'
import { postgres, redis } from 'lightcone/databases'
import { simulated } from 'lightcone/inline'
import pg from 'pg'
import { expect, test } from 'vitest'

const { SEEDS, ORDERS, RESULT_FILE } = process.env
const ids = Array.from({ length: Number(ORDERS) }, (_, index) => index + 1)

const [db, queue] = await Promise.all([
  postgres({ setup: 'create table orders (id int primary key, status text not null)' }),
  redis(),
])

const ignore = () => {}
const timeoutMs = 2_000

function connect() {
  const timeouts = { query_timeout: timeoutMs, connectionTimeoutMillis: timeoutMs }
  return {
    pool: new pg.Pool({ host: 'db', user: 'postgres', ...timeouts }).on('error', ignore),
    stream: new Redis({ host: 'queue', socketTimeout: timeoutMs }).on('error', ignore),
  }
}

async function retry(action) {
  for (;;)
    try {
      return await action()
    } catch {
      await sleep(500)
    }
}

async function request(method, url) {
  const response = await fetch(url, { method, signal: AbortSignal.timeout(timeoutMs) })
  const text = await response.text()
  if (!response.ok) throw new Error(text)
  return text
}

function startApi() {
  const { pool, stream } = connect()
  express()
    .put('/orders/:id', async ({ params: { id } }, response) => {
      await pool.query(`insert into orders values ($1, 'new') on conflict do nothing`, [id])
      await stream.xadd('orders', '*', 'id', id)
      response.end()
    })
    .get('/orders/:id', async ({ params: { id } }, response) => {
      const { rows } = await pool.query('select status from orders where id = $1', [id])
      response.end(rows[0].status)
    })
    .listen(80)
}

async function runWorker() {
  const { pool, stream } = connect()
  const handleNext = async () => {
    const found = await stream.xread('COUNT', 1, 'BLOCK', 1_000, 'STREAMS', 'orders', 0)
    for (const [entry, [, id]] of found?.[0][1] ?? []) {
      await request('PUT', `http://provider/charges/${id}`)
      await pool.query(`update orders set status = 'paid' where id = $1`, [id])
      await stream.xdel('orders', entry)
    }
  }
  for (;;) await retry(handleNext)
}

test('each order is paid', { timeout: 3_600_000 }, async () => {
  let localRuns = 0
  const options = { seeds: Number(SEEDS), faults: [serviceFaults()], corpus: false }
  const result = await simulated(options, async (sim) => {
    localRuns++
    const charges = new Set()
    sim.node('db', db)
    sim.node('queue', queue)
    sim.node('api', startApi)
    sim.node('worker', runWorker)
    sim.node('provider', () => {
      express()
        .put('/charges/:id', ({ params }, response) => {
          charges.add(Number(params.id))
          response.end()
        })
        .listen(80)
    })
    for (const id of ids) {
      await retry(() => request('PUT', `http://api/orders/${id}`))
      await retry(() => request('GET', `http://api/orders/${id}`))
    }
    await sim.endFaults()
    await sim.sleep(seconds(10))
    expect(db.query(`select from orders where status = 'paid'`)).toHaveLength(ids.length)
    expect(charges).toEqual(new Set(ids))
  })
  const { callCoverage, guidedRuns } = result
  writeFileSync(RESULT_FILE, JSON.stringify({ localRuns, seeds: result, callCoverage, guidedRuns }))
})
