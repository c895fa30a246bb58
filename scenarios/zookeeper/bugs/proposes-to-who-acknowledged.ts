import { at, cluster, constant, crash, logClient, ms, scenario, seconds } from 'lightcone'
import { totalOrder, zab } from 'lightcone/zookeeper'

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title: 'A follower joins while proposals are made, and misses one',
  nodes: {
    ...cluster(3, zab({ tick: ms(100), bug: 'proposes-to-who-acknowledged' })),
    ...cluster(
      2,
      logClient({ servers, operations: 300, reads: 'command', thinkTime: [0, ms(5)] }),
      'c',
    ),
  },
  network: { latency: constant(ms(5)) },
  faults: [at(seconds(1), crash('n1', { lasts: ms(100) }))],
  until: seconds(2),
  violates: [totalOrder],
})
