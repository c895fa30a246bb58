import http from 'node:http'
import { chaos, crashes, ms, partitions, pauses, seconds } from 'lightcone'
import { postgres, redis } from 'lightcone/databases'
import { program } from 'lightcone/host'
import { simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { unwrap } from '../../failures/explain/unwrap.ts'
import { Billing, schema } from './billing.mjs'
import { fakeProvider, migrate, placeOrder } from './orders/fixtures.mjs'

const [orders, db, cache] = await Promise.all([
  postgres({ setup: migrate }),
  postgres({ setup: schema }),
  redis(),
])
const options = { seeds: 30, healAt: seconds(3), corpus: false, budget: ms(1) }

async function readFailure(result) {
  const error = await result.catch((thrown) => thrown)
  expect(error).toBeInstanceOf(Error)
  expect(error.name).toBe('AssertionError')
  return unwrap(error.message)
}

describe('an unmodified service', () => {
  const testOrders = (BUG, seeds) =>
    simulated({ ...options, seeds, faults: [chaos()], full: true }, async (sim) => {
      const charges = new Map()
      const env = { DATABASE_URL: 'postgres://db/app', BUG }
      sim.node('db', orders)
      for (const name of ['api1', 'api2']) sim.node(name, program('./orders/server.ts', { env }))
      sim.node('payments', () => http.createServer(fakeProvider(charges)).listen(80))
      for (const key of ['a', 'b', 'c', 'd', 'e']) {
        await placeOrder(key, 10)
        await sim.sleep(ms(200))
      }
      expect(orders.query("select id from orders where status = 'paid'")).toHaveLength(charges.size)
    })

  it('charges twice if each attempt has a new idempotency key', async () => {
    expect(await readFailure(testOrders('1', 30))).toMatch(
      /api\d#\d +select \* from orders where key = '\w' for update → 1 row .*\(server\.ts:\d+\)/,
    )
  })

  it('charges once if the key is that of the order', async () => {
    expect(await testOrders('', 4)).toHaveLength(4)
  })
})

describe('inline code', () => {
  function start(sim, bug) {
    const config = { postgresUrl: 'postgres://db/app', redisUrl: 'redis://cache', bug }
    sim.node('db', db)
    sim.node('cache', cache)
    return ['a', 'b', 'c'].map((name) => sim.node(name, () => new Billing(config)))
  }
  const outages = [
    crashes({ every: ms(400), downFor: [ms(10), ms(200)] }),
    partitions({ every: ms(200), lastFor: [ms(100), seconds(2)] }),
  ]
  const testPayments = (bug, seeds = 60) =>
    simulated({ ...options, seeds, faults: outages }, async (sim) => {
      const pay = (app, job) => app.run((it) => it.pay(job, 10)).catch(() => pay(app, job))
      await Promise.all(
        start(sim, bug).map(async (app) => {
          for (const number of [1, 2]) await pay(app, `${app.name}${number}`)
        }),
      )
      expect(db.query('select job from payments group by job having count(*) > 1')).toEqual([])
      expect(db.query('select balance from accounts')).toEqual([{ balance: 60 }])
    })
  const stalls = [pauses({ every: ms(200), lastFor: [ms(100), ms(600)], nodes: ['a', 'b', 'c'] })]
  const testReports = (bug, seeds = 60) =>
    simulated({ ...options, seeds, faults: stalls }, async (sim) => {
      await Promise.all(start(sim, bug).map((app) => app.run((it) => it.publish())))
      expect(db.query('select version from reports')).toEqual([{ version: 3 }])
    })

  it('loses an update, and the explanation says who waited for whom', async () => {
    expect(await readFailure(testPayments('lost-update'))).toMatch(
      /update accounts [^\n]*\(billing\.mjs:\d+\).*update accounts set balance = 10 where id = 1 → waits for the lock of \w#1/s,
    )
  })

  it('repeats a payment, and the explanation shows the COMMIT whose reply was lost', async () => {
    expect(await readFailure(testPayments('blind-retry', [18, 60]))).toMatch(
      /commit → ok, but \w+ never gets the reply.*\s+\(billing\.mjs:\d+\)/i,
    )
  })

  it('outlives its lock, and the explanation names the lines behind a pool', async () => {
    const message = await readFailure(testReports('expired-lock'))
    expect(message).toMatch(/SET lock .* PX 300 NX → OK \(billing\.mjs:\d+\)/)
    expect(message.split('\n\n')[1]).toContain('the key lock expires')
    expect(message).toMatch(/update reports set version = .* \(billing\.mjs:\d+\)/)
  })

  it('passes without the bugs', async () => {
    expect(await testPayments('', 5)).toHaveLength(5)
    expect(await testReports('', 5)).toHaveLength(5)
  })
})
