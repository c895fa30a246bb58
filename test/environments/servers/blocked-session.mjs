// Starts both servers, leaves a backend stopped in a lock wait, and then waits to be killed.

import { postgres, redis } from '../../../dist/entries/databases.js'
import { simulated } from '../../../dist/entries/inline.js'
import { connect, schema } from './plain-servers.mjs'

const setup = async (connectionString) => (await connect({ connectionString })).query(schema)
const [db] = await Promise.all([postgres({ setup }), redis()])
await simulated({ seed: 1, corpus: false }, async (sim) => {
  sim.node('db', db)
  for (const _ of [1, 2]) (await connect({ host: 'db', port: 5432 })).query('begin; lock accounts')
  await sim.sleep(100_000)
})
console.log('blocked')
setInterval(() => {}, 1_000)
