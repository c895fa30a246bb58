// Two instances of a service cache prices with leases, and each shares its loads among callers. The
// bug `stale-set` ignores a lost lease, and `shared-load` returns the result of an earlier load.

import { check, Store, sleep } from './store.mjs'

function createCatalog(db, cache, bug) {
  let loading = null
  async function load() {
    const lease = `lease:${crypto.randomUUID()}`
    const hasLease = (await cache.putIfAbsent('price', lease)) === lease
    const price = await db.get('price')
    if (hasLease)
      await (bug === 'stale-set' ? cache.put('price', price) : cache.swapIf('price', lease, price))
    return price
  }
  async function getPrice() {
    const cached = await cache.get('price')
    if (typeof cached === 'number') return cached
    if (loading) return bug === 'shared-load' ? loading : loading.then(getPrice)
    loading = load().finally(() => {
      loading = null
    })
    return loading
  }
  async function setPrice(price) {
    await db.put('price', price)
    await cache.del('price')
    loading = null
  }
  return { getPrice, setPrice }
}

export async function checkCatalog(sim, bug) {
  const db = sim.fake('db', new Store({ price: 0 }))
  const cache = sim.fake('cache', new Store())
  const catalogs = [createCatalog(db, cache, bug), createCatalog(db, cache, bug)]
  let confirmed = 0
  async function read(catalog) {
    const floor = confirmed
    check((await catalog.getPrice()) >= floor, 'a read after an update gives the old price')
  }
  async function write() {
    for (const price of [1, 2]) {
      await catalogs[0].setPrice(price)
      confirmed = price
      await Promise.all(catalogs.map(read))
    }
  }
  await Promise.all([...catalogs.map(read), write()])
  await sleep(100)
  await read(catalogs[1])
}
