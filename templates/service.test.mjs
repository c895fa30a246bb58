import { ms, serviceFaults } from 'lightcone'
import { postgres } from 'lightcone/databases'
import { program } from 'lightcone/host'
import { simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'

// A private copy of the installed PostgreSQL. `setup` may also be a function that runs migrations.
const db = await postgres({ setup: 'create table deposits (key text, amount int)' })
const env = { DATABASE_URL: 'postgres://app@db/app' }
const instances = ['api1', 'api2']

/** Tries the instances in turn until one accepts the deposit. */
async function deposit(sim, key, amount) {
  for (let attempt = 0; ; attempt++) {
    const response = await fetch(`http://${instances[attempt % 2]}:3000/deposits`, {
      method: 'POST',
      body: JSON.stringify({ key, amount }),
      signal: AbortSignal.timeout(1000),
    }).catch(() => null)
    if (response?.ok) return
    await sim.sleep(ms(Math.min(100 * 2 ** attempt, 5000)))
  }
}

test('each deposit is stored once', () =>
  simulated({ seeds: 30, faults: [serviceFaults({ include: ['error-reply'] })] }, async (sim) => {
    sim.node('db', db)
    for (const name of instances) sim.node(name, program('./service.mjs', { cwd: '.', env }))
    const keys = ['d1', 'd2', 'd3']
    for (const key of keys) await deposit(sim, key, 10)
    await sim.endFaults()
    expect(db.query('select key from deposits order by key').map(({ key }) => key)).toEqual(keys)
  }))
