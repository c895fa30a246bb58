import { cluster, crashes, logClient, ms, partitions, scenario, seconds, uniform } from 'lightcone'
import {
  electionSafety,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  raft,
} from 'lightcone/raft'

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title: 'Entries are acknowledged before they are durable, so a crash loses a committed entry',
  nodes: {
    ...cluster(3, raft({ bug: 'acknowledges-before-durable' })),
    client: logClient({ servers, operations: 20 }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [
    crashes({ every: ms(400), downFor: [ms(1), ms(100)] }),
    partitions({ every: seconds(1), lastFor: [ms(200), ms(800)], shapes: ['minority'] }),
  ],
  healAt: seconds(8),
  until: seconds(10),
  holds: [electionSafety, leaderAppendOnly, logMatching],
  violates: [leaderCompleteness],
})
