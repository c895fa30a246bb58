import {
  at,
  cluster,
  constant,
  logClient,
  ms,
  partition,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { everyServerIsSynchronized, zab, zabInvariants } from 'lightcone/zookeeper'

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title: 'A partitioned leader truncates its unreplicated transactions when it rejoins',
  nodes: {
    ...cluster(3, zab({ tick: ms(100) })),
    ...cluster(2, logClient({ servers, operations: 30 }), 'c'),
  },
  network: { latency: constant(ms(5)) },
  faults: [at(seconds(1), partition([['n3'], ['n1', 'n2']], { lasts: seconds(2) }))],
  until: seconds(5),
  holds: [...zabInvariants, everyServerIsSynchronized()],
  reaches: [sometimes('a leader steps down'), sometimes('a follower truncates its history')],
})
