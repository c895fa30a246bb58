import { ms, serviceFaults } from 'lightcone'
import { postgres } from 'lightcone/databases'
import { simulated } from 'lightcone/inline'
import createSql from 'postgres'
import { expect, it } from 'vitest'
import { connect, schema } from './plain-servers.mjs'

const db = await postgres({ setup: schema })

async function deposit(ending: string): Promise<void> {
  const client = await connect({ connectionString: 'postgres://app@db/app' })
  await client.query('begin')
  const { rows } = await client.query('select balance from accounts where id = 1')
  await new Promise((resolve) => setTimeout(resolve, 500))
  await client.query(`update accounts set balance = ${rows[0].balance + 20} where id = 1`)
  await client.query(ending)
  await client.end()
}

it('a long report has both reads of a lost update, and marks the writes that are rolled back', async () => {
  const { message } = await simulated({ seeds: 1, corpus: false }, async (sim) => {
    sim.node('db', db)
    await Promise.all([deposit('commit'), sim.sleep(ms(100)).then(() => deposit('commit'))])
    for (let count = 0; count < 8; count++) await deposit('rollback')
    expect.fail()
  }).catch((error) => error)
  const text = message.replace(/\n {9,}/g, ' ')
  expect(text.match(/→ 1 row \{balance: 0\}/g)).toHaveLength(2)
  expect(text.match(/set balance = 20 where id = 1 → UPDATE 1(?! \(later)/g)).toHaveLength(2)
  expect(text).toMatch(/set balance = 40 where id = 1 \(8 times.* UPDATE 1 \(later rolled back\)/)
})

it('the preparation of a statement has a row if the plan counts it', async () => {
  const options = { seeds: 1, corpus: false, faults: [serviceFaults({ kinds: ['drop'] })] } as const
  const { message } = await simulated(options, async (sim) => {
    sim.node('db', db)
    const sql = createSql('postgres://app@db/app', { max: 1, fetch_types: false })
    await sql`update accounts set balance = ${7} where id = 1`.catch(() =>
      expect(db.query('select from accounts where balance = 7')).toEqual([]),
    )
  }).catch((error) => error)
  expect(message).toContain('`update accounts` #2')
  expect(message.match(/calls db: update accounts/g)).toHaveLength(2)
})

it('a database that refuses a connection names its port', async () => {
  const test = simulated({ seeds: 1, corpus: false }, async (sim) => {
    sim.node('db', db)
    await connect({ connectionString: 'postgres://app@db:5433/app' })
  })
  await expect(test).rejects.toThrow('refused on port 5433; db listens on 5432')
})
