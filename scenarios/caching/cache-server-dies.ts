import { at, crash, mean, ms, poisson, scenario, seconds } from 'lightcone'
import { database, memcached, webServer } from 'lightcone/caching'

const reading = { caches: ['cache'], database: 'db', arrivals: poisson(60), keys: 4, writes: 0 }

export default scenario({
  title: 'A cache server dies, and Gutter shields the database from its reads',
  nodes: {
    bare: webServer(reading),
    guarded: webServer({ ...reading, gutter: ['gutter'] }),
    cache: memcached(),
    gutter: memcached({ ttl: seconds(1) }),
    db: database(),
  },
  faults: [at(ms(300), crash('cache'))],
  until: seconds(2),
  measures: { warmUp: ms(400) },
  holds: [
    mean('without Gutter every read takes the database', 'database reads', {
      at: 'bare',
      above: 99,
    }),
    mean('with it few do', 'database reads', { at: 'guarded', below: 12 }),
  ],
})
