import { at, isolate, ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import { checkpointLeaseCluster } from 'lightcone/checkpoint-lease'

const { nodes, safety, liveness } = checkpointLeaseCluster({
  servers: 2,
  takes: seconds(2),
  lease: seconds(2.5),
})

export default scenario({
  title: 'A follower that is elected during its checkpoint abandons it, and does not report it',
  nodes,
  network: { latency: uniform(ms(1), ms(5)) },
  // The leader steps down, and either replica may win the next election.
  faults: [at(ms(800), isolate('n1', { lasts: ms(700) }))],
  healAt: ms(1_500),
  until: seconds(6.5),
  seeds: 20,
  holds: [...safety, ...liveness],
  reaches: [sometimes('a new leader gives up its checkpoint')],
})
