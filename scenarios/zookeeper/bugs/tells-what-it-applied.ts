import { at, cluster, constant, logClient, ms, partition, scenario, seconds } from 'lightcone'
import { prefixConsistency, zab } from 'lightcone/zookeeper'

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title: 'A partitioned leader rejoins and keeps its unreplicated transactions',
  nodes: {
    ...cluster(3, zab({ tick: ms(100), bug: 'tells-what-it-applied' })),
    ...cluster(2, logClient({ servers, operations: 100, reads: 'command' }), 'c'),
  },
  network: { latency: constant(ms(5)) },
  faults: [at(seconds(1), partition([['n3'], ['n1', 'n2']], { lasts: seconds(2) }))],
  until: seconds(4),
  violates: [prefixConsistency],
})
