import { cluster, ms, percent, registerWorkload, scenario, seconds, uniform } from 'lightcone'
import { cassandra, cassandraClient, monotonicQuorumReads } from 'lightcone/cassandra'

const bug = 'repairs-behind-the-answer'
const writing = registerWorkload({ keys: 1 })
const reading = { ...writing, next: () => ({ f: 'read', key: 'k1' }) as const }
const lossyLink = { latency: uniform(ms(20), ms(40)), loss: percent(40) }

export default scenario({
  title: 'A read returns before read repair completes, and the next read returns an older value',
  nodes: {
    ...cluster(3, cassandra({ timeout: ms(200), bug })),
    writer: cassandraClient({ servers: ['n1'], workload: writing, thinkTime: [0, ms(50)] }),
    near: cassandraClient({
      servers: ['n1'],
      workload: reading,
      operations: 20,
      thinkTime: [0, ms(10)],
    }),
    far: cassandraClient({
      servers: ['n2', 'n3'],
      workload: reading,
      operations: 80,
      thinkTime: [0, ms(10)],
    }),
  },
  // Writes and repairs from n1 reach the other replicas late or not at all.
  network: { latency: uniform(ms(1), ms(5)), links: { 'n1>n2': lossyLink, 'n1>n3': lossyLink } },
  until: seconds(2),
  violates: [monotonicQuorumReads],
})
