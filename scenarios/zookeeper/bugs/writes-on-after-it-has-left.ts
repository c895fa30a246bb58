import { at, cluster, constant, isolate, logClient, ms, scenario, seconds } from 'lightcone'
import { prefixConsistency, zab } from 'lightcone/zookeeper'

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title: "Followers write an old leader's proposals after switching to a new leader",
  nodes: {
    ...cluster(
      3,
      zab({ tick: ms(20), syncLimit: 2, finalizeWait: ms(10), bug: 'writes-on-after-it-has-left' }),
    ),
    ...cluster(3, logClient({ servers, operations: 100, reads: 'command' }), 'c'),
  },
  network: { latency: constant(ms(2)) },
  faults: [1, 2, 3].map((second) => at(seconds(second), isolate('n3', { lasts: ms(500) }))),
  until: seconds(5),
  violates: [prefixConsistency],
})
