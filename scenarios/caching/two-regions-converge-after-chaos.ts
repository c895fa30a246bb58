import { chaos, cluster, ms, percent, poisson, scenario, seconds, sometimes } from 'lightcone'
import {
  database,
  memcached,
  noStaleSet,
  oneFillAtATime,
  readersSeeTheLastWrite,
  webServer,
} from 'lightcone/caching'

const cache = memcached({ capacity: 3, leaseFor: ms(300) })
const load = {
  arrivals: poisson(20),
  keys: 6,
  skew: 1,
  writes: percent(15),
  gutter: ['gutter'],
} as const
const [near, far] = [
  ['near1', 'near2'],
  ['far1', 'far2'],
]

export default scenario({
  title:
    'Under chaos, no cache in either region accepts a stale set, and all readers catch up afterwards',
  nodes: {
    master: database({ replicas: ['replica'], caches: near }),
    replica: database({ isReplica: true, caches: far }),
    ...cluster(2, cache, 'near'),
    ...cluster(2, cache, 'far'),
    gutter: memcached({ ttl: ms(200), leaseFor: ms(300) }),
    ...cluster(2, webServer({ ...load, caches: near, database: 'master' }), 'web'),
    remote: webServer({ ...load, caches: far, database: 'replica', master: 'master' }),
  },
  storage: { persist: ms(1) },
  faults: [chaos()],
  healAt: seconds(3),
  until: seconds(4),
  holds: [noStaleSet, oneFillAtATime, readersSeeTheLastWrite(ms(300))],
  reaches: [sometimes('a set is refused'), sometimes('Gutter stands in')],
})
