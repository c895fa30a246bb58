import { at, crash, ms, partition, scenario, seconds } from 'lightcone'
import { hdfsCluster, hdfsUser, noBlockLosesItsLastReplica } from 'lightcone/hdfs'
import { fileWithBlocks } from '../sample-files.ts'

const { nodes, machines, client } = hdfsCluster({
  racks: { r1: ['d1'], r2: ['d2'] },
  standby: true,
  heartbeat: ms(500),
  files: { '/data': fileWithBlocks(1, 2) },
  bug: 'deletes-before-all-have-reported',
})

export default scenario({
  title: 'The old Active deletes one of two replicas, and the new Active deletes the other',
  nodes: {
    ...nodes,
    admin: hdfsUser({
      hdfs: client,
      script: [seconds(1), { type: 'setReplication', path: '/data', replication: 1 }],
    }),
  },
  machines,
  faults: [
    // Each NameNode picks the DataNode with the oldest heartbeat: nn1 picks d1, and nn2, which
    // misses that deletion, picks d2.
    at(ms(400), partition([['nn1'], ['d1']], { lasts: ms(700) })),
    at(ms(400), partition([['nn2'], ['d2']], { lasts: seconds(5) })),
    at(seconds(1), partition([['nn2'], ['d1']])),
    at(ms(2_500), crash('nn1')),
  ],
  network: { connections: { timeout: seconds(10) } },
  until: seconds(8),
  violates: [noBlockLosesItsLastReplica],
})
