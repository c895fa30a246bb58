import { evenly, mean, ms, percent, poisson, scenario, sometimes } from 'lightcone'
import {
  database,
  type MemcachedOptions,
  memcached,
  oneFillAtATime,
  webServer,
} from 'lightcone/caching'

const hot = { caches: ['cache'], database: 'db', keys: 1, writes: 0, arrivals: poisson(150) }

/** A hot key that is expensive to compute and occasionally deleted. */
export const herd = (cache: MemcachedOptions = {}) => ({
  nodes: {
    patient: webServer(hot),
    hasty: webServer({ ...hot, acceptsStale: true }),
    writer: webServer({ ...hot, arrivals: evenly(3), writes: percent(100) }),
    cache: memcached(cache),
    db: database({ work: ms(50) }),
  },
  until: ms(600),
})

export default scenario({
  title:
    'A hot key is deleted: one reader goes to the database, and the others wait or take the old value',
  ...herd(),
  holds: [oneFillAtATime, mean('the database is spared', 'database reads', { below: 2 })],
  reaches: [sometimes('a reader waits for a fill'), sometimes('a stale value is served')],
})
