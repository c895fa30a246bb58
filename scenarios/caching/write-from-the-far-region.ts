import { ms, poisson, scenario, seconds, sometimes, worldWide } from 'lightcone'
import {
  type DatabaseOptions,
  database,
  memcached,
  noStaleSet,
  readersSeeTheLastWrite,
  webServer,
  writersReadTheirWrites,
} from 'lightcone/caching'

/** A master in Virginia, and a replica with its cache and a web server in Ireland. */
export const regions = (remoteMarkers: boolean, replica: DatabaseOptions = {}) => ({
  nodes: {
    master: database({ replicas: ['replica'], shipEvery: ms(200) }),
    replica: database({ isReplica: true, caches: ['cache'], ...replica }),
    cache: memcached(),
    web: webServer({
      caches: ['cache'],
      database: 'replica',
      master: 'master',
      remoteMarkers,
      arrivals: poisson(50),
      keys: 3,
    }),
  },
  network: {
    topology: worldWide({
      master: 'virginia',
      replica: 'ireland',
      cache: 'ireland',
      web: 'ireland',
    }),
  },
  until: seconds(2),
})

export default scenario({ remoteMarkers: true }, ({ remoteMarkers }) => ({
  title: 'A remote marker lets a writer in the far region read its write before the replica has it',
  ...regions(remoteMarkers),
  holds: [writersReadTheirWrites, noStaleSet, readersSeeTheLastWrite(ms(400))],
  reaches: [sometimes('a marker sends a read to the master')],
}))
