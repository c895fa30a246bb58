import '../../../dist/front-ends/simulated/hermetic.js'
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { Redis } from 'ioredis'
import { redis } from 'lightcone/databases'
import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'

it("under lightcone/hermetic, a database's setup reaches its own server alone", async () => {
  const other = createServer().unref()
  await once(other.listen(0, '127.0.0.1'), 'listening')
  const db = await redis({
    async setup(path) {
      const client = new Redis(path)
      await client.set('ready', 'yes')
      await client.quit()
      const socket = connect(other.address().port, '127.0.0.1')
      await expect(once(socket, 'connect')).rejects.toThrow('lightcone/hermetic refused')
    },
  })
  await simulated({ seeds: 2 }, (sim) => {
    sim.node('db', db)
    expect(db.query('GET', 'ready')).toBe('yes')
  })
})
