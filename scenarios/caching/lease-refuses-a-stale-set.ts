import { constant, ms, percent, poisson, scenario, seconds, sometimes } from 'lightcone'
import {
  database,
  type MemcachedOptions,
  memcached,
  noStaleSet,
  readersSeeTheLastWrite,
  webServer,
} from 'lightcone/caching'

/** A reader so far from the database that writes overtake its reads. */
export const race = (cache: MemcachedOptions = {}) => ({
  nodes: {
    reader: webServer({
      caches: ['cache'],
      database: 'db',
      arrivals: poisson(30),
      keys: 1,
      writes: 0,
    }),
    writer: webServer({
      caches: ['cache'],
      database: 'db',
      arrivals: poisson(10),
      keys: 1,
      writes: percent(100),
    }),
    cache: memcached(cache),
    db: database({ caches: ['cache'], shipEvery: ms(10) }),
  },
  network: { links: { 'db>reader': { latency: constant(ms(80)) } } },
  until: seconds(1),
})

export default scenario({
  title: 'A value is overwritten while in flight to the cache, and the revoked lease rejects it',
  ...race(),
  holds: [noStaleSet, readersSeeTheLastWrite(ms(50))],
  reaches: [sometimes('a set is refused')],
})
