// Acquires a one-second lock and holds it for at most 300 ms.
import { setTimeout as sleep } from 'node:timers/promises'
import Redis from 'ioredis'
import { expose, note } from 'lightcone/probe'
import Redlock from 'redlock'

const { TIMEOUT } = process.env
const servers = ['r1', 'r2', 'r3'].map((host) =>
  new Redis({ host, commandTimeout: TIMEOUT && Number(TIMEOUT) }).on('error', () => {}),
)
const redlock = new Redlock(servers, { retryCount: -1, retryDelay: 100, retryJitter: 50 })

expose({ role: 'waiting' })
for (let turns = 1; ; turns++) {
  const lock = await redlock.lock('work', 1000)
  note('locks')
  expose({ role: 'working', turns })
  await sleep(Math.min(300, lock.expiration - Date.now()))
  expose({ role: 'waiting' })
  await lock.unlock().catch(() => {})
  await sleep(100)
}
