import { constant, evenly, ms, percent, poisson, scenario, seconds } from 'lightcone'
import { database, memcached, readersSeeTheLastWrite, webServer } from 'lightcone/caching'

const singleKey = { caches: ['cache'], database: 'db', keys: 1 }

export default scenario({
  title: 'Between a delete and its write, a reader puts the old value back',
  nodes: {
    reader: webServer({ ...singleKey, arrivals: poisson(80), writes: 0 }),
    writer: webServer({
      ...singleKey,
      arrivals: evenly(3),
      writes: percent(100),
      bug: 'deletes-before-writing',
    }),
    cache: memcached(),
    db: database(),
  },
  network: { links: { 'writer>db': { latency: constant(ms(40)) } } },
  until: seconds(1),
  violates: [readersSeeTheLastWrite(ms(100))],
})
