import { setTimeout as sleep } from 'node:timers/promises'
import { createStaleWhileRevalidateCache } from 'stale-while-revalidate-cache'

for (const delay of [300, 0]) {
  const items = new Map()
  let timestampDelay = 0
  const storage = {
    async getItem(key) {
      await sleep(key === 'key' ? 20 : 20 + timestampDelay)
      return items.get(key)
    },
    async setItem(key, value) {
      items.set(key, value)
    },
  }
  const cache = createStaleWhileRevalidateCache({
    storage,
    minTimeToStale: 400,
    maxTimeToLive: 500,
  })
  await cache.persist('key', 'old')
  await sleep(1000)
  const refresh = cache('key', () => sleep(100, 'new'))
  await sleep(1)
  timestampDelay = delay
  const { value, status } = await cache('key', async () => 'new')
  await refresh
  console.log(`the timestamp is read ${delay} ms late: value ${value}, status ${status}`)
}
