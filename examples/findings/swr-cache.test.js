import { ms, races, seconds } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { createStaleWhileRevalidateCache } from 'stale-while-revalidate-cache'
import { expect, test } from 'vitest'
import { expectBug } from './finding.js'

class FakeStorage {
  items = new Map()

  async getItem(key) {
    return this.items.get(key) ?? null
  }

  async setItem(key, value) {
    this.items.set(key, value)
  }
}

const check = (pause, options) =>
  simulated({ faults: [races()], until: seconds(600), ...options }, async (sim) => {
    const storage = sim.fake('storage', new FakeStorage())
    const cache = createStaleWhileRevalidateCache({
      storage,
      minTimeToStale: 400,
      maxTimeToLive: 500,
    })
    await cache.persist('key', 'old')
    await sim.sleep(seconds(1))
    async function read() {
      const { value } = await cache('key', async () => 'new')
      expect(value, 'an expired value is served').toBe('new')
    }
    await Promise.all([read(), sim.sleep(pause).then(read)])
    // The cache writes in the background.
    await sim.endFaults()
  })

test('a read during a refresh gets the expired value', () =>
  check(ms(1), expectBug(/expired value/)))

test('control: a read after the refresh gets the new one', () => check(seconds(60)))
