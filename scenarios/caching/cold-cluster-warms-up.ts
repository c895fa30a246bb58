import { at, constant, crash, ms, poisson, scenario, sometimes } from 'lightcone'
import {
  database,
  type MemcachedOptions,
  memcached,
  noStaleSet,
  readersSeeTheLastWrite,
  webServer,
} from 'lightcone/caching'

/**
 * A cold cluster starts late and fills itself from a warm one, whose invalidations lag by 300 ms.
 */
export const clusters = (cold: MemcachedOptions = {}) => ({
  nodes: {
    old: webServer({ caches: ['warm'], database: 'db', arrivals: poisson(30), keys: 4, writes: 0 }),
    young: webServer({
      caches: ['cold'],
      warm: ['warm'],
      database: 'db',
      arrivals: poisson(40),
      keys: 4,
    }),
    warm: memcached(),
    cold: memcached(cold),
    db: database({ caches: ['warm', 'cold'] }),
  },
  network: { links: { 'db>warm': { latency: constant(ms(300)) } } },
  faults: [at(0, crash('young', { lasts: ms(400) }))],
  until: ms(2_500),
})

export default scenario({
  title: 'A cold cluster fills itself from a warm one, except for keys that were just deleted',
  ...clusters(),
  holds: [noStaleSet, readersSeeTheLastWrite(ms(400))],
  reaches: [sometimes('a warm value is added'), sometimes('an add is refused')],
})
