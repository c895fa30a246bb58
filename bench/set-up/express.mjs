import { serviceFaults } from 'lightcone'
import { program } from 'lightcone/host'
import { expect, test } from 'vitest'
import { measureSimulated } from './meter.mjs'

function createCollection(rows) {
  const find = (filter) =>
    rows.find((row) => Object.entries(filter).every(([key, value]) => row[key] === value))
  return {
    findOne: async (filter) => find(filter),
    async updateOne(filter, fields) {
      const row = find(filter)
      return Boolean(row && Object.assign(row, fields))
    },
  }
}

test('a seat is sold once', () =>
  measureSimulated({ seeds: 5, faults: [serviceFaults()] }, async (sim) => {
    const rows = ['1A', '1B'].map((id) => ({ id, guest: null }))
    const db = sim.fake('db', { seats: createCollection(rows) })
    const server = program('./seat-server.mjs', { modules: { db } })
    sim.node('api1', server)
    sim.node('api2', server)
    const sold = []
    async function book(host, id, guest) {
      const response = await fetch(`http://${host}/seats/${id}`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ guest }),
        signal: AbortSignal.timeout(5_000),
      }).catch(() => null)
      if (response?.status === 201) sold.push({ id, guest })
    }
    for (const { id } of rows) await Promise.all([book('api1', id, 'ann'), book('api2', id, 'bob')])
    await sim.endFaults()
    expect(rows).toEqual(expect.arrayContaining(sold))
  }))
