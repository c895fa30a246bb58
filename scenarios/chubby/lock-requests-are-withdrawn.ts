import { cluster, ms, scenario, seconds, uniform } from 'lightcone'
import { chubbyCluster, chubbyLock } from 'lightcone/chubby'
import { defineImpatientLocker } from './impatient-locker.ts'

const { nodes, client } = chubbyCluster({ servers: 1, masterLease: ms(300) })
const { locker, properties, goals } = defineImpatientLocker(chubbyLock, client)

export default scenario({
  title: 'Clients withdraw requests for a Chubby lock and ask again',
  nodes: { ...nodes, ...cluster(3, locker(), 'locker') },
  network: { latency: uniform(ms(1), ms(5)) },
  until: seconds(5),
  holds: properties,
  reaches: goals,
})
